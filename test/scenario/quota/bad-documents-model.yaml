title: A unit that ends in a slash names no model and is refused at start
documents: [{kind: Tenant, name: alpha, namespaces: [alpha], quota: {gpuEquivalents/: {ceiling: "1"}}}]
nodes: [{is: a100, name: n1}]
refused: {status: 65, says: ["/spec/quota/gpuEquivalents/:"]}
