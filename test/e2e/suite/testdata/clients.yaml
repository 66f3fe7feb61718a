# The requests that common clients send about pods, with their RBAC rules, as read in their source.
# TestClientRequests sends each request about each pod below, once with a GPU and once without.

# Each pod has one container, `main`, and the default grace period. `spec` and `main` add fields.
# A pod runs on a node, unless `state` is Gated, Terminating, Unreachable or Succeeded.
pods:
  plain: {}
  grace-0: {spec: {terminationGracePeriodSeconds: 0}}
  grace-5: {spec: {terminationGracePeriodSeconds: 5}}
  grace-600: {spec: {terminationGracePeriodSeconds: 600}}
  # Older than the policy, whose maxGrace is 1 h.
  grace-86400: {spec: {terminationGracePeriodSeconds: 86400}}
  was-gated: {spec: {terminationGracePeriodSeconds: 600, schedulingGates: [{name: kueue.x-k8s.io/admission}]}}
  probe: {main: {livenessProbe: {exec: {command: ["true"]}}}}
  probe-grace-600: {main: {livenessProbe: {exec: {command: ["true"]}}}, spec: {terminationGracePeriodSeconds: 600}}
  init-container: {spec: {initContainers: [{name: init, image: init}]}}
  hook: {main: {lifecycle: {postStart: {exec: {command: ["true"]}}}}}
  sidecar: {spec: &sidecar {initContainers: [{name: proxy, image: proxy, restartPolicy: Always}]}}
  # Older than the policy.
  sidecar-grace-0: {spec: {<<: *sidecar, terminationGracePeriodSeconds: 0}}
  gated: {state: Gated, spec: {schedulingGates: [{name: shikiri.dev/quota}, {name: kueue.x-k8s.io/admission}]}}
  terminating: {state: Terminating, spec: {terminationGracePeriodSeconds: 600}}
  unreachable: {state: Unreachable, spec: *sidecar}
  succeeded: {state: Succeeded, spec: *sidecar}

# The GPU pods about which a request is rejected, each with a part of the message.
# docs/reference/admission.md tells the users of these clients what to do.
rejections:
  create: &create
    grace-86400: set terminationGracePeriodSeconds to at most 3600
    sidecar-grace-0: needs terminationGracePeriodSeconds of at least 1
  force: &force
    probe-grace-600: kubectl delete pod gpu-probe-grace-600 -n clients --now
    hook: kubectl delete pod gpu-hook -n clients --now
    sidecar: kubectl delete pod gpu-sidecar -n clients --now
    sidecar-grace-0: kubectl delete pod gpu-sidecar-grace-0 -n clients --now
    terminating: &wait kubectl wait pod gpu-terminating -n clients --for=delete

# A client has `clusterRules`, `rules` in the pods' namespace, or only the default roles of `user`. Rules that
# allow no write to a pod are left out.
#
# A request is a create, restore, evict, delete, deletecollection or patch. `body` is added to what the verb needs,
# and "$grace" in it is the pod's grace period. `pods` limits the request to these pods.
clients:
- name: Cluster Autoscaler
  source: kubernetes/autoscaler 1.36.1, core/scaledown/actuation/drain.go, and its chart's clusterrole.yaml
  clusterRules: [&evict {apiGroups: [""], resources: [pods/eviction], verbs: [create]}]
  requests:
  - what: drain
    verb: evict
    body: {apiVersion: policy/v1beta1, deleteOptions: {gracePeriodSeconds: $grace}}
  - what: drain, limited by --max-graceful-termination-sec
    verb: evict
    body: {apiVersion: policy/v1beta1, deleteOptions: {gracePeriodSeconds: 600}}

