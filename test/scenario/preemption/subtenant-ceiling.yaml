title: At its subtenant's ceiling, a pod can only replace a pod of that subtenant
documents:
  - {kind: Tenant, name: course, namespaces: [ann, bob], subtenants: {by: namespace, default: {quota: {gpuEquivalents: {ceiling: "1"}}}}}
nodes: [{is: t4, name: n1, offers: {nvidia.com/gpu: 2}, labels: {nvidia.com/gpu.count: 2}}]
pods:
  - {name: own, in: ann, on: n1, takes: {gpu: 1}, priority: 5}
  - {name: other, in: bob, on: n1, takes: {gpu: 1}, priority: 1}
steps:
  - {preempt: {in: ann, takes: {gpu: 1}, priority: 10}, victims: {n1: [other]}, expect: {n1: [own]}}
  - {preempt: {in: ann, takes: {gpu: 1}, priority: 5}, victims: {n1: [other]}, expect: {}}
