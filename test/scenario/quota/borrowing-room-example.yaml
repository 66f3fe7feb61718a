title: The example of borrowing in docs/reference/quota.md
documents:
  - {kind: Tenant, name: speech, namespaces: [speech], quota: {gpuEquivalents: {guaranteed: "6", lendable: "4"}}}
  - {kind: Tenant, name: search, namespaces: [search], quota: {gpuEquivalents: {guaranteed: "6", lendable: "4"}}}
  - {kind: Tenant, name: vision, namespaces: [vision], quota: {gpuEquivalents: {guaranteed: "4", ceiling: "16"}}}
nodes: [{is: h100, name: n1}, {is: h100, name: n2}]
pods:
  - {name: p1, in: speech, on: n1, takes: {gpu: 1}}
  - {name: p2, in: search, on: n1, takes: {gpu: 5}}
  - {name: p3, in: vision, on: n1, takes: {gpu: 2}}
  - {name: p4, in: vision, on: n2, takes: {gpu: 2}}
steps:
  - {filter: {in: vision, takes: {gpu: 5}}, nodes: [n2], expect: fits}
  - {filter: {in: vision, takes: {gpu: 6}}, nodes: [n2], expect: QuotaBorrowUnavailable}
