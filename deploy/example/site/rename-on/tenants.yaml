# Each guarantee names one kind of device, and one ceiling above their sum limits the total.
# Replicas are guaranteed in whole nodes of 16, because each tenant is its own trust domain.
# No tenant lends replicas, because a lent shared pool may not come back (docs/guide/tenants.md#limits).
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: team-a}
spec:
  namespaces: [team-a]
  quota:
    gpuEquivalents: {ceiling: 24}
    nvidia.com/gpu/H100: {guaranteed: 8, lendable: 4, ceiling: unlimited}
    nvidia.com/mig-3g.40gb: {guaranteed: 4, lendable: 2, ceiling: unlimited}
    nvidia.com/mig-1g.10gb: {guaranteed: 14, lendable: 14, ceiling: unlimited}
    nvidia.com/gpu.shared: {guaranteed: 16, ceiling: unlimited}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: team-b}
spec:
  namespaces: [team-b]
  quota:
    gpuEquivalents: {ceiling: 16}
    nvidia.com/gpu/H100: {guaranteed: 4, lendable: 2, ceiling: unlimited}
    nvidia.com/mig-3g.40gb: {guaranteed: 2, ceiling: unlimited}
    nvidia.com/gpu.shared: {guaranteed: 16, ceiling: unlimited}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata: {name: inference}
spec:
  namespaces: [inference]
  quota:
    gpuEquivalents: {ceiling: 12}
    nvidia.com/gpu.shared: {guaranteed: 32, ceiling: unlimited}
