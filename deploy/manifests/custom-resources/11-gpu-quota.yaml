# Generated from deploy/chart by deploy/generate-manifests.sh.
---
# A GPUQuota is output. So it is not in the category shikiri, and Helm deletes this CRD with its objects.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gpuquotas.shikiri.dev
  labels:
    app.kubernetes.io/part-of: shikiri
spec:
  group: shikiri.dev
  scope: Namespaced
  names: {kind: GPUQuota, plural: gpuquotas, singular: gpuquota}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Tenant, type: string, jsonPath: .status.tenant}
    - {name: Guaranteed, type: string, jsonPath: .status.guaranteed}
    - {name: Ceiling, type: string, jsonPath: .status.ceiling}
    - {name: Used, type: string, jsonPath: .status.used}
    - {name: Borrowed, type: string, jsonPath: .status.borrowed}
    - {name: Available, type: string, jsonPath: .status.available}
    - {name: Pending, type: integer, jsonPath: .status.pendingPods}
    - {name: Namespace-Ceiling, type: string, jsonPath: .status.subtenant.ceiling, priority: 1}
    - {name: Namespace-Used, type: string, jsonPath: .status.subtenant.used, priority: 1}
    - {name: Quota(used/guaranteed/ceiling), type: string, jsonPath: .status.quota}
    - {name: Can-Start, type: string, jsonPath: .status.canStart}
    schema:
      openAPIV3Schema:
        description: >-
          The GPU quota of this namespace's tenant, the GPUs that it could start now, its Pending
          workloads and its recent evictions. shikirid writes it, and undoes any change.
        type: object
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata:
            type: object
            properties:
              name: {type: string, enum: [shikiri]}
          status:
            description: Amounts are in GPU-equivalents and of the whole tenant, unless stated otherwise.
            type: object
            x-kubernetes-map-type: atomic
            properties:
              tenant: {type: string}
              quota: {type: string, description: "Used/guaranteed/ceiling in each unit, for people to read."}
              canStart: {type: string, description: "The counts of availableByModel, for people to read."}
              summary:
                description: A line for each limit, GPU model, borrowing workload and Pending workload, for people to read.
                type: array
                items: {type: string}
              suspended: {type: boolean, description: "The tenant's new pods get no GPUs."}
              guaranteed: {type: string, description: "The protected amount, with active grants. Absent if there is none."}
              ceiling: {type: string, description: "The most that may be used, with active grants. Absent if this unit is not limited."}
              used: {type: string, description: "What running pods use."}
              borrowed: {type: string, description: "The part of used that is borrowed, and can be reclaimed."}
              otherLimits:
                description: Limits in other units than GPU-equivalents, or for one GPU model or node pool.
                type: array
                items:
                  type: object
                  properties:
                    unit: {type: string}
                    guaranteed: {type: string, description: "The protected amount, with active grants. Absent if there is none."}
                    ceiling: {type: string, description: "The most that may be used, with active grants. Absent if this unit is not limited."}
                    used: {type: string, description: "What running pods use."}
                    borrowed: {type: string, description: "The part of used that is borrowed, and can be reclaimed."}
              budgets:
                description: Limits on consumption. No new pod starts once one is spent.
                type: array
                items:
                  type: object
                  properties:
                    unit: {type: string, description: "gpuHours or cost."}
                    limit: {type: string}
                    usedPercent: {type: integer}
                    resetsAt: {type: string, format: date-time}
              subtenant:
                description: This namespace's own limits and usage, if the tenant has a subtenant for each namespace.
                type: object
                properties:
                  guaranteed: {type: string, description: "The protected amount, with active grants. Absent if there is none."}
                  ceiling: {type: string, description: "The most that may be used, with active grants. Absent if this unit is not limited."}
                  used: {type: string, description: "What running pods use."}
                  borrowed: {type: string, description: "The part of used that is borrowed, and can be reclaimed."}
                  otherLimits:
                    description: Limits in other units than GPU-equivalents, or for one GPU model or node pool.
                    type: array
                    items:
                      type: object
                      properties:
                        unit: {type: string}
                        guaranteed: {type: string, description: "The protected amount, with active grants. Absent if there is none."}
                        ceiling: {type: string, description: "The most that may be used, with active grants. Absent if this unit is not limited."}
                        used: {type: string, description: "What running pods use."}
                        borrowed: {type: string, description: "The part of used that is borrowed, and can be reclaimed."}
                  budgets:
                    description: Limits on consumption. No new pod starts once one is spent.
                    type: array
                    items:
                      type: object
                      properties:
                        unit: {type: string, description: "gpuHours or cost."}
                        limit: {type: string}
                        usedPercent: {type: integer}
                        resetsAt: {type: string, format: date-time}
              available:
                description: What this namespace could start now on all GPU models together, without evicting a pod.
                type: string
              availableByModel:
                description: What this namespace could start now of each GPU model, if it starts nothing else.
                type: array
                items:
                  type: object
                  properties:
                    model: {type: string}
                    nodeLabel: {type: string, description: "KEY=VALUE for a nodeSelector. Absent unless all these nodes have the same."}
                    profile: {type: string, description: "The MIG profile, if the resource's name does not state it."}
                    resource: {type: string, description: "The resource to request."}
                    type: {type: string, description: "whole GPU, MIG slice, shared GPU or shared MIG slice."}
                    count: {type: integer, description: "Devices in all, up to 1000."}
                    perPod: {type: integer, description: "The most that one pod could get."}
              borrowingWorkloads:
                description: This namespace's running workloads that borrow now, up to 100, by name.
                type: array
                items:
                  type: object
                  properties:
                    workload: {type: string}
                    pods: {type: integer, description: "Its pods that borrow."}
                    borrowed: {type: string, description: "What those pods use."}
              pendingPods: {type: integer, description: "This namespace's pods that wait for GPUs."}
              pendingWorkloads:
                description: This namespace's first 20 Pending workloads, in the order of the queue.
                type: array
                items:
                  type: object
                  properties:
                    workload: {type: string}
                    pods: {type: integer, description: "Its Pending pods. The position, reason and message are those of the first."}
                    since: {type: string, format: date-time}
                    position: {type: integer, description: "In the cluster's queue, from 1. Absent for a gated pod."}
                    jobsAhead: {type: integer, description: "Workloads that are ahead in the queue and want the same GPUs."}
                    reason: {type: string}
                    message: {type: string}
              evictions:
                description: This namespace's last 20 evicted pods of the past 7 days, newest first.
                type: array
                items:
                  type: object
                  properties:
                    workload: {type: string}
                    pod: {type: string}
                    time: {type: string, format: date-time}
                    reason: {type: string}
                    message: {type: string}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikiri-gpu-quota-view
  labels:
    app.kubernetes.io/part-of: shikiri
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.kubeflow.org/aggregate-to-kubeflow-view: "true"
rules:
- apiGroups: [shikiri.dev]
  resources: [gpuquotas]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shikirid-gpu-quotas
  labels:
    app.kubernetes.io/part-of: shikiri
rules:
- apiGroups: [shikiri.dev]
  resources: [gpuquotas]
  verbs: [list, watch]
- apiGroups: [shikiri.dev]
  resources: [gpuquotas]
  resourceNames: [shikiri]
  verbs: [create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shikirid-gpu-quotas
  labels:
    app.kubernetes.io/part-of: shikiri
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shikirid-gpu-quotas
subjects:
- kind: ServiceAccount
  name: shikirid
  namespace: shikiri-system
