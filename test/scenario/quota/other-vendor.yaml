title: Quota and borrowing apply to another vendor's GPUs on nodes without NVIDIA's labels
policy: {resources: {cards: [amd.com/gpu]}}
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {guaranteed: "4", ceiling: "7"}}}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {gpuEquivalents: {guaranteed: "4", lendable: "2"}}}
nodes: [{is: cpu, name: n1, offers: {amd.com/gpu: 8}}]
pods:
  - {name: first, in: alpha, takes: {amd.com/gpu: 4}}
  - {name: large, in: alpha, takes: {amd.com/gpu: 4}}
steps:
  - {bind: first, to: n1}
  - dryRun: {in: alpha, takes: {amd.com/gpu: 2}}
    expect: {quotaClass: borrowed, charge: {gpuEquivalents: "2"}}
  - {filter: {in: alpha, takes: {amd.com/gpu: 3}}, expect: QuotaBorrowUnavailable}
  - {filter: large, expect: QuotaCeiling}
  - {bind: large, to: n1, expect: QuotaCeiling}
  - {filter: {in: beta, takes: {amd.com/gpu: 4}}, expect: fits}
