package oracle

import (
	"fmt"
	"math"
	"sync"
	"time"

	"shikiri.dev/e2e/kubelet"
)

// Charge is a period, in Unix seconds, for which a pod counts towards its tenant's usage.
type Charge struct {
	UID, Tenant string
	From, To    int64
	Equivalents float64
}

// Usage records when the kubelets gave each pod its devices and took them back.
type Usage struct {
	mu     sync.Mutex
	held   map[string]*Charge
	starts []time.Time
}

// NewUsage makes an empty record.
func NewUsage() *Usage { return &Usage{held: map[string]*Charge{}} }

func (u *Usage) Given(holding *kubelet.Holding) {
	u.mu.Lock()
	defer u.mu.Unlock()
	held := &Charge{UID: holding.UID, Tenant: holding.Namespace, From: time.Now().Unix()}
	for _, device := range holding.Devices {
		share, _ := device.Equivalents().Float64()
		held.Equivalents += share
	}
	if held.Equivalents > 0 {
		u.held[holding.UID] = held
		u.starts = append(u.starts, time.Now())
	}
}

func (u *Usage) Returned(holding *kubelet.Holding) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if held := u.held[holding.UID]; held != nil {
		held.To = time.Now().Unix()
	}
}

// Starts counts the GPU pods that started after a time, and returns the longest interval without one.
func (u *Usage) Starts(after time.Time) (n int, longestGap time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, start := range u.starts {
		if start.After(after) {
			n, longestGap, after = n+1, max(longestGap, start.Sub(after)), start
		}
	}
	return n, longestGap
}

// Compare takes the ledger's charges, oldest first, after all pods have ended. Each pod must be charged
// once, to its tenant and at its size, for the whole time that it held devices.
func (u *Usage) Compare(charges []Charge) (differences []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	charged := map[string]Charge{}
	for _, charge := range charges {
		held := u.held[charge.UID]
		if held == nil || held.Tenant != charge.Tenant || math.Abs(held.Equivalents-charge.Equivalents) > 1e-9 {
			differences = append(differences, fmt.Sprintf("charged %+v, but held %+v", charge, held))
		}
		if earlier, found := charged[charge.UID]; found {
			if earlier.To != charge.From {
				differences = append(differences, fmt.Sprintf("%+v does not continue %+v", charge, earlier))
			}
			charge.From = earlier.From
		}
		charged[charge.UID] = charge
	}
	for uid, held := range u.held {
		if charge := charged[uid]; charge.From > held.From || charge.To < held.To {
			differences = append(differences, fmt.Sprintf("held %+v, but charged %+v", *held, charge))
		}
	}
	return differences
}
