title: Whole cards may go by names that the policy knows
policy: {resources: {cards: [vendor.example/gpu, "nvidia.com/GA102*"]}}
documents:
  - kind: Tenant
    name: alpha
    namespaces: [alpha]
    quota: {vendor.example/gpu: {ceiling: "3"}, gpuEquivalents: {ceiling: "4"}}
  - {kind: Tenant, name: beta, namespaces: [beta]}
nodes:
  - {is: a100, name: n1, offers: {gpu: 4, vendor.example/gpu: 4}}
  # For virtual machines there is neither a device plugin's label nor a product.
  - {is: cpu, name: n2, offers: {GA102GL_A10: 2, GA10: 2}}
pods: [{name: b, in: beta, on: n1, takes: {vendor.example/gpu: 1}}]
steps:
  - get: /nodes/n1
    expect: {status: {pools: [{resource: nvidia.com/gpu}, {resource: vendor.example/gpu, kind: card, free: 3}]}}
  - {filter: {in: alpha, takes: {vendor.example/gpu: 3}}, expect: {n1: fits, n2: ResourceNotOffered}}
  - {filter: {in: alpha, takes: {vendor.example/gpu: 4}}, expect: {n1: QuotaCeiling, n2: ResourceNotOffered}}
  - {filter: {in: beta, takes: {vendor.example/gpu: 4}}, expect: {n1: CardsBusy, n2: ResourceNotOffered}}
  - dryRun: {in: alpha, takes: {vendor.example/gpu: 2}}
    expect: {isolation: card, charge: {gpuEquivalents: "2", memoryGiB: "160", costPerHour: "7"}}
  - {filter: {in: beta, takes: {GA102GL_A10: 2}}, expect: {n1: ResourceNotOffered, n2: fits}}
  - {filter: {in: beta, takes: {GA102GL_A10: 3}}, expect: {n1: ResourceNotOffered, n2: NodeTooSmall}}
  # One letter less, and it is somebody else's.
  - {filter: {in: stray, takes: {GA10: 2}}, expect: fits}
