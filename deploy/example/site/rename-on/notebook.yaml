# A notebook on a time-sliced GPU.
apiVersion: v1
kind: Pod
metadata:
  name: notebook
  labels: {app: notebook}
spec:
  schedulerName: shikiri-scheduler
  tolerations: [{key: nvidia.com/gpu, operator: Exists}]
  containers:
  - name: main
    image: registry.example.com/notebook
    resources:
      limits: {nvidia.com/gpu.shared: 1}
