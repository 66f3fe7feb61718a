package kubelet

import (
	"context"
	"fmt"
	"slices"

	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

const slicesPath = "/apis/resource.k8s.io/v1/resourceslices"

// publishSlices plays the DRA driver of a node that has one.
func (f *Fleet) publishSlices(node Node) error {
	if !node.Shape.Claimed {
		return nil
	}
	for _, slice := range node.Shape.ResourceSlices(node.Name) {
		if err := f.client.Create(slicesPath, slice, nil); err != nil {
			return err
		}
	}
	return nil
}

// claims reads the pod's claims as they are now, as a kubelet does before it prepares them. One that isn't
// there any more is left empty.
func (r *run) claims(ctx context.Context) []kube.ResourceClaim {
	names := r.pod.Claims()
	claims := make([]kube.ResourceClaim, len(names))
	for i, name := range names {
		claims[i].Metadata.Name = name
		r.insist(ctx, func() error {
			return r.fleet.client.Get(kube.ClaimsPath(r.pod.Metadata.Namespace)+"/"+name, &claims[i])
		})
	}
	return claims
}

// prepare finds the devices of the pod's claims. A real kubelet tries for ever what is turned away here.
// Whoever was deleted by force has lost his claim, and keeps the device as long as he runs: the driver lets the
// next one wait.
func (m *machine) prepare(pod *kube.Pod, claims []kube.ResourceClaim) (devices []gpu.Device, no *refusal) {
	for i := range claims {
		if !claims[i].For(pod.Metadata.UID) {
			return nil, unprepared("pod %s (%s) is not allowed to use ResourceClaim %s (%s)",
				pod.Metadata.Name, pod.Metadata.UID, claims[i].Metadata.Name, claims[i].Metadata.UID)
		}
		for _, result := range claims[i].Allocated() {
			if result.Driver == gpu.ChannelDriver && result.Pool == m.name {
				continue
			}
			device, here := m.claimable[result.Device]
			if !here || result.Driver != gpu.Driver || result.Pool != m.name {
				return nil, unprepared("%s of %s isn't here", result.Device, result.Pool)
			}
			if !device.Pooled() && m.heldBeside(&claims[i], device) {
				return nil, &refusal{busy: true}
			}
			devices = append(devices, device)
		}
	}
	return devices, nil
}

// heldBeside says whether a pod that the claim isn't for has the device.
func (m *machine) heldBeside(claim *kube.ResourceClaim, device gpu.Device) bool {
	for _, holding := range m.holdings {
		if !claim.For(holding.UID) && slices.Contains(holding.Devices, device) {
			return true
		}
	}
	return false
}

func unprepared(format string, args ...any) *refusal {
	return &refusal{reason: "FailedPrepareDynamicResources", message: fmt.Sprintf(format, args...)}
}
