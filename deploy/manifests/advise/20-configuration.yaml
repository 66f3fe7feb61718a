# Generated from deploy/chart by deploy/generate-manifests.sh.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shikirid
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
data:
  config.yaml: |
    apiVersion: shikiri.dev/v1
    kind: DaemonConfiguration
    adminListen: 127.0.0.1:8444
    apply:
    - /etc/shikiri/config/tenants.yaml
    auth:
    - none
    dcgmInterval: 30s
    dcgmPods:
    - gpu-operator/app in (nvidia-dcgm-exporter,nvidia-dcgm-exporter-dra)
    - nvidia-gpu-operator/app in (nvidia-dcgm-exporter,nvidia-dcgm-exporter-dra)
    ledger: /var/lib/shikiri/ledger.db
    listen: 127.0.0.1:8443
    mode: advise
    policy: /etc/shikiri/config/policy.yaml
    reclaim: report
    repartition: report
  policy.yaml: |
    # Omitted fields have their defaults: docs/reference/policy.md.
    apiVersion: shikiri.dev/v1
    kind: Policy
    metadata: {name: default}
    spec:
      dra:
        classes:
        - gpu.nvidia.com
        - mig.nvidia.com
        - vfio.gpu.nvidia.com
      isolation:
        infrastructureNamespaces:
        - gpu-operator
        - nvidia-gpu-operator
        - gpu-operator-resources
        - kube-system
        - nvidia-dra-driver-gpu
        - dra-driver-nvidia-gpu
        - nvidia-device-plugin
      limits:
        maxGrace: 1h
      resources:
        cards: []
      units:
        pricesPerHour: {}
  tenants.yaml: |
    # GPU pods in namespaces without a tenant stay Pending.
    ---
    apiVersion: shikiri.dev/v1
    kind: Tenant
    metadata: {name: "research"}
    spec:
      namespaces:
      - research-train
      - research-notebooks
      quota:
        gpuEquivalents:
          ceiling: "12"
        nvidia.com/gpu/H100:
          ceiling: unlimited
          guaranteed: "8"
          lendable: "4"
    ---
    apiVersion: shikiri.dev/v1
    kind: Tenant
    metadata: {name: "serving"}
    spec:
      namespaceSelector:
        matchLabels:
          shikiri.dev/team: serving
      quota:
        gpuEquivalents:
          ceiling: "6"
        nvidia.com/gpu/H100:
          ceiling: unlimited
          guaranteed: "4"
