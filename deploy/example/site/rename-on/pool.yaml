# An inference pool of 2 to 20 pods on time-sliced GPUs.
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
    spec:
      schedulerName: shikiri-scheduler
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      containers:
      - name: main
        image: registry.example.com/pool
        resources:
          limits: {nvidia.com/gpu.shared: 1}
