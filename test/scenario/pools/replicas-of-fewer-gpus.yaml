title: A node that offers fewer GPUs than it has keeps the replicas of its label
documents: strangers
nodes:
  - {is: a100-shared, name: seven, labels: &eight {nvidia.com/gpu.count: 8}, offers: {gpu.shared: 28}, gives: {gpu.shared: {gpuEquivalents: "0.25"}}}
  - {is: a100-shared, name: one, labels: *eight, offers: {gpu.shared: 4}, gives: {gpu.shared: {gpuEquivalents: "0.25"}}}
  # This may be a cut to three replicas, whose labels are late.
  - {is: a100-shared, name: cut, labels: *eight, offers: {gpu.shared: 24}, gives: {gpu.shared: {gpuEquivalents: "0.333"}}}
  # The label cannot be true of this capacity.
  - {is: a100-shared, name: neither, labels: *eight, offers: {gpu.shared: 21}, gives: {gpu.shared: {gpuEquivalents: "0.5"}}}
