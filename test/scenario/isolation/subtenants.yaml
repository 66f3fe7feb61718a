title: With isolate, each namespace is a trust domain, and has the level of the tenant's domain
documents:
  - {kind: Tenant, name: dept, trustDomain: campus, namespaces: [ann, bob], subtenants: {by: namespace, isolate: true}}
  - {kind: Tenant, name: peer, trustDomain: campus, namespaces: [peer]}
  - {kind: Tenant, name: stranger, namespaces: [stranger]}
nodes: [{is: t4-shared, name: shared}, {is: a100-1g, name: mig}]
pods:
  - {name: a1, in: ann, on: shared, takes: {gpu.shared: 1}}
  - {name: a2, in: ann, on: mig, takes: {mig-1g.10gb: 1}}
steps:
  - {filter: {in: ann, takes: {gpu.shared: 1}}, nodes: [shared], expect: fits}
  - {filter: {in: bob, takes: {gpu.shared: 1}}, nodes: [shared], expect: TrustBoundary}
  - {filter: {in: peer, takes: {gpu.shared: 1}}, nodes: [shared], expect: TrustBoundary}
  - {filter: {in: bob, takes: {mig-1g.10gb: 1}}, nodes: [mig], expect: fits}
  - {apply: [{kind: TrustDomain, name: campus, isolation: card}]}
  - {filter: {in: bob, takes: {mig-1g.10gb: 1}}, nodes: [mig], expect: TrustBoundary}
  - {filter: {in: stranger, takes: {mig-1g.10gb: 1}}, nodes: [mig], expect: TrustBoundary}
  - {apply: [{kind: Tenant, name: dept, namespaces: [ann, bob], subtenants: {by: namespace, isolate: true}}]}
  - {filter: {in: stranger, takes: {mig-1g.10gb: 1}}, nodes: [mig], expect: fits}
  # ann loses its tenant while a1 runs.
  - {apply: [{kind: Tenant, name: dept, trustDomain: campus, namespaces: [bob], subtenants: {by: namespace, isolate: true}}]}
  - {filter: {in: peer, takes: {gpu.shared: 1}}, nodes: [shared], expect: TrustBoundary}
