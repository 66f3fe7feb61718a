# Values for the prometheus-adapter chart: serves the pod metric gpu_utilization, in percent.
# Copy the rule into your own rules.custom. As a second values file, this would replace that list.
rules:
  custom:
  - seriesQuery: 'shikiri_pod_gpu_utilization_ratio{namespace!="",pod!=""}'
    resources:
      overrides:
        namespace: {resource: namespace}
        pod: {resource: pod}
    name: {as: gpu_utilization}
    metricsQuery: '100 * avg by (<<.GroupBy>>) (avg_over_time(<<.Series>>{<<.LabelMatchers>>}[2m]))'
