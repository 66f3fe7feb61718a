title: At its ceiling a tenant's pod may only come in the place of its own, and the scheduler can't know
policy: {preemption: {askedForOurRefusals: true}}
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {ceiling: "1"}}}
  - {kind: Tenant, name: beta, namespaces: [beta]}
nodes: [{is: t4, name: n1, offers: {nvidia.com/gpu: 2}, labels: {nvidia.com/gpu.count: 2}}]
pods:
  - {name: own, in: alpha, on: n1, takes: {gpu: 1}, priority: 5}
  - {name: other, in: beta, on: n1, takes: {gpu: 1}, priority: 1}
steps:
  # kube-scheduler names the cheapest; only the other's going would leave the tenant over its ceiling.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [other]}, expect: {n1: [own]}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [own]}, expect: {n1: [own]}}
  # From Kubernetes 1.38 on, for nodes that only we refused.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: []}, expect: {n1: [own]}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 5}, victims: {n1: []}, expect: {}}
