# For namespaces whose RDMA pods the Pod Security level baseline rejects (docs/guide/security.md).
# Edit the two lists and the namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: rdma-pod-security}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/ephemeralcontainers]}
  variables:
  # Never add SYS_ADMIN: the container toolkit treats such a container as privileged.
  - name: capabilities
    expression: "['IPC_LOCK', 'SYS_RESOURCE', 'NET_RAW', 'NET_BIND_SERVICE', 'SYS_CHROOT']"
  # Pods can write to these paths. Never add /dev or /dev/null.
  - name: hostPaths
    expression: "['/dev/infiniband']"
  - name: containers
    expression: >-
      dyn(object.spec).containers + dyn(object.spec).?initContainers.orValue([]) +
      dyn(object.spec).?ephemeralContainers.orValue([])
  validations:
  - expression: "variables.containers.all(c, !c.?securityContext.?privileged.orValue(false))"
    message: containers must not be privileged
  - expression: >-
      variables.containers.all(c, c.?securityContext.?capabilities.?add.orValue([]).all(name, name in variables.capabilities))
    messageExpression: "'containers may add only these capabilities: ' + variables.capabilities.join(', ')"
  - expression: "object.spec.?volumes.orValue([]).all(v, !has(v.hostPath) || v.hostPath.path in variables.hostPaths)"
    messageExpression: "'a hostPath volume may have only these paths: ' + variables.hostPaths.join(', ')"
  - expression: "!object.spec.?hostPID.orValue(false) && !object.spec.?hostIPC.orValue(false)"
    message: the pod must not set hostPID or hostIPC
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: rdma-pod-security}
spec:
  policyName: rdma-pod-security
  # Change this to [Deny] once your jobs get no warning.
  validationActions: [Warn, Audit]
  matchResources:
    namespaceSelector:
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: In, values: [training]}
