# The time-sliced nodes, with renameByDefault: true.
apiVersion: v1
kind: Node
metadata:
  name: l40s-1
  labels:
    nvidia.com/gpu.product: NVIDIA-L40S
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "46068"
    nvidia.com/gpu.replicas: "4"
    nvidia.com/gpu.sharing-strategy: time-slicing
    nvidia.com/mig.strategy: mixed
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: l40s-2
  labels:
    nvidia.com/gpu.product: NVIDIA-L40S
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "46068"
    nvidia.com/gpu.replicas: "4"
    nvidia.com/gpu.sharing-strategy: time-slicing
    nvidia.com/mig.strategy: mixed
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: l40s-3
  labels:
    nvidia.com/gpu.product: NVIDIA-L40S
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "46068"
    nvidia.com/gpu.replicas: "4"
    nvidia.com/gpu.sharing-strategy: time-slicing
    nvidia.com/mig.strategy: mixed
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: l40s-4
  labels:
    nvidia.com/gpu.product: NVIDIA-L40S
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "46068"
    nvidia.com/gpu.replicas: "4"
    nvidia.com/gpu.sharing-strategy: time-slicing
    nvidia.com/mig.strategy: mixed
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu.shared: "16"}
  conditions: [{type: Ready, status: "True"}]
