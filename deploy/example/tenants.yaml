# Tidewater Robotics: two trust domains, three tenants, three priority bands.
# README.md beside this file tells the story.
# Each guarantee names one kind of device, and replicas are guaranteed in whole nodes.
apiVersion: shikiri.dev/v1
kind: TrustDomain
metadata:
  name: research            # our own people: they may time-share cards with each other
spec:
  isolation: mig
---
apiVersion: shikiri.dev/v1
kind: TrustDomain
metadata:
  name: customers           # code that customers bring: walls of hardware only
spec:
  isolation: mig
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata:
  name: vision
spec:
  displayName: Vision (perception models)
  trustDomain: research
  namespaces: [vision-train, vision-lab]
  maxPriority: 100000
  quota:
    gpuEquivalents: {ceiling: 28}
    memoryGiB: {ceiling: 2400}
    costPerHour: {ceiling: 100}
    nvidia.com/gpu/H200: {guaranteed: 7, lendable: 4, ceiling: unlimited}
    nvidia.com/gpu/H100/1g.10gb: {guaranteed: 7, ceiling: unlimited}
    nvidia.com/gpu/RTX-4090: {guaranteed: 16, ceiling: unlimited}
    nvidia.com/gpu.shared: {guaranteed: 16, ceiling: unlimited}
    nvidia.com/mig-1g.10gb: {guaranteed: 12, ceiling: unlimited}
    nvidia.com/mig-2g.20gb: {guaranteed: 4, ceiling: unlimited}
    nvidia.com/mig-3g.40gb: {guaranteed: 8, ceiling: unlimited}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata:
  name: language
spec:
  displayName: Language (planning models)
  trustDomain: research
  namespaces: [language-train, language-lab]
  maxPriority: 100000
  quota:
    gpuEquivalents: {ceiling: 16}
    memoryGiB: {ceiling: 1600}
    costPerHour: {ceiling: 70}
    nvidia.com/gpu/H200: {guaranteed: 6, lendable: 2, ceiling: unlimited}
    nvidia.com/gpu.shared: {guaranteed: 32, ceiling: unlimited}
    nvidia.com/mig-1g.10gb: {guaranteed: 7, ceiling: unlimited}
    nvidia.com/mig-3g.40gb: {guaranteed: 1, ceiling: unlimited}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata:
  name: hosting
spec:
  displayName: Hosting (customers' own models)
  trustDomain: customers
  namespaces: [customer-acme, customer-borealis]
  podIsolation: card        # customers may ask for whole cards of their own
  quota:
    gpuEquivalents: {ceiling: 8}
    costPerHour: {ceiling: 60}
    nvidia.com/gpu/H100/1g.10gb: {guaranteed: 14, ceiling: unlimited}
    nvidia.com/mig-1g.10gb: {guaranteed: 6, ceiling: unlimited}
    nvidia.com/mig-2g.20gb: {guaranteed: 4, ceiling: unlimited}
    nvidia.com/mig-3g.40gb: {guaranteed: 5, ceiling: unlimited}
    nvidia.com/gpu/H200: {guaranteed: 0, ceiling: unlimited}   # It may only borrow these.
---
apiVersion: shikiri.dev/v1
kind: PriorityBand
metadata:
  name: batch
spec: {minPriority: 0, maxPriority: 99999, mayBorrow: true, reclaimable: true, minRuntime: 10m}
---
apiVersion: shikiri.dev/v1
kind: PriorityBand
metadata:
  name: interactive
spec: {minPriority: 100000, maxPriority: 899999, mayBorrow: true, reclaimable: true, minRuntime: 30m, preempts: [batch]}
---
apiVersion: shikiri.dev/v1
kind: PriorityBand
metadata:
  name: serving             # never on borrowed capacity: it would be taken back under customers
spec: {minPriority: 900000, maxPriority: 1000000, mayBorrow: false, reclaimable: false, preempts: [batch]}
