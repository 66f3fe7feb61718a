package gpu

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Described is the shape of a Node with these labels and this capacity, under the MIG strategy mixed.
// Each MIG profile fills GPUs of its own.
func Described(labels, capacity map[string]string) Shape {
	shape := Whole(0)
	shape.labels = labels
	shape.Replicas, _ = strconv.Atoi(labels["nvidia.com/gpu.replicas"])
	for _, resource := range slices.Sorted(maps.Keys(capacity)) {
		count, _ := strconv.Atoi(capacity[resource])
		if profile, isSlice := strings.CutPrefix(resource, migPrefix); isSlice {
			shape.addSlices(profile, count)
		} else if resource == Card || resource == CardShared {
			shape.addCards(resource, count/shape.Replicas)
		}
	}
	return shape
}

func (s *Shape) addCards(resource string, count int) {
	for range count {
		s.devices = append(s.devices, s.replicas(Device{Resource: resource, Card: s.Cards, Instance: wholeCard})...)
		s.Cards++
	}
}

func (s *Shape) addSlices(profile string, count int) {
	for i := range count {
		instance := i % profiles[profile].placements()
		if instance == 0 {
			s.Cards++
		}
		s.devices = append(s.devices,
			Device{Resource: Slice(profile), Card: s.Cards - 1, Instance: instance, Profile: profile, Replicas: noReplicas})
	}
}
