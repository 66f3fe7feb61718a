title: A unit with a pool counts the pods on its present nodes, and past hours stay
documents:
  - {kind: Tenant, name: gamma, namespaces: [gamma], quota: {gpuEquivalents/A100@lab: {ceiling: "2"}}}
  - {kind: NodePool, name: lab, nodeSelector: {matchLabels: {owner: lab}}, tenants: [gamma]}
nodes:
  - {is: a100, name: n1}
  - {is: a100, name: n2, labels: {owner: lab}}
pods: [{name: a, in: gamma, takes: {gpu: 2}}]
steps:
  - {bind: a, to: n2}
  - {filter: {in: gamma, takes: {gpu: 1}}, expect: {n1: fits, n2: QuotaCeiling}}
  - {get: "/allocations", expect: {items: [{nodePool: lab}]}}
  - {wait: 1.1}
  - apply: [{kind: NodePool, name: lab, nodeSelector: {matchExpressions: [{key: owner, operator: DoesNotExist}]}}]
  - {filter: {in: gamma, takes: {gpu: 1}}, expect: {n1: fits, n2: fits}}
  - {wait: 1.1}
  - {get: "/usage?by=nodePool,class", expect: {items: [{nodePool: ""}, {nodePool: lab, class: guaranteed}]}}
