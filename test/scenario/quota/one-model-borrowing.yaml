title: What is borrowed of one model is reckoned with that model's cards
documents:
  - kind: Tenant
    name: alpha
    namespaces: [alpha]
    quota: {gpuEquivalents/H100: {guaranteed: "2", ceiling: "8"}}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {gpuEquivalents/H100: {guaranteed: "4", lendable: "1"}}}
  - {kind: Tenant, name: gamma, namespaces: [gamma], quota: {gpuEquivalents: {guaranteed: "8", lendable: "8"}}}
nodes:
  - {is: h100, name: h100}
  - {is: a100, name: a100}
pods:
  - {name: g1, in: gamma, on: h100, takes: {gpu: 1}}
  - {name: g2, in: gamma, on: a100, takes: {gpu: 1}}
  - {name: a1, in: alpha, takes: {gpu: 4}}
steps:
  - {dryRun: {in: alpha, takes: {gpu: 2}}, expect: {verdict: Fits, quotaClass: guaranteed}}
  # 8 cards, of which beta keeps 3 and gamma uses 1.
  - {filter: {in: alpha, takes: {gpu: 4}}, nodes: [h100], expect: fits}
  - {filter: {in: alpha, takes: {gpu: 5}}, nodes: [h100], expect: QuotaBorrowUnavailable}
  - {filter: {in: alpha, takes: {gpu: 3}}, nodes: [a100], expect: fits}
  - {bind: a1, to: h100}
  - get: /tenants/alpha/quota
    expect:
      status: {gpuEquivalents/H100: {used: "4", borrowed: "4", overCeiling: false, lent: "0", deliverable: "2", room: "0"}}
  - get: /tenants/alpha
    expect: {status: {used: {gpuEquivalents: "4", gpuEquivalents/H100: "4"}, borrowed: {gpuEquivalents/H100: "4"}}}
