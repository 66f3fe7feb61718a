# The pods of the guide's snapshot. team-b has borrowed six H100s, and team-a now needs a whole node.
apiVersion: v1
kind: Pod
metadata:
  namespace: team-b
  name: pretrain
  uid: "1"
  creationTimestamp: "2026-01-01T01:00:00Z"
spec:
  schedulerName: shikiri-scheduler
  nodeName: h100-1
  containers: [{name: main, image: pretrain, resources: {limits: {nvidia.com/gpu: 4}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: team-b
  name: tune
  uid: "2"
  creationTimestamp: "2026-01-01T02:00:00Z"
spec:
  schedulerName: shikiri-scheduler
  nodeName: h100-1
  containers: [{name: main, image: tune, resources: {limits: {nvidia.com/gpu: 4}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: team-b
  name: sweep
  uid: "3"
  creationTimestamp: "2026-01-01T03:00:00Z"
spec:
  schedulerName: shikiri-scheduler
  nodeName: h100-2
  containers: [{name: main, image: sweep, resources: {limits: {nvidia.com/gpu: 2}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: team-a
  name: lab
  uid: "4"
  creationTimestamp: "2026-01-01T04:00:00Z"
  annotations: {shikiri.dev/accept-shared: "true"}
spec:
  schedulerName: shikiri-scheduler
  nodeName: l40s-1
  containers: [{name: main, image: lab, resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: inference
  name: chat
  uid: "5"
  creationTimestamp: "2026-01-01T05:00:00Z"
  annotations: {shikiri.dev/accept-shared: "true"}
spec:
  schedulerName: shikiri-scheduler
  nodeName: l40s-2
  containers: [{name: main, image: chat, resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: team-a
  name: search
  uid: "6"
  creationTimestamp: "2026-01-01T06:00:00Z"
spec:
  schedulerName: shikiri-scheduler
  nodeName: a100-1
  containers: [{name: main, image: search, resources: {limits: {nvidia.com/mig-1g.10gb: 1}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: team-b
  name: eval
  uid: "7"
  creationTimestamp: "2026-01-01T07:00:00Z"
spec:
  schedulerName: shikiri-scheduler
  nodeSelector: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}
  containers: [{name: main, image: eval, resources: {limits: {nvidia.com/gpu: 2}}}]
status: {phase: Pending}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: team-a
  name: large
  uid: "8"
  creationTimestamp: "2026-01-01T08:00:00Z"
spec:
  schedulerName: shikiri-scheduler
  nodeSelector: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}
  containers: [{name: main, image: large, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Pending}
