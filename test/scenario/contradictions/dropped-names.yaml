title: A resource name that only kubelet still lists closes no node and is not shown
documents: strangers
nodes:
  - is: a100-mixed
    name: renamed
    labels: {nvidia.com/gpu.count: 5, nvidia.com/mig-1g.10gb.count: 7, nvidia.com/mig-1g.10gb.replicas: 2, nvidia.com/mig-1g.10gb.sharing-strategy: time-slicing}
    capacity: {mig-1g.10gb: 7, mig-1g.10gb.shared: 14}
    allocatable: {mig-1g.10gb: 0, mig-1g.10gb.shared: 14}
    gives: {mig-1g.10gb.shared: {isolation: shared}, mig-1g.10gb: {code: DevicesGone, says: "node now offers"}}
  - is: a100-mixed
    name: renamed-back
    labels: {nvidia.com/gpu.count: 5, nvidia.com/mig-1g.10gb.count: 7}
    capacity: {mig-1g.10gb: 7, mig-1g.10gb.shared: 14}
    allocatable: {mig-1g.10gb: 7, mig-1g.10gb.shared: 0}
    gives: {mig-1g.10gb: {isolation: mig}}
  - {is: a100-shared, name: whole-before, capacity: {gpu: 6}, allocatable: {gpu: 0}, gives: {gpu.shared: {isolation: shared}}}
steps:
  - get: /nodes/whole-before
    expect: {status: {pools: [{resource: nvidia.com/gpu, capacity: 0, disguised: false}, {resource: nvidia.com/gpu.shared, capacity: 16}]}}
