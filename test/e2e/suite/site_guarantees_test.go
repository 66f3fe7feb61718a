package suite

import (
	"strings"

	"shikiri.dev/e2e/bed"
)

func init() {
	siteCases = append(siteCases,
		siteCase{name: "plain-guarantee", run: (*referenceSite).keepWholeGPUsBesideReplicas},
		siteCase{name: "stuck-lender", run: (*referenceSite).passALenderThatCannotEvict},
		siteCase{name: "refused-binding", run: (*referenceSite).passAPodThatCannotBeBound},
		siteCase{name: "spread-replicas", run: (*referenceSite).spreadReplicasOverOwnPools, shares: true})
}

func (s *referenceSite) replaceQuota(tenant, quota string) {
	s.T.Helper()
	s.curl("PUT", "/tenants/"+tenant+"/quota?reason=test", "{spec: {"+quota+"}}")
}

// With a second node of H100s, team-b would leave team-a six whole GPUs and many replicas.
func (s *referenceSite) keepWholeGPUsBesideReplicas() {
	s.replaceQuota("team-a", "nvidia.com/gpu: {guaranteed: 8}")
	s.replaceQuota("team-b", "gpuEquivalents: {ceiling: 30}")
	s.submit("team-b", "large")
	s.awaitPods("team-b", "large", "Running", 1)
	s.submit("team-b", "large", "large", "second")
	s.awaitWaiting("QuotaBorrowUnavailable")
	s.submit("team-a", "large")
	s.awaitPods("team-a", "large", "Running", 1)
}

func (s *referenceSite) awaitWaiting(text string) {
	s.T.Helper()
	bed.Await(s.T, "a pod waits with "+text, bed.Patience, func() bool {
		return strings.Contains(s.curl("GET", "/waiting", ""), text)
	})
}

// team-a needs all that it lends, and a band protects the service that has borrowed one GPU of it.
func (s *referenceSite) passALenderThatCannotEvict() {
	s.curl("POST", "/priority-bands", "{metadata: {name: serving}, spec: {minPriority: 1000000, maxPriority: 1000000, mayBorrow: true, reclaimable: false}}")
	s.replaceQuota("team-a", "nvidia.com/gpu/H100: {guaranteed: 8, lendable: 8}")
	s.replaceQuota("team-b", "nvidia.com/gpu/H100: {guaranteed: 8}")
	s.replaceQuota("inference", "nvidia.com/gpu/A100: {ceiling: 0}")
	s.submit("inference", "online", "nvidia.com/mig-3g.40gb", "nvidia.com/gpu")
	service := s.awaitPods("inference", "online", "Running", 1)[0]
	s.submit("team-a", "large")
	bed.Await(s.T, "the warning names the service", bed.Patience, func() bool {
		return strings.Contains(s.curl("GET", "/warnings", ""), "may never end: "+service.Key())
	})
	s.submit("inference", "offline")
	s.awaitPods("inference", "offline", "Running", 1)
}

const denyBindings = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: deny-bindings}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/binding, configmaps]}]
  validations: [{expression: "!request.name.startsWith('denied')"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: deny-bindings}
spec: {policyName: deny-bindings, validationActions: [Deny]}
`

// The policy also covers ConfigMaps, which shows when it has taken effect.
func (s *referenceSite) passAPodThatCannotBeBound() {
	policy := s.write("deny-bindings.yaml", denyBindings)
	s.kubectl("apply", "-f", policy)
	defer s.kubectl("delete", "-f", policy)
	bed.Await(s.T, "the policy is active", bed.Patience, func() bool {
		return s.Admin.Create("/api/v1/namespaces/team-a/configmaps?dryRun=All", object{"metadata": object{"name": "denied"}}, nil) != nil
	})
	s.replaceQuota("team-a", "nvidia.com/gpu/H100: {guaranteed: 8, lendable: 8}")
	s.submit("team-a", "large", "large", "denied")
	s.awaitWaiting("lapsedTurn")
	s.submit("inference", "large")
	s.awaitPods("inference", "large", "Running", 1)
}

// Each pod needs a node of its own. inference is guaranteed two, and the other tenants keep one each.
func (s *referenceSite) spreadReplicasOverOwnPools() {
	s.submit("inference", "pool", "replicas: 2", "replicas: 3", "      containers:", `      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: pool}}}
      containers:`)
	s.awaitPods("inference", "pool", "Running", 2)
	s.awaitWaiting("QuotaBorrowUnavailable")
	for _, tenant := range []string{"team-a", "team-b"} {
		s.submit(tenant, "notebook")
		s.awaitPods(tenant, "notebook", "Running", 1)
	}
}
