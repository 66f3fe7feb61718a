package suite

import "strings"

func init() {
	siteCases = append(siteCases,
		siteCase{name: "full node", run: (*referenceSite).preemptOnAFullNode},
		siteCase{name: "ceiling", run: (*referenceSite).preemptAtTheCeiling},
		siteCase{name: "presets", run: (*referenceSite).preemptUnderEachPreset})
}

// fillSlices gives all six 3g.40gb slices to low-priority pods of the app batch.
func (s *referenceSite) fillSlices() {
	s.submit("team-a", "online", "online", "batch", "gpu-critical", "gpu-low", "replicas: 1", "replicas: 4")
	s.submit("team-b", "online", "online", "batch", "gpu-critical", "gpu-low", "replicas: 1", "replicas: 2")
	s.awaitPods("team-a", "batch", "Running", 4)
	s.awaitPods("team-b", "batch", "Running", 2)
}

func (s *referenceSite) preemptOnAFullNode() {
	s.fillSlices()
	s.submit("team-a", "online")
	s.awaitPods("team-a", "online", "Running", 1)
	s.awaitPods("team-a", "batch", "Running", 3)
	s.awaitPods("team-b", "batch", "Running", 2)
}

// The nodes have room, so kube-scheduler alone would preempt nothing. The victim is on another GPU model.
func (s *referenceSite) preemptAtTheCeiling() {
	s.curl("PATCH", "/tenants/team-b/quota", `{"spec": {"gpuEquivalents": {"ceiling": 4}}}`)
	s.submit("team-b", "offline")
	s.awaitPods("team-b", "offline", "Running", 1)
	s.submit("team-b", "online")
	s.awaitPods("team-b", "online", "Running", 1)
	s.awaitPods("team-b", "offline", "Running", 0)
}

func (s *referenceSite) preemptUnderEachPreset() {
	defer s.install()
	s.install("--set", "preset=large")
	expectText(s.T, s.warnings(), "holds the PriorityClasses from gpu-low to gpu-critical")
	_, values, _ := strings.Cut(string(s.Ctl("recommend", "preset")), "\n\n")
	for _, preset := range []string{"small", "medium", "large", "xlarge"} {
		s.T.Log("preset", preset)
		s.install("-f", s.write("values.yaml", values), "--set", "preset="+preset)
		s.expectNoWarning()
		s.preemptOnAFullNode()
		s.deleteWorkloads()
	}
}
