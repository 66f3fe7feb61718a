title: A guarantee keeps nothing in a pool that its tenant cannot use, and held or cordoned GPUs are not free
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {guaranteed: "0", ceiling: "20"}}}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {gpuEquivalents: {guaranteed: "3"}}}
  - {kind: Tenant, name: gamma, namespaces: [gamma], quota: {gpuEquivalents: {guaranteed: "0", ceiling: "20"}}}
  - kind: Tenant
    name: delta
    namespaces: [delta]
    quota:
      gpuEquivalents@lab: {guaranteed: "4", ceiling: "8"}
      gpuEquivalents@nowhere: {guaranteed: "4", ceiling: "8"}
      gpuEquivalents/H100: {guaranteed: "4", ceiling: "8"}
  - {kind: NodePool, name: lab, nodeSelector: {matchLabels: {owner: lab}}, tenants: [gamma]}
nodes:
  - {is: a100, name: n1}
  - {is: a100, name: n2, labels: {owner: lab}}
pods:
  - {name: a, in: alpha, takes: {gpu: 1}}
  - {name: g, in: gamma, takes: {gpu: 1}}
steps:
  - {filter: {in: gamma, takes: {gpu: 4}}, expect: {n1: QuotaBorrowUnavailable, n2: fits}}
  - {filter: {in: kube-system, takes: {gpu: 1}}, expect: fits}
  - {filter: a, expect: {n1: fits, n2: NodePoolNotAllowed}}
  - {filter: {in: alpha, takes: {gpu: 1}}, expect: {n1: QuotaBorrowUnavailable, n2: NodePoolNotAllowed}}
  - {bind: a, to: n1}
  - {bind: g, to: n2}
  - {post: "/nodes/n2:cordon-gpu"}
  - {filter: {in: gamma, takes: {gpu: 1}}, nodes: [n1], expect: QuotaBorrowUnavailable}
  # None of the guarantees of delta covers these GPUs.
  - dryRun: [{in: delta, takes: {gpu: 1}}, {in: gamma, takes: {gpu: 1}}]
    expect: {code: QuotaBorrowUnavailable}
