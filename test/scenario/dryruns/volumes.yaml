title: Filter leaves volumes to the scheduler, but a dry run applies them
documents: strangers
nodes:
  - {is: t4, name: n1, labels: {topology.kubernetes.io/zone: a}}
  - {is: t4, name: n2, labels: {topology.kubernetes.io/zone: b}}
objects:
  - {apiVersion: v1, kind: PersistentVolume, metadata: {name: pv, labels: {topology.kubernetes.io/zone: b}}}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: alpha}, spec: {volumeName: pv}, status: {phase: Bound}}
pods:
  - {name: p1, in: alpha, takes: {gpu: 1}, spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}}
  - {name: p2, in: beta, takes: {gpu: 1}, spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}}
steps:
  - {dryRun: p1, expect: {verdict: Fits, node: n2}}
  - {dryRun: p2, expect: {verdict: NoFit, code: VolumeNotReady}}
  - {filter: p1, expect: fits}
  - {filter: p2, expect: fits}
