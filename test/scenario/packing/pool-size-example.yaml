title: The example of poolSize in src/core/scoring/README.md
documents: strangers
nodes:
  - {is: t4-shared, name: of-4}
  - {is: t4-shared, name: of-8, labels: {nvidia.com/gpu.count: 2}, offers: {gpu.shared: 8}}
  - {is: t4-shared, name: of-16, labels: {nvidia.com/gpu.count: 4}, offers: {gpu.shared: 16}}
  - {is: t4-shared, name: of-32, labels: {nvidia.com/gpu.count: 8}, offers: {gpu.shared: 32}}
pods:
  - {name: four, in: alpha, takes: {gpu.shared: 4}}
steps:
  - {prioritize: {in: alpha, takes: {gpu.shared: 1}}, order: [of-4, of-8, of-16, of-32]}
  - {bind: four, to: of-4}
  - {prioritize: {in: alpha, takes: {gpu.shared: 1}}, nodes: [of-8, of-16, of-32], order: [of-16, of-8, of-32]}
