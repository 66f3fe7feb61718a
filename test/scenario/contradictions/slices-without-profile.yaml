title: Slices under the strategy single need a profile, wherever the product comes from
documents:
  - strangers
  - {kind: NodeFacts, name: product, nodeSelector: {matchLabels: {product: max-q}}, product: NVIDIA-RTX-PRO-6000-Blackwell-Max-Q-Workstation-Edition}
  - {kind: NodeFacts, name: quarters, nodeSelector: {matchLabels: {layout: quarters}}, migProfile: 1g.24gb}
  - {kind: NodeFacts, name: sevenths, nodeSelector: {matchLabels: {layout: sevenths}}, migProfile: 1g.10gb}
  - {kind: NodeFacts, name: no-mig, nodeSelector: {matchLabels: {layout: no-mig}}, migProfile: ""}
  - {kind: NodeFacts, name: whole, nodeSelector: {matchLabels: {layout: whole}}, cards: 4, override: true}
nodes:
  - {is: a100-single, name: by-document, labels: {product: max-q, nvidia.com/gpu.product: null}, gives: {gpu: &closed {code: NodeInconsistent, says: "set migProfile"}}}
  - {is: a100-single, name: by-cloud, labels: {node.kubernetes.io/instance-type: p4de.24xlarge, nvidia.com/gpu.product: null}, gives: {gpu: *closed}}
  - {is: a100-single, name: by-hand, labels: {nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB}, gives: {gpu: *closed}}
  - {is: a100-single-shared, name: renamed, labels: {nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB}, offers: {gpu: null, gpu.shared: 56}, gives: {gpu.shared: *closed}}
  # The profile reopens each of them.
  - {is: a100-single, name: by-document-told, labels: {layout: quarters, product: max-q, nvidia.com/gpu.product: null}, gives: {gpu: {isolation: mig, gpuEquivalents: "0.25"}}}
  - {is: a100-single, name: by-cloud-told, labels: {layout: sevenths, node.kubernetes.io/instance-type: p4de.24xlarge, nvidia.com/gpu.product: null}, gives: {gpu: &seventh {isolation: mig, gpuEquivalents: "0.143"}}}
  - {is: a100-single, name: by-hand-told, labels: {layout: sevenths, nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB}, gives: {gpu: *seventh}}
  # These nodes need no profile.
  - {is: a100, name: full-size, labels: {product: max-q, nvidia.com/gpu.product: null, nvidia.com/gpu.slices.gi: 4}, gives: {gpu: &whole {isolation: card, gpuEquivalents: "1"}}}
  - {is: a100-single, name: earlier-layout, labels: {layout: whole}, offers: {gpu: 4}, gives: {gpu: *whole}}
  - {is: a100, name: label-left, labels: {layout: no-mig, nvidia.com/gpu.slices.gi: 1}, gives: {gpu: *whole}}
  - {is: a100-mixed, name: now-mixed, labels: {nvidia.com/gpu.slices.gi: 1}, gives: {gpu: *whole}}
  - {is: a100, name: nothing-offered, labels: {nvidia.com/gpu.slices.gi: 1}, allocatable: {gpu: 0}}
steps:
  - {get: /nodes/nothing-offered, expect: {status: {state: DevicesGone}}}
