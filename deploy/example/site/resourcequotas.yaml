# What limited the teams before shikiri.
apiVersion: v1
kind: ResourceQuota
metadata: {name: gpus, namespace: team-a}
spec:
  hard:
    requests.nvidia.com/gpu: "8"
    requests.nvidia.com/mig-3g.40gb: "4"
    requests.nvidia.com/mig-1g.10gb: "14"
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: gpus, namespace: team-b}
spec:
  hard:
    requests.nvidia.com/gpu: "4"
    requests.nvidia.com/mig-3g.40gb: "2"
