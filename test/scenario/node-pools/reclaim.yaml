title: A guarantee in a pool is reclaimed from a borrower there
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {guaranteed: "0", ceiling: "20"}}}
  - {kind: Tenant, name: gamma, namespaces: [gamma], quota: {gpuEquivalents@lab: {guaranteed: "4", lendable: "3"}}}
  - {kind: NodePool, name: lab, nodeSelector: {matchLabels: {owner: lab}}}
nodes:
  - {is: a100, name: n1}
  - {is: a100, name: n2, labels: {owner: lab}}
pods: [{name: a, in: alpha, takes: {gpu: 3}}]
steps:
  - {filter: {in: alpha, takes: {gpu: 4}}, expect: {n1: fits, n2: QuotaBorrowUnavailable}}
  - {bind: a, to: n2}
  - {filter: {in: gamma, takes: {gpu: 4}}, expect: {n1: fits, n2: ReclaimNeeded}}
