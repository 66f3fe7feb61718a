title: Provider labels describe stock cloud nodes, and a node that may be time-sliced is never exclusive
documents:
  - strangers
  - {kind: NodeFacts, name: mig, nodeSelector: {matchLabels: {pool: mig}}, migProfile: 1g.10gb}
  - {kind: NodeFacts, name: custom, nodeSelector: {matchLabels: {pool: custom}}, product: NVIDIA-Z1, cards: 2, memoryGiB: 12}
  - {kind: NodeFacts, name: pair, nodeSelector: {matchLabels: {pool: pair}}, cards: 2}
nodes:
  - {is: cpu, name: gke, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-t4}, offers: {gpu: 4}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "16"}}}
  - {is: cpu, name: gke-by-type, labels: {node.kubernetes.io/instance-type: a3-highgpu-8g}, offers: {gpu: 8}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "80"}}}
  - {is: cpu, name: gke-time-shared, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-t4, cloud.google.com/gke-gpu-sharing-strategy: time-sharing, cloud.google.com/gke-max-shared-clients-per-gpu: 2}, offers: {gpu: 4}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.5"}}}
  - {is: cpu, name: gke-clients-unknown, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-t4, cloud.google.com/gke-gpu-sharing-strategy: time-sharing}, offers: {gpu: 4}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: gke-too-many, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-t4}, offers: {gpu: 8}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: gke-other-plugin, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-t4, gke-no-default-nvidia-gpu-device-plugin: true}, offers: {gpu: 4}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: gke-plugin-config, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-t4, nvidia.com/device-plugin.config: any}, offers: {gpu: 4}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: gke-sliced-unlabelled, labels: {cloud.google.com/gke-accelerator: nvidia-l4, node.kubernetes.io/instance-type: g2-standard-8}, offers: {gpu: 2}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.5"}}}
  - {is: cpu, name: gke-mig, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-a100, cloud.google.com/gke-gpu-partition-size: 3g.20gb}, offers: {gpu: 4}, gives: {gpu: {isolation: mig, gpuEquivalents: "0.5"}}}
  - {is: cpu, name: gke-mig-shared, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-a100, cloud.google.com/gke-gpu-partition-size: 3g.20gb, cloud.google.com/gke-gpu-sharing-strategy: time-sharing, cloud.google.com/gke-max-shared-clients-per-gpu: 2}, offers: {gpu: 4}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.25"}}}
  - {is: cpu, name: gke-mig-malformed, labels: {cloud.google.com/gke-accelerator: nvidia-tesla-a100, cloud.google.com/gke-gpu-partition-size: half}, offers: {gpu: 2}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: eks, labels: {node.kubernetes.io/instance-type: g6e.12xlarge}, offers: {gpu: 4}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "48"}}}
  - {is: cpu, name: eks-sliced, labels: {node.kubernetes.io/instance-type: g5.xlarge}, offers: {gpu: 4}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.25"}}}
  - {is: cpu, name: eks-karpenter, labels: {karpenter.k8s.aws/instance-gpu-name: l4, karpenter.k8s.aws/instance-gpu-count: 4}, offers: {gpu: 4}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "24"}}}
  - {is: cpu, name: eks-count-unknown, labels: {eks.amazonaws.com/instance-gpu-name: l4}, offers: {gpu: 4}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: eks-fraction, labels: {node.kubernetes.io/instance-type: g6f.large, eks.amazonaws.com/instance-gpu-name: l4, eks.amazonaws.com/instance-gpu-count: 1}, offers: {gpu: 1}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: coreweave, labels: {gpu.nvidia.com/class: H100_NVLINK_80GB, gpu.nvidia.com/count: 8}, offers: {gpu: 8}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "80"}}}
  - {is: cpu, name: coreweave-count-unknown, labels: {gpu.nvidia.com/class: L40S}, offers: {gpu: 8}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: alibaba, labels: {aliyun.accelerator/nvidia_name: NVIDIA-A10, aliyun.accelerator/nvidia_count: 2, aliyun.accelerator/nvidia_mem: 24564MiB}, offers: {gpu: 2}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "24"}}}
  - {is: cpu, name: alibaba-shared, labels: {aliyun.accelerator/nvidia_name: NVIDIA-A10, aliyun.accelerator/nvidia_count: 1, aliyun.accelerator/nvidia_mem: 23028MiB}, offers: {gpu: 10}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.1"}}}
  - {is: cpu, name: alibaba-count-unknown, labels: {aliyun.accelerator/nvidia_name: NVIDIA-A10, aliyun.accelerator/nvidia_mem: 23028MiB}, offers: {gpu: 1}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: hyperpod, labels: {node.kubernetes.io/instance-type: ml.p5.48xlarge}, offers: {gpu: 8}, gives: {gpu: {isolation: card, memoryGiB: "80"}}}
  - {is: cpu, name: aks, labels: {node.kubernetes.io/instance-type: Standard_NC48ads_A100_v4}, offers: {gpu: 2}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "80"}}}
  - {is: cpu, name: aks-mig-or-sliced, labels: {node.kubernetes.io/instance-type: Standard_NC24ads_A100_v4}, offers: {gpu: 7}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.143"}}}
  - {is: cpu, name: aks-described, labels: {node.kubernetes.io/instance-type: Standard_NC24ads_A100_v4, pool: mig}, offers: {gpu: 7}, gives: {gpu: {isolation: mig}}}
  - {is: cpu, name: aks-fraction, labels: {node.kubernetes.io/instance-type: Standard_NV6ads_A10_v5}, offers: {gpu: 1}, gives: {gpu: NodeInconsistent}}
  - {is: cpu, name: overridden, labels: {node.kubernetes.io/instance-type: g5.xlarge, pool: custom}, offers: {gpu: 2}, gives: {gpu: {isolation: card, gpuEquivalents: "1", memoryGiB: "12"}}}
  # An N1 instance has 1 to 8 GPUs, and GKE's own device plugin labels all sharing.
  - {is: cpu, name: n1-one, labels: &n1 {node.kubernetes.io/instance-type: n1-standard-8, cloud.google.com/gke-accelerator: nvidia-tesla-t4}, offers: {gpu: 1}, gives: {gpu: {isolation: card}}}
  - {is: cpu, name: n1-two, labels: *n1, offers: {gpu: 2}, gives: {gpu: {isolation: card}}}
  - {is: cpu, name: n1-counted, labels: {node.kubernetes.io/instance-type: n1-standard-8, cloud.google.com/gke-accelerator: nvidia-tesla-t4, cloud.google.com/gke-accelerator-count: 2}, offers: {gpu: 2}, gives: {gpu: {isolation: card}}}
  - {is: cpu, name: n1-described, labels: {node.kubernetes.io/instance-type: n1-standard-8, cloud.google.com/gke-accelerator: nvidia-tesla-t4, pool: pair}, offers: {gpu: 2}, gives: {gpu: {isolation: card, memoryGiB: "16"}}}
  - {is: cpu, name: n1-shared, labels: {node.kubernetes.io/instance-type: n1-standard-8, cloud.google.com/gke-accelerator: nvidia-tesla-t4, cloud.google.com/gke-gpu-sharing-strategy: mps, cloud.google.com/gke-max-shared-clients-per-gpu: 2}, offers: {gpu: 4}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.5"}}}
