title: Pods of a disruption budget with nothing left go last, and are counted where they have to
documents: [{kind: Tenant, name: alpha, namespaces: [alpha]}, {kind: Tenant, name: beta, namespaces: [beta]},
            {kind: Tenant, name: safe, namespaces: [safe], quota: {gpuEquivalents: {guaranteed: "1"}}}]
nodes: [{is: t4, name: n1, offers: {nvidia.com/gpu: 3}, labels: {nvidia.com/gpu.count: 3}}]
pods:
  - {name: guaranteed, in: safe, on: n1, takes: {gpu: 1}}
  - {name: web, in: beta, on: n1, takes: {gpu: 1}, labels: {app: web}, priority: 1}
  - {name: job, in: beta, on: n1, takes: {gpu: 1}, labels: {app: job}, priority: 5}
objects:
  - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: beta},
     spec: {selector: {matchLabels: {app: web}}}, status: {disruptionsAllowed: 0}}
  - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: all, namespace: alpha},
     spec: {selector: {}}, status: {disruptionsAllowed: 0}}
steps:
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [guaranteed]}, expect: {n1: [job]}}
  - {preempt: {in: alpha, takes: {gpu: 2}, priority: 10}, victims: {n1: [guaranteed, web]},
     expect: {n1: [job, web]}, violations: {n1: 1}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [web]}, expect: {n1: [web]}, violations: {n1: 1}}
