apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
volumePluginDir: /var/lib/flex
clusterDNS: [10.77.0.1]
clusterDomain: cluster.local
authentication: {x509: {clientCAFile: /mnt/state/pki/ca.crt}}

# The cgroups are read-only.
featureGates: {KubeletInUserNamespace: true}
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false

# Only a test causes pressure, by filling /var/lib/kubelet. Evicted pods keep their grace period.
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 0%}
evictionSoft: {nodefs.available: 32Mi}
evictionSoftGracePeriod: {nodefs.available: 1s}
evictionMaxPodGracePeriod: 3600
evictionPressureTransitionPeriod: 1s
