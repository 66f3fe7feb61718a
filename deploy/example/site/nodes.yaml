# The nodes with whole GPUs and MIG slices.
apiVersion: v1
kind: Node
metadata:
  name: a100-1
  labels:
    nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "81920"
    nvidia.com/gpu.replicas: "1"
    nvidia.com/gpu.sharing-strategy: none
    nvidia.com/mig.strategy: mixed
    nvidia.com/mig-1g.10gb.count: "7"
    nvidia.com/mig-1g.10gb.replicas: "1"
    nvidia.com/mig-1g.10gb.sharing-strategy: none
    nvidia.com/mig-3g.40gb.count: "2"
    nvidia.com/mig-3g.40gb.replicas: "1"
    nvidia.com/mig-3g.40gb.sharing-strategy: none
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "2", nvidia.com/mig-1g.10gb: "7", nvidia.com/mig-3g.40gb: "2"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "2", nvidia.com/mig-1g.10gb: "7", nvidia.com/mig-3g.40gb: "2"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: a100-2
  labels:
    nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "81920"
    nvidia.com/gpu.replicas: "1"
    nvidia.com/gpu.sharing-strategy: none
    nvidia.com/mig.strategy: mixed
    nvidia.com/mig-1g.10gb.count: "7"
    nvidia.com/mig-1g.10gb.replicas: "1"
    nvidia.com/mig-1g.10gb.sharing-strategy: none
    nvidia.com/mig-3g.40gb.count: "2"
    nvidia.com/mig-3g.40gb.replicas: "1"
    nvidia.com/mig-3g.40gb.sharing-strategy: none
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "2", nvidia.com/mig-1g.10gb: "7", nvidia.com/mig-3g.40gb: "2"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "2", nvidia.com/mig-1g.10gb: "7", nvidia.com/mig-3g.40gb: "2"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: a100-3
  labels:
    nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB
    nvidia.com/gpu.count: "4"
    nvidia.com/gpu.memory: "81920"
    nvidia.com/gpu.replicas: "1"
    nvidia.com/gpu.sharing-strategy: none
    nvidia.com/mig.strategy: mixed
    nvidia.com/mig-1g.10gb.count: "7"
    nvidia.com/mig-1g.10gb.replicas: "1"
    nvidia.com/mig-1g.10gb.sharing-strategy: none
    nvidia.com/mig-3g.40gb.count: "2"
    nvidia.com/mig-3g.40gb.replicas: "1"
    nvidia.com/mig-3g.40gb.sharing-strategy: none
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "2", nvidia.com/mig-1g.10gb: "7", nvidia.com/mig-3g.40gb: "2"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "2", nvidia.com/mig-1g.10gb: "7", nvidia.com/mig-3g.40gb: "2"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: h100-1
  labels:
    nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3
    nvidia.com/gpu.count: "8"
    nvidia.com/gpu.memory: "81559"
    nvidia.com/gpu.replicas: "1"
    nvidia.com/gpu.sharing-strategy: none
    nvidia.com/mig.strategy: mixed
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "8"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "8"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Node
metadata:
  name: h100-2
  labels:
    nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3
    nvidia.com/gpu.count: "8"
    nvidia.com/gpu.memory: "81559"
    nvidia.com/gpu.replicas: "1"
    nvidia.com/gpu.sharing-strategy: none
    nvidia.com/mig.strategy: mixed
status:
  capacity: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "8"}
  allocatable: {cpu: "128", memory: 1Ti, pods: "110", nvidia.com/gpu: "8"}
  conditions: [{type: Ready, status: "True"}]
