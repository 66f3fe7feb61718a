title: Within a tenant a dearer pod replaces a cheaper one, where its band preempts the other's
documents:
  - {kind: PriorityBand, name: batch, minPriority: 0, maxPriority: 99}
  - {kind: PriorityBand, name: train, minPriority: 100, maxPriority: 199, preempts: []}
  - {kind: PriorityBand, name: serve, minPriority: 200, maxPriority: 299, preempts: [batch]}
  - {kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents: {guaranteed: "2", ceiling: "2"}}}
nodes: [{is: t4, name: n1}, {is: t4, name: n2}]
pods:
  - {name: batch, in: alpha, on: n1, takes: {gpu: 1}, priority: 10}
  - {name: train, in: alpha, on: n2, takes: {gpu: 1}, priority: 100}
steps:
  - preempt: {in: alpha, takes: {gpu: 1}, priority: 200}
    victims: {n1: [batch], n2: [train]}
    expect: {n1: [batch]}
  # Without a list it preempts whatever is cheaper; with an empty one nobody.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 300}, victims: {n2: [train]}, expect: {n2: [train]}}
  # A pod that stays guaranteed is spared if one that would borrow will do.
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 300}, victims: {n1: [batch], n2: [train]},
     expect: {n1: [batch]}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 110}, victims: {n1: [batch]}, expect: {}}
  - {preempt: {in: alpha, takes: {gpu: 1}, priority: 10}, victims: {n1: [batch]}, expect: {}}
