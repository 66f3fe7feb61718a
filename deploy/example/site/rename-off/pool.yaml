# An inference pool of 2 to 20 pods on time-sliced GPUs.
# The annotation permits a replica, and the selector rules out a whole GPU.
apiVersion: apps/v1
kind: Deployment
metadata: {name: pool}
spec:
  replicas: 2
  selector:
    matchLabels: {app: pool}
  template:
    metadata:
      labels: {app: pool}
      annotations: {shikiri.dev/accept-shared: "true"}
    spec:
      schedulerName: shikiri-scheduler
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      nodeSelector: {nvidia.com/gpu.sharing-strategy: time-slicing}
      containers:
      - name: main
        image: registry.example.com/pool
        resources:
          limits: {nvidia.com/gpu: 1}
