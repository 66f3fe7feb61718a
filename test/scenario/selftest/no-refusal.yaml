title: A start that should have failed is noticed
planted: exit status 65, expected 78
documents:
  - {kind: Tenant, name: alpha, namespaces: [train]}
  - {kind: Tenant, name: beta, namespaces: [train]}
nodes: [{is: t4, name: n1}]
refused: {status: 78}
