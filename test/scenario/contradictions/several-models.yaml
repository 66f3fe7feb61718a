title: More GPUs than the labels count, without sharing, may be several models
documents:
  - strangers
  - {kind: NodeFacts, name: lab, nodeSelector: {matchLabels: {example.com/described: "yes"}}, cards: 3, override: true}
nodes:
  - {is: a100, name: one-more, labels: {nvidia.com/gpu.count: 1}, offers: {gpu: 2}, gives: {gpu: {code: NodeInconsistent, says: "several GPU models"}}}
  - {is: a100, name: no-multiple, labels: {nvidia.com/gpu.count: 2}, offers: {gpu: 3}, gives: {gpu: {code: NodeInconsistent, says: "several GPU models"}}}
  - {is: a100, name: mixed, labels: {nvidia.com/mig.strategy: mixed}, offers: {gpu: 5}, gives: {gpu: {code: NodeInconsistent, says: "several GPU models"}}}
  - {is: a100, name: too-many, offers: {gpu: 17}, gives: {gpu: {code: NodeInconsistent, says: "is 17, not a multiple of the 4"}}}
  - {is: a100, name: described, labels: {nvidia.com/gpu.count: 1, example.com/described: "yes"}, offers: {gpu: 3}, gives: {gpu: {isolation: card, gpuEquivalents: "1"}}}
steps:
  - filter: {in: alpha, takes: {gpu: 1}, annotations: {shikiri.dev/accept-shared: "true"}}
    nodes: [one-more]
    expect: NodeInconsistent
