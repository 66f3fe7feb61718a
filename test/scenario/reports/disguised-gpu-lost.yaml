title: A time-sliced node whose replicas are named nvidia.com/gpu stays open when it loses a GPU, and isolates
documents: strangers
policy: {isolation: {sharedDisguised: allow}}
nodes:
  - {is: a100-disguised, name: n1, labels: {nvidia.com/gpu.count: 8}, offers: {gpu: 28}}
  - {is: a100-disguised, name: n2, labels: {nvidia.com/gpu.count: 8}, offers: {gpu: 30}}
  - {is: a100-disguised, name: n3, labels: {nvidia.com/gpu.count: 8}, offers: {gpu: 36}}
pods:
  - {name: a, in: alpha, takes: {gpu: 1}}
steps:
  - {filter: a, expect: {n1: fits, n2: NodeInconsistent, n3: NodeInconsistent}}
  - {bind: a, to: n1}
  - {get: /allocations, expect: {items: [{charge: {gpuEquivalents: "0.25"}, isolation: shared}]}}
  - {filter: {in: beta, takes: {gpu: 1}}, nodes: [n1], expect: TrustBoundary}
  - {filter: {name: a2, in: alpha, takes: {gpu: 1}}, nodes: [n1], expect: fits}