- name: Karpenter
  source: kubernetes-sigs/karpenter 226646810, pkg/controllers/node/termination/terminator/eviction.go, and kwok/charts
  clusterRules: [*evict, &delete {apiGroups: [""], resources: [pods], verbs: [delete]}]
  requests:
  - {what: drain, verb: evict}
  - {what: the node's terminationGracePeriod is as long as the pod's, verb: delete, body: {gracePeriodSeconds: $grace}}
  - {what: the node's terminationGracePeriod is over, verb: delete, body: {gracePeriodSeconds: 1}}

- name: descheduler
  source: kubernetes-sigs/descheduler 7d2b28bf2, pkg/descheduler/evictions/evictions.go, and kubernetes/base/rbac.yaml
  clusterRules: [*evict]
  requests:
  - what: evict
    verb: evict
    body: {metadata: {annotations: {requested-by: sigs.k8s.io/descheduler}}, deleteOptions: {}}
  - {what: evict with gracePeriodSeconds, verb: evict, body: {deleteOptions: {gracePeriodSeconds: 10}}}

- name: Velero
  source: vmware-tanzu/velero d30d389b5, pkg/restore/restore.go, pkg/restore/actions/pod_action.go and pkg/install
  clusterRules: [&everything {apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]
  requests:
  - what: restore, which keeps annotations and clears nodeName
    verb: restore
    body: {metadata: {labels: {velero.io/restore-name: monday}}}
    rejected: *create

- name: Argo CD's controller
  source: argoproj/argo-cd 37ee0097cf, gitops-engine/pkg/sync/sync_context.go, and manifests/cluster-rbac
  clusterRules: [*everything]
  requests:
  - {what: sync a new pod, verb: create, rejected: *create}
  - {what: sync an existing pod, verb: patch, body: {metadata: {annotations: {argocd.argoproj.io/tracking-id: app}}}}
  - {what: prune, verb: delete, body: {propagationPolicy: Foreground}}

- name: Argo CD's server
  source: argoproj/argo-cd 37ee0097cf, server/application/application.go, and manifests/cluster-rbac
  clusterRules: [{apiGroups: ["*"], resources: ["*"], verbs: [delete, patch]}]
  requests:
  - {what: force delete, verb: delete, body: {propagationPolicy: Background, gracePeriodSeconds: 0}}

- name: KubeSpawner
  source: jupyterhub/kubespawner 4161d54, spawner.py, and zero-to-jupyterhub-k8s 48ea50e3, templates/hub/rbac.yaml
  rules: [{apiGroups: [""], resources: [pods], verbs: [create, delete]}]
  requests:
  - {what: start, verb: create, rejected: *create}
  - {what: stop, verb: delete, body: {gracePeriodSeconds: 1}, rejected: {terminating: *wait}}
  - {what: clean up an ended or leftover server, verb: delete, body: {gracePeriodSeconds: 0}, rejected: *force}

- name: SkyPilot
  source: skypilot-org/skypilot 00298ba4f, sky/provision/kubernetes/instance.py, and 002240610, kubernetes-ray.yml.j2
  rules: [*everything]
  requests:
  - {what: launch, verb: create, rejected: *create}
  - {what: label the head pod, verb: patch, body: {metadata: {labels: {ray-node-type: head}}}}
  - {what: down, verb: delete, body: {gracePeriodSeconds: 0}, rejected: *force}

# Validation sees only the result of mutation, so a mutation is replayed as part of the request that it changes.
- name: a mutating policy on shikirid's requests
  source: kubernetes/apiserver 0.36.3, pkg/endpoints/handlers/patch.go
  user: system:serviceaccount:shikiri-system:shikirid
  requests:
  - what: label a pod as its gate is removed
    verb: patch
    pods: [gated]
    body:
      metadata: &mutation {labels: {example.com/team: red}, annotations: {example.com/mutated: "true"}}
      spec: {schedulingGates: [{name: shikiri.dev/quota, $patch: delete}]}
  - what: label a pod as it is marked for ungating
    verb: patch
    subresource: status
    pods: [gated]
    body: {metadata: *mutation, status: {conditions: [{type: shikiri.dev/Nudged, status: "True"}]}}

- name: a mutating policy on the Job controller's requests
  source: kubernetes/apiserver 0.36.3, pkg/endpoints/handlers/create.go
  user: system:serviceaccount:kube-system:job-controller
  requests:
  - what: inject a sidecar
    verb: create
    body: {metadata: *mutation, spec: *sidecar}
    rejected: {<<: *create, grace-0: needs terminationGracePeriodSeconds of at least 1}

- name: the Job controller
  source: kubernetes 1.36.3, pkg/controller/controller_utils.go and pkg/controller/job
  user: system:serviceaccount:kube-system:job-controller
  requests:
  - what: create
    verb: create
    body: {metadata: {finalizers: [batch.kubernetes.io/job-tracking]}}
    rejected: *create
  - what: remove the finalizer
    verb: patch
    body: {metadata: {$deleteFromPrimitiveList/finalizers: [batch.kubernetes.io/job-tracking]}}
  - {what: delete, verb: delete}

- name: the ReplicaSet controller
  source: kubernetes 1.36.3, pkg/controller/controller_utils.go
  user: system:serviceaccount:kube-system:replicaset-controller
  requests:
  - {what: scale up, verb: create, rejected: *create}
  - {what: scale down, verb: delete}

- name: the StatefulSet controller
  source: kubernetes 1.36.3, pkg/controller/statefulset/stateful_pod_control.go
  user: system:serviceaccount:kube-system:statefulset-controller
  requests:
  - {what: scale down, verb: delete}

- name: the taint eviction controller
  source: kubernetes 1.36.3, pkg/controller/tainteviction/taint_eviction.go
  user: system:serviceaccount:kube-system:node-controller
  requests:
  - what: mark
    verb: patch
    subresource: status
    body: {status: {conditions: [{type: DisruptionTarget, status: "True", reason: DeletionByTaintManager}]}}
  - {what: delete, verb: delete}

- name: the pod garbage collector
  source: kubernetes 1.36.3, pkg/controller/podgc/gc_controller.go
  user: system:serviceaccount:kube-system:pod-garbage-collector
  requests:
  - {what: delete, verb: delete, body: {gracePeriodSeconds: 0}}

- name: the garbage collector
  source: kubernetes 1.36.3, pkg/controller/garbagecollector/operations.go
  user: system:serviceaccount:kube-system:generic-garbage-collector
  requests:
  - {what: delete, verb: delete, body: {propagationPolicy: Background}}

- name: the namespace controller
  source: kubernetes 1.36.3, pkg/controller/namespace/deletion/namespaced_resources_deleter.go
  user: system:serviceaccount:kube-system:namespace-controller
  requests:
  - {what: empty the namespace, verb: deletecollection, body: {propagationPolicy: Background}}

- name: kube-scheduler
  source: kubernetes 1.36.3, pkg/scheduler/util/utils.go
  user: system:kube-scheduler
  requests:
  - {what: preempt, verb: delete}

- name: kubelet
  source: kubernetes 1.36.3, pkg/kubelet/status/status_manager.go, and the Node authorizer's rules
  clusterRules: [*delete]
  requests:
  - {what: remove a stopped pod, verb: delete, body: {gracePeriodSeconds: 0}}

- name: an administrator's kubectl
  source: kubernetes/kubectl 0.36.3, pkg/drain/drain.go
  clusterRules: [*everything]
  requests:
  - {what: drain, verb: evict, body: {deleteOptions: {}}}
  - {what: drain --grace-period=0, verb: evict, body: {deleteOptions: {gracePeriodSeconds: 0}}}

- name: a tenant's kubectl
  source: kubernetes/kubectl 0.36.3, pkg/cmd/delete/delete.go and pkg/cmd/debug
  rules: [*everything]
  requests:
  - what: delete
    verb: delete
    body: {propagationPolicy: Background}
    rejected: {sidecar-grace-0: kubectl delete pod gpu-sidecar-grace-0 -n clients --now}
  - {what: delete --now, verb: delete, body: {gracePeriodSeconds: 1}, rejected: {terminating: *wait}}
  - {what: delete --force, verb: delete, body: {gracePeriodSeconds: 0}, rejected: *force}
  - what: debug
    verb: patch
    subresource: ephemeralcontainers
    body: {spec: {ephemeralContainers: [{name: debugger, image: shell}]}}
    rejected: {grace-0: &exec kubectl exec, sidecar-grace-0: *exec}
