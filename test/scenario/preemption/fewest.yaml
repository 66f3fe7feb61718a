title: Of those who may go the fewest and cheapest do, and the newest among equals
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha]}
  - {kind: Tenant, name: beta, namespaces: [beta]}
  - {kind: Tenant, name: safe, namespaces: [safe], quota: {gpuEquivalents: {guaranteed: "1"}}}
nodes: [{is: t4, name: n1, offers: {nvidia.com/gpu: 4}, labels: {nvidia.com/gpu.count: 4}}]
pods:
  - {name: guaranteed, in: safe, on: n1, takes: {gpu: 1}}
  - {name: dear, in: beta, on: n1, takes: {gpu: 1}, priority: 5, started: "2026-11-02T08:00:00Z"}
  - {name: older, in: beta, on: n1, takes: {gpu: 1}, priority: 1, started: "2026-11-02T08:00:00Z"}
  - {name: newer, in: beta, on: n1, takes: {gpu: 1}, priority: 1, started: "2026-11-02T09:00:00Z"}
steps:
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [guaranteed]}, expect: {n1: [newer]}}
  - {preempt: {in: alpha, takes: {gpu: 2}, priority: 10}, victims: {n1: [guaranteed, newer]},
     expect: {n1: [older, newer]}}
  - {preempt: {in: alpha, takes: {gpu: 3}, priority: 10}, victims: {n1: [guaranteed, older, newer]},
     expect: {n1: [dear, older, newer]}}
  # kube-scheduler sees room, so it knows of a deletion that has not reached us.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: []}, expect: {}}
  - {preempt: {in: alpha, takes: {gpu: 4}, priority: 10}, victims: {n1: [guaranteed, dear, older, newer]}, expect: {}}
  # What it names is taken as it is when it will do, even if fewer would.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [dear, newer]}, expect: {n1: [dear, newer]}}
  # Somebody who is gone already is nobody's victim.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [gone]}, expect: {n1: [newer]}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {elsewhere: [newer]}, expect: {}}
