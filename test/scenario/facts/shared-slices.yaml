title: The sharing label of whole GPUs does not dispute shared slices on a node without whole GPUs
documents:
  - strangers
  - {kind: NodeFacts, name: shared, nodeSelector: {matchLabels: {facts: shared}}, migProfiles: {1g.10gb: 7}, sharing: time-slicing}
  - {kind: NodeFacts, name: unshared, nodeSelector: {matchLabels: {facts: unshared}}, migProfiles: {1g.10gb: 7}, sharing: none}
  - {kind: NodeFacts, name: whole, nodeSelector: {matchLabels: {facts: whole}}, sharing: time-slicing, replicas: 2}
nodes:
  - {is: a100-1g-shared, name: all-cut, labels: {facts: shared}, gives: {mig-1g.10gb.shared: {isolation: shared}}}
  - is: a100-1g-shared
    name: one-whole
    labels: {facts: shared, nvidia.com/gpu.count: 2, nvidia.com/gpu.replicas: 1}
    offers: {gpu: 1}
    gives: {gpu: &disputed {code: NodeInconsistent, says: "disagree about sharing"}}
  - {is: a100-1g, name: label-shares, labels: {facts: unshared, nvidia.com/gpu.sharing-strategy: time-slicing}, gives: {mig-1g.10gb: *disputed}}
  - {is: a100, name: no-slices, labels: {facts: whole, nvidia.com/gpu.replicas: null}, gives: {gpu: *disputed}}
