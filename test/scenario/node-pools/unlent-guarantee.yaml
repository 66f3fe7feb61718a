title: Nodes that a lender cannot use are no reason to lend the ones that it can
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {guaranteed: "0", ceiling: "20"}}}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {gpuEquivalents: {guaranteed: "3"}}}
  - {kind: Tenant, name: gamma, namespaces: [gamma], quota: {gpuEquivalents: {guaranteed: "0", ceiling: "20"}}}
nodes:
  - {is: a100, name: n1}
  - {is: a100, name: n2, labels: {owner: lab}}
steps:
  - {filter: {in: alpha, takes: {gpu: 4}}, expect: {n1: fits, n2: fits}}
  - apply:
      - {kind: NodePool, name: lab, nodeSelector: {matchLabels: {owner: lab}}, tenants: [gamma]}
  - {filter: {in: alpha, takes: {gpu: 2}}, expect: {n1: QuotaBorrowUnavailable, n2: NodePoolNotAllowed}}
  - {filter: {in: alpha, takes: {gpu: 1}}, expect: {n1: fits, n2: NodePoolNotAllowed}}
  - {filter: {in: gamma, takes: {gpu: 4}}, expect: {n1: QuotaBorrowUnavailable, n2: fits}}
  - {filter: {in: beta, takes: {gpu: 3}}, expect: {n1: fits, n2: NodePoolNotAllowed}}
  - {prioritize: {in: gamma, takes: {gpu: 1}}, order: [n2, n1]}
