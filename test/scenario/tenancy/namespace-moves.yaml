title: A namespace that moves to another tenant takes its running and new pods along
documents: strangers
nodes:
  - {is: t4-shared, name: n1}
  - {is: t4-shared, name: n2}
pods:
  - {name: a, in: alpha, takes: {gpu.shared: 1}}
steps:
  - {filter: a, nodes: [n1], expect: fits}
  - {bind: a, to: n1}
  - apply:
      - {kind: Tenant, name: alpha, namespaces: [elsewhere]}
      - {kind: Tenant, name: beta, namespaces: [beta, alpha]}
  - {get: "/allocations?namespace=alpha", expect: {items: [{name: a, tenant: beta, trustDomain: beta}]}}
  - {filter: {in: elsewhere, takes: {gpu.shared: 1}}, expect: {n1: TrustBoundary, n2: fits}}
  - {filter: {name: a2, in: alpha, takes: {gpu.shared: 1}}, nodes: [n1], expect: fits}
