title: A node that could hold the pod, but is closed for now, outranks a node that is too small
documents: [{kind: Tenant, name: alpha, namespaces: [alpha]}]
nodes:
  - {is: a100, name: large, labels: {nvidia.com/gpu-driver-upgrade-state: drain-required}}
  - {is: t4, name: small}
steps:
  - {dryRun: {in: alpha, takes: {gpu: 4}}, expect: {verdict: NoFit, code: DriverUpgrading}}
  - {dryRun: {in: alpha, takes: {gpu: 5}}, expect: {verdict: NoFit, code: NodeTooSmall}}
  - emulate: {node: {is: a100, name: large, labels: {nvidia.com/mig.config.state: pending}}}
  - {dryRun: {in: alpha, takes: {gpu: 4}}, expect: {verdict: NoFit, code: MigReconfiguring}}
