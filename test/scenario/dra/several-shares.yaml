title: The rule for several GPUs does not apply to DRA devices
documents: strangers
nodes:
  - {is: cpu, name: n1, dra: {cards: 2, shares: 4}}
steps:
  - {filter: {in: alpha, takes: {gpu: 2}, annotations: {shikiri.dev/accept-shared: true}}, expect: fits}
