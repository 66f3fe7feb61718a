title: Our own choice frees as much CPU and memory as the scheduler's, and keeps whom it named for a port
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha]}
  - {kind: Tenant, name: beta, namespaces: [beta]}
  - {kind: Tenant, name: safe, namespaces: [safe], quota: {gpuEquivalents: {guaranteed: "1"}}}
nodes: [{is: t4, name: n1, offers: {nvidia.com/gpu: 2}, labels: {nvidia.com/gpu.count: 2}}]
pods:
  - {name: guaranteed, in: safe, on: n1, takes: {gpu: 1, cpu: 4, memory: 4Gi}}
  - {name: small, in: beta, on: n1, takes: {gpu: 1, cpu: 1, memory: 4Gi}, priority: 2}
  - {name: web, in: beta, on: n1, takes: {cpu: 3}, priority: 1}
  - {name: port, in: beta, on: n1, takes: {}, priority: 3}
steps:
  - {preempt: {in: alpha, takes: {gpu: 1, cpu: 4}, priority: 10}, victims: {n1: [guaranteed]},
     expect: {n1: [small, web]}}
  - {preempt: {in: alpha, takes: {gpu: 1, cpu: 1}, priority: 10}, victims: {n1: [guaranteed]}, expect: {n1: [small]}}
  - {preempt: {in: alpha, takes: {gpu: 1, memory: 8Gi}, priority: 10}, victims: {n1: [guaranteed]},
     expect: {n1: [small]}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [port, guaranteed]},
     expect: {n1: [port, small]}}
