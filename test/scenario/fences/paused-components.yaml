title: A component of the operator that is paused closes the node, one that is switched off doesn't
documents: strangers
nodes:
  - {is: a100, name: plugin-for-mig, labels: {nvidia.com/gpu.deploy.device-plugin: paused-for-mig-change}}
  - {is: a100, name: dcgm-for-mig, labels: {nvidia.com/gpu.deploy.dcgm-exporter: paused-for-mig-change}}
  - {is: a100, name: plugin-for-driver, labels: {nvidia.com/gpu.deploy.device-plugin: paused-for-driver-upgrade}}
  - {is: a100, name: validator-for-driver, labels: {nvidia.com/gpu.deploy.operator-validator: paused-for-driver-upgrade}}
  - {is: a100, name: off, labels: {nvidia.com/gpu.deploy.dcgm: false}}
  - {is: a100, name: only-nvsm, labels: {nvidia.com/mig.config.state: success, nvidia.com/gpu.deploy.nvsm: paused-for-mig-change}}
steps:
  - filter: {in: alpha, takes: {gpu: 1}}
    expect:
      plugin-for-mig: MigReconfiguring
      dcgm-for-mig: MigReconfiguring
      plugin-for-driver: DriverUpgrading
      validator-for-driver: DriverUpgrading
      off: fits
      only-nvsm: fits
