{{- define "shikiri.newContainersMatch" }}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/ephemeralcontainers]}
  {{- include "shikiri.exceptKubelets" . }}
{{- end }}
{{- define "shikiri.exceptKubelets" }}
  matchConditions:
  # Kubelets can create only mirror pods, whose containers already run.
  - name: not-a-kubelet
    expression: "!('system:nodes' in request.userInfo.?groups.orValue([]))"
{{- end }}
{{- /* Defines the CEL variable existing: the names of the containers that can no longer change. */}}
{{- define "shikiri.existingContainers" }}
  - name: existing
    expression: >-
      oldObject == null ? [] : (dyn(oldObject.spec).containers + dyn(oldObject.spec).?initContainers.orValue([]) +
      dyn(oldObject.spec).?ephemeralContainers.orValue([])).map(c, c.name)
{{- end }}
{{- if .Values.admission.hideUnrequestedGPUs }}
{{- if eq .Values.topology "advise" }}{{ fail "admission.hideUnrequestedGPUs needs topology second or default" }}{{ end }}
{{- $metadata := "metadata: {name: shikiri-visible-devices, labels: {app.kubernetes.io/part-of: shikiri}}" }}
# A container's own value overrides the device plugin's, so the rule covers containers with GPUs too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
{{ $metadata }}
spec:
  failurePolicy: Fail
  {{- include "shikiri.newContainersMatch" . }}
  variables:
  {{- include "shikiri.existingContainers" . }}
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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
{{ $metadata }}
spec:
  policyName: shikiri-visible-devices
  validationActions: {{ eq .Values.admission.action "Deny" | ternary "[Deny]" "[Warn, Audit]" }}
  matchResources:
    {{- include "shikiri.guardedNamespaces" . }}
---
# NVIDIA's NRI plugin reads the keys nvidia.cdi.k8s.io, nvidia.cdi.k8s.io/pod and nvidia.cdi.k8s.io/container.NAME.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: shikiri-cdi-annotations, labels: {app.kubernetes.io/part-of: shikiri}}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}
  {{- include "shikiri.exceptKubelets" . }}
  validations:
  - expression: >-
      object.metadata.?annotations.orValue({}).all(key, !key.startsWith('nvidia.cdi.k8s.io') ||
      (oldObject != null && oldObject.metadata.?annotations[?key] == object.metadata.?annotations[?key]))
    message: "annotations of nvidia.cdi.k8s.io are not allowed: remove them, and request GPUs as resources"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: shikiri-cdi-annotations, labels: {app.kubernetes.io/part-of: shikiri}}
spec:
  policyName: shikiri-cdi-annotations
  validationActions: {{ eq .Values.admission.action "Deny" | ternary "[Deny]" "[Warn, Audit]" }}
  matchResources:
    {{- include "shikiri.guardedNamespaces" . }}
{{- with $version := include "shikiri.mutatingApi" . }}
---
# Overrides the image's value, except where the device plugin does. A container with a claim gets
# void too: its devices come through CDI, and the claim may not be for a GPU.
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicy
{{ $metadata }}
spec:
  failurePolicy: Fail
  # A webhook may add a container later.
  reinvocationPolicy: IfNeeded
  {{- include "shikiri.newContainersMatch" $ }}
  variables:
  {{- include "shikiri.existingContainers" $ }}
  - name: cards
    expression: {{ include "shikiri.celList" $.Values.policy.resources.cards }}
  - name: pluginResources # as a regular expression
    expression: >-
      '^(' + (['nvidia.com/gpu', 'nvidia.com/gpu.shared', 'nvidia.com/mig-*'] + variables.cards)
      .map(name, name.replace('.', '[.]').replace('*', '.*')).join('|') + ')$'
  mutations:
  {{- range list "containers" "initContainers" "ephemeralContainers" }}
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        dyn(object.spec).?{{ . }}.orValue([]).transformList(i, c,
        !(c.name in variables.existing) && !c.?env.orValue([]).exists(e, e.name == 'NVIDIA_VISIBLE_DEVICES') &&
        !c.?resources.?limits.orValue({}).exists(name, amount, name.matches(variables.pluginResources) && amount != '0'),
        size(c.?env.orValue([])) > 0 ?
        JSONPatch{op: 'add', path: '/spec/{{ . }}/' + string(i) + '/env/-', value: {'name': 'NVIDIA_VISIBLE_DEVICES', 'value': 'void'}} :
        JSONPatch{op: 'add', path: '/spec/{{ . }}/' + string(i) + '/env', value: [{'name': 'NVIDIA_VISIBLE_DEVICES', 'value': 'void'}]})
  {{- end }}
---
apiVersion: {{ $version }}
kind: MutatingAdmissionPolicyBinding
{{ $metadata }}
spec:
  policyName: shikiri-visible-devices
  matchResources:
    {{- include "shikiri.guardedNamespaces" $ }}
{{- end }}
{{- end }}
