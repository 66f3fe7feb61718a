title: Nominated pods do not keep each other over their tenant's ceiling
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {ceiling: "1"}}}
nodes: [{is: t4, name: n1}, {is: t4, name: n2}]
pods:
  - {name: first, in: alpha, takes: {gpu: 1}, priority: 10, nominated: n1}
  - {name: second, in: alpha, takes: {gpu: 1}, priority: 10, nominated: n2}
steps:
  - {filter: first, nodes: [n1], expect: fits}
  - {bind: first, to: n1}
  - {filter: second, nodes: [n2], expect: QuotaCeiling}
