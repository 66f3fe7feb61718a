# The example cluster's tenants with guarantees in gpuEquivalents. The guide advises against these, but they must work.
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
    gpuEquivalents: {guaranteed: "14", ceiling: "20", lendable: "4"}
    memoryGiB: {ceiling: "1600"}
    costPerHour: {ceiling: "80"}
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
    gpuEquivalents: {guaranteed: "10", ceiling: "16", lendable: "2"}
    memoryGiB: {ceiling: "1600"}
    costPerHour: {ceiling: "70"}
---
apiVersion: shikiri.dev/v1
kind: Tenant
metadata:
  name: hosting
spec:
  displayName: Hosting (customers' own models)
  trustDomain: customers
  namespaceSelector:
    matchLabels:
      tidewater.example/customer: "true"
  podIsolation: card        # customers may ask for whole cards of their own
  quota:
    gpuEquivalents: {guaranteed: "6", ceiling: "8"}
    costPerHour: {ceiling: "60"}
    nvidia.com/mig-3g.40gb: {ceiling: "8"}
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
