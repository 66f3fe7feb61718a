# Generated from deploy/chart by deploy/generate-manifests.sh.
---
# A container's own value overrides the device plugin's, so the rule covers containers with GPUs too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: shikiri-visible-devices, labels: {app.kubernetes.io/part-of: shikiri}}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/ephemeralcontainers]}
  matchConditions:
  # Kubelets can create only mirror pods, whose containers already run.
  - name: not-a-kubelet
    expression: "!('system:nodes' in request.userInfo.?groups.orValue([]))"
  # NVIDIA's DaemonSets and the GPU Operator's validator need the variable, in whichever namespace they run.
  - name: not-a-node-agent
    expression: "!object.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind in ['DaemonSet', 'ClusterPolicy'])"
  variables:
  - name: existing
    expression: >-
      oldObject == null ? [] : (dyn(oldObject.spec).containers + dyn(oldObject.spec).?initContainers.orValue([]) +
      dyn(oldObject.spec).?ephemeralContainers.orValue([])).map(c, c.name)
  - name: offenders
    expression: >-
      (dyn(object.spec).containers + dyn(object.spec).?initContainers.orValue([]) +
      dyn(object.spec).?ephemeralContainers.orValue([])).filter(c, !(c.name in variables.existing) &&
      c.?env.orValue([]).exists(e, e.name == 'NVIDIA_VISIBLE_DEVICES' &&
      (has(e.valueFrom) || !(e.?value.orValue('') in ['', 'void', 'none']))))
  validations:
  - expression: "size(variables.offenders) == 0"
    messageExpression: >-
      'container ' + variables.offenders[0].name + ' may set NVIDIA_VISIBLE_DEVICES only to void or none: ' +
      'remove the variable, and request GPUs as resources'
---
# NVIDIA's NRI plugin reads the keys nvidia.cdi.k8s.io, nvidia.cdi.k8s.io/pod and nvidia.cdi.k8s.io/container.NAME.
# It grants management devices only in the GPU Operator's namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: shikiri-cdi-annotations, labels: {app.kubernetes.io/part-of: shikiri}}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}
  matchConditions:
  # Kubelets can create only mirror pods, whose containers already run.
  - name: not-a-kubelet
    expression: "!('system:nodes' in request.userInfo.?groups.orValue([]))"
  validations:
  - expression: >-
      object.metadata.?annotations.orValue({}).all(key, !key.startsWith('nvidia.cdi.k8s.io') ||
      object.metadata.annotations[key] == 'management.nvidia.com/gpu=all' ||
      (oldObject != null && oldObject.metadata.?annotations[?key] == object.metadata.?annotations[?key]))
    message: "annotations of nvidia.cdi.k8s.io are not allowed: remove them, and request GPUs as resources"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: shikiri-visible-devices, labels: {app.kubernetes.io/part-of: shikiri}}
spec:
  policyName: shikiri-visible-devices
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["gpu-operator","nvidia-gpu-operator","gpu-operator-resources","kube-system","nvidia-dra-driver-gpu","dra-driver-nvidia-gpu","nvidia-device-plugin"]}
      - {key: shikiri.dev/guarded, operator: NotIn, values: ["false"]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: shikiri-cdi-annotations, labels: {app.kubernetes.io/part-of: shikiri}}
spec:
  policyName: shikiri-cdi-annotations
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["gpu-operator","nvidia-gpu-operator","gpu-operator-resources","kube-system","nvidia-dra-driver-gpu","dra-driver-nvidia-gpu","nvidia-device-plugin"]}
      - {key: shikiri.dev/guarded, operator: NotIn, values: ["false"]}
