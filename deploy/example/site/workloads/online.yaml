# Online inference. Its priority keeps it ahead of its team's jobs in the guarantee, also after a rollout.
apiVersion: apps/v1
kind: Deployment
metadata: {name: online}
spec:
  replicas: 1
  selector:
    matchLabels: {app: online}
  template:
    metadata:
      labels: {app: online}
    spec:
      schedulerName: shikiri-scheduler
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      priorityClassName: gpu-critical
      containers:
      - name: main
        image: registry.example.com/online
        resources:
          limits: {nvidia.com/mig-3g.40gb: 1}
