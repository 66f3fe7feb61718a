title: Under sameUnit, a ceiling without a guarantee is a cap and nothing else; what stays below it isn't borrowed
policy: {quota: {protect: sameUnit}}
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {ceiling: "4"}}}
  - {kind: Tenant, name: beta, namespaces: [beta], quota: {gpuEquivalents: {guaranteed: "4"}}}
nodes: [{is: a100, name: n1}]
steps:
  - dryRun: {in: alpha, takes: {gpu: 4}}
    expect:
      verdict: Fits
      quotaClass: guaranteed
      quota: {alpha/gpuEquivalents: {used: "0", after: "4", ceiling: "4", borrowed: "0"}}
  - {filter: {in: alpha, takes: {gpu: 5}}, expect: QuotaCeiling}
