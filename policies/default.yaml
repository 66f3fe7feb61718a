# The decision policy that shikirid has built in; give it with --policy to change a value.
apiVersion: shikiri.dev/v1
kind: Policy
metadata: {name: default}
spec:
  isolation:
    # The least wall between trust domains: mig (hardware partitions of one card), card, node.
    acrossDomains: mig
    # nvidia.com/gpu that is time-sliced without saying so: deny it, or allow it as a shared GPU.
    sharedDisguised: deny
    # A virtual GPU has neighbours in other virtual machines: take it as shared, or as a card.
    vgpu: shared
    # Pods from here are nobody's: they pass the trust rule and count against no tenant.
    infrastructureNamespaces: [gpu-operator, nvidia-gpu-operator, gpu-operator-resources, kube-system,
                               nvidia-dra-driver-gpu, dra-driver-nvidia-gpu, nvidia-device-plugin]
    # A namespace of no tenant: deny its GPU pods, or allow them (tenant "default", unlimited; each
    # such namespace is a trust domain of its own).
    unmappedNamespace: deny
  resources:
    # Whole cards that go by another name, as for virtual machines; '*' at the end matches the rest.
    # nvidia.com/gpu, gpu.shared and mig-... need no mention; other names are no business of ours.
    cards: []                     # e.g. [nvidia.com/pgpu, nvidia.com/GA102*]
  dra:
    # Where DRA gives out the GPUs: whose devices these are, and which DeviceClasses ask for them. Classes
    # that stand for a GPU's resource name (extendedResourceName: nvidia.com/gpu) need no mention.
    drivers: [gpu.nvidia.com]
    classes: [gpu.nvidia.com, mig.nvidia.com, vfio.gpu.nvidia.com]
  sharing:
    # Most shares of a GPU in one container; 0 is no limit beyond the device plugin's.
    maxSharesPerContainer: {timeSlicing: 0, mps: 1}
    # Empty shared pools that a domain may open beyond what its running shares need.
    spareSoftPools: 2
  units:
    # What a MIG slice is of a GPU: the larger of its compute and memory part, or one of the two.
    migCharge: dominant           # dominant | compute | memory
    # Product (without -SHARED, -MIG-...) to the number of GPU-equivalents a card of it counts.
    modelFactors: {}
    pricesPerHour:
      NVIDIA-A100-SXM4-80GB: "3.5"
      NVIDIA-H100-80GB-HBM3: "4.5"
      NVIDIA-H200: "6.0"
      NVIDIA-L40S: "1.5"
      NVIDIA-GeForce-RTX-4090: "0.8"
  packing:
    objective: pack               # pack | spread
    preferences: honor            # honor | ignore a pod's soft scheduling preferences
    narrow: false                 # true: filter may return only the best node
    export: rank                  # rank | linear
    # Priority band to the share of the cards kept for it and the bands above, e.g. serving: "0.02".
    reserve: {}
  # An unlent guarantee is safe from all pods, or only from tenants with a guarantee in the same unit.
  quota: {protect: all}           # all | sameUnit
  preemption:
    # For schedulers after 1.37, which offer preempt the nodes that only an extender refused.
    askedForOurRefusals: false
    # May another domain's shared pool be emptied for a pod that wants to enter it?
    acrossDomains: false
  # With --reclaim evict: after so many evictions in a minute the next pod has to wait; 0 is none.
  # Set ignoreVolumes only if every GPU node can mount the volumes that shikirid cannot evaluate.
  # after is how long a Pending pod first waits for pods to end by themselves.
  # With fairShare, a borrower may also evict the pods of tenants that borrow more for their weight.
  # With surplus, a lender may also evict a guaranteed pod of a tenant that borrows as much elsewhere.
  reclaim: {perMinute: 6, ignoreVolumes: false, after: 0s, fairShare: false, surplus: false}
  topology:
    # Node labels from the widest to the narrowest. A pod group prefers the narrowest that has room.
    levels: [
      topology.kubernetes.io/zone,
      fabric.topograph.run/tier-3,
      topology.k8s.aws/network-node-layer-1,
      fabric.topograph.run/tier-2,
      network.topology.nvidia.com/core,
      topology.k8s.aws/network-node-layer-2,
      cloud.google.com/gce-topology-block,
      fabric.topograph.run/tier-1,
      network.topology.nvidia.com/spine,
      topology.k8s.aws/network-node-layer-3,
      cloud.google.com/gce-topology-subblock,
      network.topology.nvidia.com/leaf,
      topology.k8s.aws/network-node-layer-4,
      fabric.topograph.run/tier-0,
      network.topology.nvidia.com/accelerator,
      accelerator.topograph.run/domain,
      accelerator.topograph.run/sub-domain,
      nvidia.com/gpu.clique]
  queue:
    mode: enforce                 # enforce | off
    halfLife: 24h                 # of a tenant's recent borrowing; 0s counts only the present
    reserveAfter: 6h              # wait before a pod beyond its guarantee may reserve nodes
    backfill: 1h5m                # pods that end within this time may use reserved GPUs; 0s: none
    maxReserved: "0.25"           # of the GPUs, but always one pod or group
    gateDepth: 0                  # with the quota gate: like pods that may wait ungated; 0: all
    groupTimeout: 5m              # a partly bound pod group then counts as stalled
    inferGroups: [LeaderWorkerSet, PodGroup, KubeflowJob, JobSet, IndexedJob]  # start whole without a declaration
  # Does who raises a tenant's limit have to say why?
  admin: {reasonForRaises: false}
  # How long each allocation's own rows are kept, at least 744h; daily totals stay.
  ledger: {keep: 9600h}
  # How long a pod that passed filter counts before it is bound; the second for pods with volumes.
  holds: {ttl: 30s, ttlWithVolumes: 630s}
  # maxGrace is the longest terminationGracePeriodSeconds of a GPU pod: for so long a force-deleted one
  # keeps its place.
  limits: {staleness: 90s, bindTimeout: 4s, maxGrace: 1h}
  # A pod is idle once the activity of all its GPUs has stayed below this for that long.
  idle: {below: "0.01", after: 30m}
  health:
    action: report                # off | report | cordon
    xids: [48, 62, 64, 74, 79, 95, 140, 143]
    maxCelsius: 90
    hotFor: 10m
    maxCordoned: "0.2"            # of the GPU nodes, at least one
