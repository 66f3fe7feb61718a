{{- if eq .Values.topology "second" }}
# The output of `shikirictl scheduler-config`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: shikiri-scheduler
  namespace: shikiri-system
  labels:
    app.kubernetes.io/part-of: shikiri
data:
  config.yaml: |
    # For kube-scheduler --config; printed by `shikirictl scheduler-config`.
    apiVersion: kubescheduler.config.k8s.io/v1
    kind: KubeSchedulerConfiguration
    leaderElection:
      leaderElect: true
      resourceName: "shikiri-scheduler"
      resourceNamespace: "shikiri-system"
    # A freed GPU waits while the scheduler updates the status of other Pending pods.
    clientConnection:
      qps: 1000
      burst: 1000
    # Consider every node: a sample may miss the only one that fits.
    percentageOfNodesToScore: 100
    profiles:
    - schedulerName: "shikiri-scheduler"
      plugins:
        # From 1.38 on, this would preempt for a pod's resize without calling the extender.
        multiPoint:
          disabled:
          - name: DeferredPodScheduling
        {{- if .Values.bypass }}
        # Without the extender's veto, preemption would evict guaranteed pods. With no postFilter
        # plugin at all, kube-scheduler 1.35 or later also clears the nomination of a pod that does not fit.
        postFilter:
          disabled:
          - name: "*"
        {{- end }}
        score:
          disabled:
          - name: NodeResourcesBalancedAllocation
      pluginConfig:
      - name: NodeResourcesFit
        args:
          scoringStrategy:
            type: MostAllocated
            resources:
            - name: cpu
              weight: 1
            - name: memory
              weight: 1
            - name: nvidia.com/gpu
              weight: 5
      - name: PodTopologySpread
        args:
          defaultingType: List
          defaultConstraints: []
      {{- if not .Values.bypass }}
      - name: DefaultPreemption
        args:
          # Search every node for victims, not only a sample.
          minCandidateNodesPercentage: 100
    extenders:
    - urlPrefix: "https://shikiri.shikiri-system.svc:8443/scheduler/v1"
      filterVerb: filter
      prioritizeVerb: prioritize
      preemptVerb: preempt
      bindVerb: bind
      # One extender point outweighs the sum of the scheduler's own scores.
      weight: 150
      # An ignorable extender would let pods bypass quota and isolation.
      ignorable: false
      nodeCacheCapable: true
      httpTimeout: 10s
      enableHTTPS: true
      tlsConfig:
        caFile: "/etc/shikiri/tls/ca.crt"
        certFile: "/etc/shikiri/tls/tls.crt"
        keyFile: "/etc/shikiri/tls/tls.key"
      # An empty list sends every pod, so new MIG profiles are covered.
      managedResources: []
      {{- end }}
{{- end }}
