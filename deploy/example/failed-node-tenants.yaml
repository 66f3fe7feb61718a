# The tenants of failed-node.yaml.
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: vision}
spec:
  namespaces: [vision]
  quota: {gpuEquivalents: {guaranteed: 16, lendable: 16}}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: speech}
spec:
  namespaces: [speech]
  quota: {gpuEquivalents: {guaranteed: 16, ceiling: 32}}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: search}
spec:
  namespaces: [search]
  quota: {gpuEquivalents: {guaranteed: 0, ceiling: 8}}
