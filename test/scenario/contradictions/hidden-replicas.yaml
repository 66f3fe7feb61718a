title: A node closes if it offers at least twice as many whole GPUs as its slices leave
documents:
  - strangers
  - {kind: NodeFacts, name: unshared, nodeSelector: {matchLabels: {facts: unshared}}, sharing: none}
  - {kind: NodeFacts, name: eight, nodeSelector: {matchLabels: {facts: eight}}, product: NVIDIA-A100-SXM4-80GB, cards: 8, migProfiles: {1g.10gb: 49}}
  - {kind: NodeFacts, name: four, nodeSelector: {matchLabels: {facts: four}}, product: NVIDIA-A100-SXM4-80GB, cards: 4, migProfiles: {1g.10gb: 14}}
  - {kind: NodeFacts, name: two, nodeSelector: {matchLabels: {facts: two}}, product: NVIDIA-A100-SXM4-80GB, cards: 2, migProfiles: {1g.10gb: 14}}
  - {kind: NodeFacts, name: instances, nodeSelector: {matchLabels: {facts: instances}}, product: NVIDIA-A100-SXM4-80GB, cards: 2, migProfiles: {3g.40gb: 6}}
nodes:
  - {is: cpu, name: unlabelled, labels: {facts: eight}, offers: {gpu: 4, mig-1g.10gb: 49}, gives: {gpu: {code: NodeInconsistent, says: "offers 4 whole GPUs, but its MIG slices leave at most 1"}}}
  - {is: a100-mixed, name: stale, offers: {gpu: 4}, gives: {gpu: NodeInconsistent, mig-1g.10gb: NodeInconsistent}}
  - {is: a100-mixed, name: partly-cut, labels: {nvidia.com/mig-1g.10gb.count: 1}, offers: {gpu: 4, mig-1g.10gb: 1}, gives: {gpu: NodeInconsistent}}
  # These nodes work, although their numbers do not add up.
  - {is: a100-mixed, name: stated, labels: {facts: unshared}, offers: {gpu: 4}, gives: {gpu: &whole {isolation: card, gpuEquivalents: "1"}}}
  - {is: a100-mixed, name: two-models, labels: {nvidia.com/gpu.product: NVIDIA-H100-80GB-HBM3}, offers: {gpu: 4}, gives: {gpu: *whole, mig-1g.10gb: {isolation: mig}}}
  - {is: a100-mixed, name: similar-names, labels: {nvidia.com/gpu.product: NVIDIA-A10}, offers: {gpu: 4}, gives: {gpu: *whole}}
  - {is: cpu, name: display-gpu, labels: {facts: four}, offers: {gpu: 3, mig-1g.10gb: 14}, gives: {gpu: *whole}}
  - {is: cpu, name: only-whole-counted, labels: {facts: two}, offers: {gpu: 2, mig-1g.10gb: 14}, gives: {gpu: *whole}}
  - {is: cpu, name: compute-instances, labels: {facts: instances}, offers: {gpu: 1, mig-3g.40gb: 6}, gives: {gpu: *whole}}
  # Replicas that the labels state are not hidden.
  - {is: a100-mixed, name: shared-gpus, labels: {nvidia.com/gpu.replicas: 2}, offers: {gpu: 4}, gives: {mig-1g.10gb: {isolation: mig}}}
  - {is: a100-cards-and-1g-shared, name: shared-slices, labels: {nvidia.com/gpu.count: 5}, offers: {gpu: 3, mig-1g.10gb: 28, mig-1g.10gb.shared: null}, gives: {gpu: *whole}}
