# A notebook on a time-sliced GPU.
# The annotation permits a replica, and the selector rules out a whole GPU.
apiVersion: v1
kind: Pod
metadata:
  name: notebook
  labels: {app: notebook}
  annotations: {shikiri.dev/accept-shared: "true"}
spec:
  schedulerName: shikiri-scheduler
  tolerations: [{key: nvidia.com/gpu, operator: Exists}]
  nodeSelector: {nvidia.com/gpu.sharing-strategy: time-slicing}
  containers:
  - name: main
    image: registry.example.com/notebook
    resources:
      limits: {nvidia.com/gpu: 1}
