# Two Jobs with one GPU pod each, which belong together only through their JobSet.
apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata: {name: train}
spec:
  replicatedJobs:
  - name: node
    replicas: 2
    template:
      spec:
        template:
          metadata:
            # The simulated kubelet reports a stopped pod as Succeeded. To replace it, the Job controller must see it terminating first.
            annotations: {e2e.shikiri.dev/stop-time: 5s}
          spec:
            containers:
            - name: train
              image: registry.example.com/train
              resources: {limits: {nvidia.com/gpu: 1}}
