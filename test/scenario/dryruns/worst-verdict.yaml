title: The whole takes the worst verdict of its pods
documents:
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {guaranteed: "1", ceiling: "2"}}}
  - {kind: Tenant, name: beta, namespaces: [beta]}
nodes: [{is: a100, name: n1}]
steps:
  - dryRun: [{name: a1, in: alpha, takes: {gpu: 1}}, {name: a2, in: alpha, takes: {gpu: 1}}]
    expect:
      verdict: FitsByBorrowing
      pods: [{verdict: Fits, quotaClass: guaranteed}, {verdict: FitsByBorrowing, quotaClass: borrowed}]
  - dryRun: [{name: a1, in: alpha, takes: {gpu: 2}}, {name: a2, in: alpha, takes: {gpu: 1}}]
    expect: {verdict: QuotaExceeded, pods: [{verdict: FitsByBorrowing}, {verdict: QuotaExceeded, code: QuotaCeiling}]}
  - dryRun: [{name: a1, in: alpha, takes: {gpu: 3}}, {name: b1, in: beta, takes: {gpu: 5}}]
    expect: {verdict: NoFit, pods: [{verdict: QuotaExceeded}, {verdict: NoFit, code: NodeTooSmall}]}
  - dryRun: [{name: x, in: stray, takes: {gpu: 1}}, {name: b1, in: beta, takes: {gpu: 5}}]
    expect: {verdict: Rejected, pods: [{verdict: Rejected, code: TenantUnknown}, {verdict: NoFit}]}
  - dryRun:
      - {name: x, in: stray, takes: {gpu: 1}}
      - {name: b1, in: beta, takes: {gpu: "0.5"}}
      - {name: b2, in: beta, takes: {gpu: 1}}
    expect: {verdict: Invalid, pods: [{verdict: Rejected}, {verdict: Invalid, code: InvalidRequest}, {verdict: FitsByBorrowing}]}
