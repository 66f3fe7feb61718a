# Training on four whole GPUs of any model.
apiVersion: batch/v1
kind: Job
metadata: {name: offline}
spec:
  podFailurePolicy:   # an eviction does not count as a failure
    rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]
  template:
    metadata:
      labels: {app: offline}
    spec:
      schedulerName: shikiri-scheduler
      tolerations: [{key: nvidia.com/gpu, operator: Exists}]
      priorityClassName: gpu-low
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example.com/offline
        resources:
          limits: {nvidia.com/gpu: 4}
