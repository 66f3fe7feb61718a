title: On AKS a node pool has an instance profile, and parts of cards come as virtual GPUs
documents:
  - strangers
  - {kind: NodeFacts, name: nd96, nodeSelector: {matchLabels: {agentpool: nd96}}, product: NVIDIA-A100-SXM4-80GB, cards: 8}
  - {kind: NodeFacts, name: mig1g, nodeSelector: {matchLabels: {agentpool: mig1g}}, product: NVIDIA-A100-80GB-PCIe, cards: 1, migProfile: 1g.10gb}
  - {kind: NodeFacts, name: mixed, nodeSelector: {matchLabels: {agentpool: mixed}}, product: NVIDIA-A100-80GB-PCIe, cards: 1, migProfiles: {1g.10gb: 7}}
nodes:
  - {is: cpu, name: nd96, labels: {agentpool: nd96, kubernetes.azure.com/accelerator: nvidia}, offers: {gpu: 8}, gives: {gpu: {isolation: card, costPerHour: "3.5"}}}
  - {is: cpu, name: mig1g, labels: {agentpool: mig1g, kubernetes.azure.com/accelerator: nvidia}, offers: {gpu: 7}, gives: {gpu: {isolation: mig, gpuEquivalents: "0.143"}}}
  - {is: cpu, name: mixed, labels: {agentpool: mixed, kubernetes.azure.com/accelerator: nvidia}, offers: {mig-1g.10gb: 7}, gives: {gpu: ResourceNotOffered, mig-1g.10gb: {isolation: mig, gpuEquivalents: "0.143"}}}
  - {is: cpu, name: mixed-six-ill, labels: {agentpool: mixed}, offers: {mig-1g.10gb: 7}, allocatable: {mig-1g.10gb: 1}, gives: {mig-1g.10gb: fits}}
  # With the GPU operator installed labels and documents say the same.
  - {is: a100, name: both, labels: {agentpool: nd96, nvidia.com/gpu.count: 8}, offers: {gpu: 8}, gives: {gpu: {isolation: card}}}
  - {is: a100, name: differ, labels: {agentpool: nd96}, gives: {gpu: {code: NodeInconsistent, says: "NodeFacts nd96 and the node's labels disagree about cards"}}}
  # A sixth of an A10.
  - is: t4
    name: nva10
    labels: {nvidia.com/gpu.product: NVIDIA-A10-4Q, nvidia.com/gpu.memory: 4096, nvidia.com/vgpu.present: true}
    gives: {gpu: {code: SharedDisguised, says: "a vGPU: other machines share the physical GPU", isolation: shared, gpuEquivalents: "1", memoryGiB: "4"}}
