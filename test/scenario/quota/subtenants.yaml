title: A subtenant's ceilings apply beside its tenant's, to allocations and holds
documents:
  - kind: Tenant
    name: course
    namespaces: [ann, bob, carl]
    quota: {gpuEquivalents: {ceiling: "4"}}
    subtenants:
      by: namespace
      default: {quota: {gpuEquivalents: {ceiling: "1"}}}
      overrides: {carl: {quota: {gpuEquivalents/T4: {ceiling: "3"}}}}
nodes: [{is: t4, name: n1, offers: {nvidia.com/gpu: 8}, labels: {nvidia.com/gpu.count: 8}}]
pods:
  - {name: a1, in: ann, takes: {gpu: 1}}
  - {name: b1, in: bob, on: n1, takes: {gpu: 1}}
  - {name: b2, in: bob, takes: {gpu: 1}}
steps:
  - {filter: b2, expect: QuotaCeiling, says: {n1: "subtenant's ceiling"}}
  - {bind: b2, to: n1, expect: QuotaCeiling}
  - {filter: {in: carl, takes: {gpu: 4}}, expect: QuotaCeiling, says: {n1: "subtenant's ceiling for gpuEquivalents/T4"}}
  - {filter: a1, expect: fits}
  - {filter: {in: ann, takes: {gpu: 1}}, expect: QuotaCeiling, says: {n1: "subtenant's ceiling"}}
  - {bind: a1, to: n1}
  - {filter: {in: carl, takes: {gpu: 3}}, expect: QuotaCeiling, says: {n1: "the tenant's ceiling"}}
  - {emulate: {gone: bob/b1}}
  - {bind: b2, to: n1}
