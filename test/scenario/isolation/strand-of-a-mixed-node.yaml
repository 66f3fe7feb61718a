title: A stranded card closes the cards of a node, a stranded slice all of it
documents: strangers
nodes:
  - {is: a100-mixed, name: card}
  - {is: a100-mixed, name: slice}
  - {is: a100-mixed, name: validator}
pods:
  - {name: a1, in: alpha, on: card, takes: {gpu: 1}}
  - {name: a2, in: alpha, on: slice, takes: {mig-3g.40gb: 1}}
  - {name: v, in: gpu-operator, on: validator, takes: {mig-3g.40gb: 1}}
steps:
  - emulate:
      node:
        {is: a100-mixed, name: card, offers: {gpu: 0, gpu.shared: 8},
         labels: {nvidia.com/gpu.replicas: 4, nvidia.com/gpu.sharing-strategy: time-slicing}}
  - {emulate: {node: {is: a100-mixed, name: slice, labels: {nvidia.com/mig-1g.10gb.count: 3}, offers: {mig-1g.10gb: 3, mig-3g.40gb: 0, gpu: 3}}}}
  - {emulate: {node: {is: a100-mixed, name: validator, labels: {nvidia.com/mig-1g.10gb.count: 3}, offers: {mig-1g.10gb: 3, mig-3g.40gb: 0, gpu: 3}}}}
  - {filter: {in: beta, takes: {gpu.shared: 1}}, nodes: [card], expect: TrustBoundary}
  - {filter: {in: beta, takes: {gpu: 1}}, nodes: [slice, validator], expect: {slice: TrustBoundary, validator: fits}}
  - {filter: {in: beta, takes: {mig-1g.10gb: 1}}, expect: {card: fits, slice: TrustBoundary, validator: fits}}
