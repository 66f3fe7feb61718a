# A small model on the smallest MIG slice.
apiVersion: apps/v1
kind: Deployment
metadata: {name: embeddings}
spec:
  replicas: 1
  selector:
    matchLabels: {app: embeddings}
  template:
    metadata:
      labels: {app: embeddings}
    spec:
      schedulerName: shikiri-scheduler
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      priorityClassName: gpu-high
      containers:
      - name: main
        image: registry.example.com/embeddings
        resources:
          limits: {nvidia.com/mig-1g.10gb: 1}
