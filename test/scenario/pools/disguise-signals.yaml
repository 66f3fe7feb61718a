title: Each sign of sharing by itself makes nvidia.com/gpu a soft pool
documents: strangers
nodes:
  - {is: a100, name: replicas, labels: {nvidia.com/gpu.replicas: 2}}
  - {is: a100, name: strategy-time-slicing, labels: {nvidia.com/gpu.sharing-strategy: time-slicing}}
  - {is: a100, name: strategy-mps, labels: {nvidia.com/gpu.sharing-strategy: mps}}
  - {is: a100, name: product-suffix, labels: {nvidia.com/gpu.product: NVIDIA-A100-SXM4-80GB-SHARED}}
  - {is: a100, name: more-than-cards, labels: {nvidia.com/gpu.sharing-strategy: null}, offers: {gpu: 8}}
  - {is: a100, name: more-than-cards-none, labels: {nvidia.com/mig.strategy: null}, offers: {gpu: 20}}
  - {is: a100, name: more-than-cards-mixed, labels: {nvidia.com/mig.strategy: mixed}, offers: {gpu: 20}}
  - {is: a100, name: gke-clients, labels: {cloud.google.com/gke-max-shared-clients-per-gpu: 2}}
  - {is: a100, name: gke-strategy, labels: {cloud.google.com/gke-gpu-sharing-strategy: time-sharing}}
  - {is: a100, name: vgpu, labels: {nvidia.com/vgpu.present: true}}
  - {is: a100-single-shared, name: single}
  - {is: a100, name: plain}
steps:
  - filter: {in: alpha, takes: {gpu: 1}}
    expect:
      replicas: SharedDisguised
      strategy-time-slicing: SharedDisguised
      strategy-mps: SharedDisguised
      product-suffix: SharedDisguised
      more-than-cards: SharedDisguised
      more-than-cards-none: SharedDisguised
      more-than-cards-mixed: SharedDisguised
      gke-clients: SharedDisguised
      gke-strategy: SharedDisguised
      vgpu: SharedDisguised
      single: SharedDisguised
      plain: fits
  - filter: {in: alpha, takes: {gpu: 1}, annotations: {shikiri.dev/accept-shared: "true"}}
    expect: fits
