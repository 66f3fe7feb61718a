package gpu

import (
	"fmt"
	"strconv"
)

// Objects of resource.k8s.io, in the form that NVIDIA's driver and its chart give them.

const resourceAPI = "resource.k8s.io/v1"

type object = map[string]any

// Classes are the chart's DeviceClasses. Only whole cards have a name for containers that know no claims.
func Classes() []map[string]any {
	class := func(name, kind string) object {
		rule := fmt.Sprintf("device.driver == '%s' && device.attributes['%s'].type == '%s'", Driver, Driver, kind)
		return object{"apiVersion": resourceAPI, "kind": "DeviceClass", "metadata": object{"name": name},
			"spec": object{"selectors": []any{object{"cel": object{"expression": rule}}}}}
	}
	cards := class(ClassCard, "gpu")
	cards["spec"].(object)["extendedResourceName"] = Card
	return []map[string]any{cards, class(ClassMIG, "mig")}
}

// The driver and the DeviceClass of a ComputeDomain's IMEX channel.
const (
	ChannelDriver = "compute-domain.nvidia.com"
	ClassChannel  = "compute-domain-default-channel.nvidia.com"
)

// Channels are that class, and the ResourceSlice with the one channel of each node.
func Channels(nodes ...string) []map[string]any {
	rule := fmt.Sprintf("device.driver == '%[1]s' && device.attributes['%[1]s'].type == 'channel' && device.attributes['%[1]s'].id == 0", ChannelDriver)
	all := []map[string]any{{"apiVersion": resourceAPI, "kind": "DeviceClass", "metadata": object{"name": ClassChannel},
		"spec": object{"selectors": []any{object{"cel": object{"expression": rule}}}}}}
	for _, node := range nodes {
		channel := object{"name": "channel-0", "attributes": object{"type": object{"string": "channel"}, "id": object{"int": 0}}}
		all = append(all, object{"apiVersion": resourceAPI, "kind": "ResourceSlice", "metadata": object{"name": node + "-" + ChannelDriver},
			"spec": object{"driver": ChannelDriver, "nodeName": node, "devices": []any{channel},
				"pool": object{"name": node, "generation": 1, "resourceSliceCount": 1}}})
	}
	return all
}

// ResourceSlices are what the driver on that node publishes. The counters of cards that are cut on demand have
// a slice of their own, and each such card has one.
func (s Shape) ResourceSlices(node string) []map[string]any {
	lists := make([][]any, 1, s.Cards)
	for _, device := range s.Claimable() {
		if s.OnDemand && device.Card == len(lists) {
			lists = append(lists, nil)
		}
		lists[len(lists)-1] = append(lists[len(lists)-1], s.publish(node, device))
	}
	var specs []object
	if s.OnDemand {
		specs = append(specs, object{"sharedCounters": s.counterSets()})
	}
	for _, list := range lists {
		specs = append(specs, object{"devices": list})
	}
	all := make([]map[string]any, 0, len(specs))
	for i, spec := range specs {
		spec["driver"], spec["nodeName"] = Driver, node
		spec["pool"] = object{"name": node, "generation": 1, "resourceSliceCount": len(specs)}
		all = append(all, object{"apiVersion": resourceAPI, "kind": "ResourceSlice",
			"metadata": object{"name": fmt.Sprintf("%s-%s-%d", node, Driver, i)}, "spec": spec})
	}
	return all
}

func (s Shape) publish(node string, d Device) object {
	text := func(value string) object { return object{"string": value} }
	attributes := object{"type": text("gpu"), "productName": text(productInDRA), "architecture": text("Hopper"), "brand": text("Nvidia"),
		"cudaComputeCapability": object{"version": "9.0.0"}, "driverVersion": object{"version": "580.126.20"},
		"resource.kubernetes.io/pcieRoot": text(fmt.Sprintf("pci0000:%02x", 16+d.Card))}
	if d.Instance == wholeCard || !s.OnDemand {
		attributes["uuid"] = text(s.Record(node, d).UUID)
	}
	if d.Instance != wholeCard {
		attributes["type"], attributes["profile"] = text("mig"), text(d.Profile)
		attributes["parentUUID"] = text(uuid("GPU", node, d.Card))
	}
	device := object{"name": d.Name, "attributes": attributes, "capacity": object{"memory": object{"value": d.memory()}}}
	if d.Pooled() {
		device["allowMultipleAllocations"] = true
		device["capacity"] = object{"memory": divisible("0", d.memory(), "1Mi"), "shares": divisible("1", strconv.Itoa(d.Replicas), "1")}
	}
	if s.ByMemory {
		memory := divisible("1Mi", d.memory(), "1Mi")
		memory["requestPolicy"].(object)["default"] = d.memory()
		device["capacity"] = object{"memory": memory}
	}
	if s.OnDemand {
		device["consumesCounters"] = []any{object{"counterSet": counterSet(d.Card), "counters": d.counters()}}
	}
	return device
}

func (d Device) memory() string {
	if d.Instance != wholeCard {
		return fmt.Sprintf("%dMi", profiles[d.Profile].memoryMiB)
	}
	return fmt.Sprintf("%dMi", cardMemoryMiB)
}

// divisible is a capacity of which each claim takes a part: the least if it doesn't say.
func divisible(least, all, step string) object {
	return object{"value": all, "requestPolicy": object{"default": least, "validRange": object{"min": least, "max": all, "step": step}}}
}

func counterSet(card int) string { return fmt.Sprintf("gpu-%d-counter-set", card) }

// counters are what the device takes of its card: slices of memory where it lies, and multiprocessors.
func (d Device) counters() object {
	lies := profile{memorySlices: cardMemorySlices, multiprocessors: cardMultiprocessors}
	if d.Instance != wholeCard {
		lies = profiles[d.Profile]
	}
	all := object{"multiprocessors": object{"value": strconv.Itoa(lies.multiprocessors)}}
	for i := range lies.memorySlices {
		all[fmt.Sprintf("memory-slice-%d", d.Start+i)] = object{"value": "1"}
	}
	return all
}

func (s Shape) counterSets() []any {
	var sets []any
	for card := range s.Cards {
		sets = append(sets, object{"name": counterSet(card), "counters": Device{Instance: wholeCard}.counters()})
	}
	return sets
}
