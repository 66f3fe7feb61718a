title: The example of waste in src/core/scoring/README.md
documents: strangers
nodes:
  - {is: h100, name: a-small, labels: {nvidia.com/gpu.count: 2}, offers: {gpu: 2}}
  - {is: h100, name: b-used, offers: {cpu: "96"}}
  - {is: h100, name: c-empty, offers: {cpu: "96"}}
  - {is: h100, name: d-few-cpus, offers: {cpu: "78"}}
pods:
  - {name: p1, in: alpha, on: b-used, takes: {gpu: 4, cpu: 32}}
  - {name: p2, in: alpha, on: d-few-cpus, takes: {gpu: 4, cpu: 32}}
steps:
  - dryRun: {in: alpha, takes: {gpu: 1, cpu: 26}}
    expect:
      pods:
        - nodes:
            - {name: a-small, terms: [{name: waste, value: "1"}]}
            - {name: b-used, terms: [{name: waste, value: "2"}]}
            - {name: c-empty, terms: [{name: waste, value: "6"}]}
            - {name: d-few-cpus, terms: [{name: waste, value: "9"}]}
