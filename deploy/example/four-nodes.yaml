# The cluster of docs/tasks/distributed-training.md and tune-queue.md. A Job of vision needs two whole
# nodes, but only gpu-4 is empty: speech and search have borrowed six GPUs of gpu-3.
apiVersion: v1
kind: Node
metadata:
  name: gpu-1
  labels: {nvidia.com/gpu.product: NVIDIA-H200, nvidia.com/gpu.count: "8", nvidia.com/gpu.replicas: "1"}
status:
  capacity: {nvidia.com/gpu: "8"}
  allocatable: {nvidia.com/gpu: "8", cpu: "96", memory: 1Ti, pods: "110"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: gpu-2
  labels: {nvidia.com/gpu.product: NVIDIA-H200, nvidia.com/gpu.count: "8", nvidia.com/gpu.replicas: "1"}
status:
  capacity: {nvidia.com/gpu: "8"}
  allocatable: {nvidia.com/gpu: "8", cpu: "96", memory: 1Ti, pods: "110"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: gpu-3
  labels: {nvidia.com/gpu.product: NVIDIA-H200, nvidia.com/gpu.count: "8", nvidia.com/gpu.replicas: "1"}
status:
  capacity: {nvidia.com/gpu: "8"}
  allocatable: {nvidia.com/gpu: "8", cpu: "96", memory: 1Ti, pods: "110"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: gpu-4
  labels: {nvidia.com/gpu.product: NVIDIA-H200, nvidia.com/gpu.count: "8", nvidia.com/gpu.replicas: "1"}
status:
  capacity: {nvidia.com/gpu: "8"}
  allocatable: {nvidia.com/gpu: "8", cpu: "96", memory: 1Ti, pods: "110"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Namespace
metadata: {name: search, labels: {shikiri.dev/guarded: "true"}}
---
apiVersion: v1
kind: Namespace
metadata: {name: speech, labels: {shikiri.dev/guarded: "true"}}
---
apiVersion: v1
kind: Namespace
metadata: {name: vision, labels: {shikiri.dev/guarded: "true"}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: speech, name: asr, uid: "1", creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  nodeName: gpu-1
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata: {namespace: speech, name: tts, uid: "2", creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  nodeName: gpu-2
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata: {namespace: speech, name: tune, uid: "3", creationTimestamp: "2026-01-01T01:00:00Z"}
spec:
  nodeName: gpu-3
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 4}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata: {namespace: search, name: rank, uid: "4", creationTimestamp: "2026-01-01T01:00:00Z"}
spec:
  nodeName: gpu-3
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 2}}}]
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata: {namespace: speech, name: sweep, uid: "5", creationTimestamp: "2026-01-01T02:00:00Z"}
spec:
  schedulerName: shikiri-scheduler
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Pending}
---
apiVersion: v1
kind: Pod
metadata: {namespace: search, name: embed, uid: "6", creationTimestamp: "2026-01-01T03:00:00Z"}
spec:
  schedulerName: shikiri-scheduler
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 1}}}]
status: {phase: Pending}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: vision
  name: train-0
  uid: "7"
  creationTimestamp: "2026-01-01T04:00:00Z"
  annotations: {shikiri.dev/pod-group-size: "2"}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: "100", controller: true}]
spec:
  schedulerName: shikiri-scheduler
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Pending}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: vision
  name: train-1
  uid: "8"
  creationTimestamp: "2026-01-01T04:00:00Z"
  annotations: {shikiri.dev/pod-group-size: "2"}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: "100", controller: true}]
spec:
  schedulerName: shikiri-scheduler
  containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 8}}}]
status: {phase: Pending}
