//go:build bench

package suite

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
)

func (r *helmRelease) awaitTenantsWith(text string, n int) {
	bed.Await(r.t, "the tenants are in effect", 5*time.Minute, func() bool {
		time.Sleep(200 * time.Millisecond)
		return strings.Count(r.ctl("export", "-o", "json"), text) == n
	})
}

// TestAThousandTenants logs how long 1,000 resources take to be in effect, and to get their status.
func TestAThousandTenants(t *testing.T) {
	const n, clients = 1000, 8
	r := newHelmRelease(t)
	r.deployWithoutTenants("install", "--create-namespace")
	r.runJob()
	r.rollOut()
	const quota = "quota: {gpuEquivalents: {guaranteed: 1, ceiling: 4}}"

	began := time.Now()
	var group sync.WaitGroup
	for client := range clients {
		group.Go(func() {
			for i := client; i < n; i += clients {
				name := fmt.Sprint("t-", i)
				spec := object{"displayName": "first", "namespaces": []string{name}, "quota": object{"gpuEquivalents": object{"guaranteed": 1, "ceiling": 4}}}
				tenant := object{"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": object{"name": name}, "spec": spec}
				if err := r.Admin.Create("/apis/shikiri.dev/v1/tenants", tenant, nil); err != nil {
					t.Error(err)
				}
			}
		})
	}
	group.Wait()
	created := time.Since(began)
	r.awaitTenantsWith(`"first"`, n)
	t.Logf("%d clients: created after %v, in effect after %v", clients, created, time.Since(began))
	bed.Await(t, "every status", 5*time.Minute, func() bool {
		time.Sleep(2 * time.Second)
		return strings.Count(r.kubectl("get", tenantResources), "Applied") == n
	})
	t.Logf("every status after %v", time.Since(began))

	var manifests strings.Builder
	for i := range n {
		manifests.WriteString(tenantYAML(fmt.Sprint("t-", i), fmt.Sprintf("displayName: second, namespaces: [t-%d], %s", (i+1)%n, quota)))
	}
	r.stopPod("shikirid")
	r.kubectlWith(manifests.String(), "apply", "--server-side", "--force-conflicts", "-f", "-")
	began = time.Now()
	r.rollDaemon()
	t.Logf("all changed while shikirid was down: ready %v after its start", time.Since(began))
	if changed := strings.Count(r.ctl("export", "-o", "json"), `"second"`); changed != n {
		t.Errorf("ready with only %d changes in effect", changed)
	}
}
