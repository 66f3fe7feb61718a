title: Who has run for longer than its band's maxRuntime stands on no guarantee any more, and pays only where asked
documents:
  - {kind: PriorityBand, name: long, minPriority: 10, maxPriority: 19, maxRuntime: 100000h}
  - {kind: PriorityBand, name: brief, minPriority: 20, maxPriority: 29, maxRuntime: 10m}
  - {kind: Tenant, name: alpha, namespaces: [alpha]}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {gpuEquivalents: {guaranteed: "4", lendable: "4"}}}
nodes: [{is: t4, name: n1}, {is: t4, name: n2}]
pods:
  - {name: long, in: beta, on: n1, takes: {gpu: 1}, priority: 10, started: "2026-11-02T08:00:00Z"}
  - {name: brief, in: beta, on: n2, takes: {gpu: 1}, priority: 20, started: "2026-11-02T08:00:00Z"}
steps:
  - get: /allocations?namespace=beta
    expect: {items: [{name: brief, quotaClass: borrowed}, {name: long, quotaClass: guaranteed}]}
  - preempt: {in: alpha, takes: {gpu: 1}, priority: 1000}
    victims: {n1: [long], n2: [brief]}
    expect: {n2: [brief]}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 20}, victims: {n2: [brief]}, expect: {}}
