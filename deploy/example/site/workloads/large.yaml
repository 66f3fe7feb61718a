# Training on a whole H100 node.
apiVersion: batch/v1
kind: Job
metadata: {name: large}
spec:
  podFailurePolicy:   # an eviction does not count as a failure
    rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]
  template:
    metadata:
      labels: {app: large}
    spec:
      schedulerName: shikiri-scheduler
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      priorityClassName: gpu-high
      restartPolicy: Never
      nodeSelector: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}
      containers:
      - name: main
        image: registry.example.com/large
        resources:
          limits: {nvidia.com/gpu: 8}
