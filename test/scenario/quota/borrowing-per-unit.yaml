title: Under sameUnit, only the unit that is over its guarantee has to find room
policy: {quota: {protect: sameUnit}}
documents:
  - kind: Tenant
    name: alpha
    namespaces: [alpha]
    quota:
      gpuEquivalents: {guaranteed: "1", ceiling: "4"}
      memoryGiB: {guaranteed: "320", ceiling: "320"}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {memoryGiB: {guaranteed: "320"}}}
nodes: [{is: a100, name: n1}]
steps:
  # beta's guarantee leaves no memory to borrow, but alpha needs none.
  - {dryRun: {in: alpha, takes: {gpu: 3}}, expect: {verdict: FitsByBorrowing}}
  - {filter: {in: alpha, takes: {gpu: 4}}, expect: fits}
