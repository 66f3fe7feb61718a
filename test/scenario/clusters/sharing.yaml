title: Time-slicing and MPS, renamed or not, and while labels lag behind
documents: strangers
nodes:
  - {is: a100-shared, name: renamed, gives: {gpu: ResourceNotOffered, gpu.shared: {isolation: shared, gpuEquivalents: "0.25", memoryGiB: "20"}}}
  - {is: a100-disguised, name: in-disguise, gives: {gpu: {code: SharedDisguised, isolation: shared, gpuEquivalents: "0.25"}}}
  - is: t4
    name: ten-of-one
    labels: {nvidia.com/gpu.product: Tesla-T4-SHARED, nvidia.com/gpu.replicas: 10, nvidia.com/gpu.sharing-strategy: time-slicing}
    offers: {gpu: 10}
    gives: {gpu: {code: SharedDisguised, isolation: shared, gpuEquivalents: "0.1", memoryGiB: "1.5", computeSlices: "0.7"}}
  - {is: a100-mps, name: mps-renamed, gives: {gpu.shared: {isolation: mps, gpuEquivalents: "0.25"}}}
  - is: a100-disguised
    name: mps-in-disguise
    labels: {nvidia.com/gpu.sharing-strategy: mps, nvidia.com/mps.capable: true}
    gives: {gpu: {code: SharedDisguised, says: "mps, 4 replicas of each", isolation: mps}}
  # Switched on, labels not yet; switched off, labels not yet.
  - {is: a100, name: just-on, offers: {gpu: 16}, gives: {gpu: NodeInconsistent}}
  - {is: a100, name: more-than-a-machine-holds, offers: {gpu: 20}, gives: {gpu: {code: SharedDisguised, isolation: shared, gpuEquivalents: "0.2"}}}
  - {is: a100-disguised, name: just-off, offers: {gpu: 4}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "1"}}}
  # Renaming was switched on: the old name stays for a while.
  - {is: a100-shared, name: old-name-remembered, capacity: {gpu: 16}, allocatable: {gpu: 0}, gives: {gpu: DevicesGone, gpu.shared: {isolation: shared}}}
  - {is: a100-shared, name: both-names, offers: {gpu: 16}, gives: {gpu.shared: {code: NodeInconsistent, says: "both offered, for the same devices"}}}
  # A fault took one share of a card, or the plugin came back without one of four cards.
  - {is: a100-shared, name: one-share-ill, allocatable: {gpu.shared: 15}, gives: {gpu.shared: {gpuEquivalents: "0.25"}}}
  - {is: a100-disguised, name: one-card-lost, offers: {gpu: 12}, gives: {gpu: {code: SharedDisguised, gpuEquivalents: "0.333"}}}
  # replicas: 1 in the plugin's configuration makes it crash.
  - {is: a100, name: plugin-crashes, allocatable: {gpu: 0}, gives: {gpu: DevicesGone}}
