package suite

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
)

const (
	noPrices   = "pricesPerHour: {}"
	costBudget = `{"cost": "1000", "period": "month"}`
)

// chartWithExamples copies the chart, and makes it leave the prices to shikirid, as 0.4.0 did.
func chartWithExamples(t *testing.T) string {
	chart := t.TempDir() + "/chart"
	outputOf(t, "cp", "-rL", inSource("deploy/chart"), chart)
	outputOf(t, "sed", "-i", `/"pricesPerHour" dict/d; /shikiri.checkPrices/d`, chart+"/templates/config.yaml", chart+"/templates/shikirid.yaml")
	return chart
}

func (r *helmRelease) installFrom(chart string, flags ...string) {
	r.helm(append([]string{"install", "shikiri", chart, "--create-namespace", "--set=image.repository=shikiri,tenants.research.namespaces={research}"}, flags...)...)
}

// printedPrices is the flag that a refusal tells the administrator to add.
func printedPrices(t *testing.T, printed string) string {
	t.Helper()
	match := regexp.MustCompile(`(?m)^  --set-json '(.*)'$`).FindStringSubmatch(printed)
	if match == nil {
		t.Fatalf("Helm prints no prices: %s", printed)
	}
	return "--set-json=" + match[1]
}

func (r *helmRelease) awaitQuotaStatus(namespace, text string) {
	r.t.Helper()
	bed.Await(r.t, "the GPUQuota of "+namespace+" has "+text, bed.Patience, func() bool {
		printed, _ := r.tryKubectl("", "-n", namespace, "get", "gpuquota", "shikiri", "-o=jsonpath={.status}")
		return strings.Contains(printed, text)
	})
}

func (r *helmRelease) applyTenantSpec(name, spec string) {
	r.kubectlWith(fmt.Sprintf("{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: %s, annotations: {cost: costPerHour}}, spec: %s}", name, spec), "apply", "-f", "-")
}

// billUntil is the bill of a period that has ended.
func (r *helmRelease) billUntil(end time.Time) string {
	_, rows, _ := strings.Cut(r.ctl("usage", "--from=2020-01-01", "--to="+end.UTC().Format(time.RFC3339), "--by=tenant", "--output=json"), `"items"`)
	return rows[:strings.Index(rows, "]")]
}

// awaitCost returns the end of a period in which a pod has cost something, and the bill of that period.
func (r *helmRelease) awaitCost() (end time.Time, bill string) {
	bed.Await(r.t, "the bill has a cost", bed.Patience, func() bool {
		end = time.Now().Add(-2 * time.Second)
		bill = r.billUntil(end)
		return regexp.MustCompile(`"cost": "[0.]*[1-9]`).MatchString(bill)
	})
	return end, bill
}

func TestAnUpgradeThatRemovesThePricesStrandsNoTenant(t *testing.T) {
	r := newHelmRelease(t)
	r.installFrom(chartWithExamples(t))
	r.runJob()
	r.rollOut()
	r.submit("before")
	r.awaitBound("before")
	end, bill := r.awaitCost()
	expectServed := func(pod string) {
		t.Helper()
		r.rollOut()
		r.submit(pod)
		r.awaitBound(pod)
		if now := r.billUntil(end); now != bill {
			t.Errorf("the past bill was %s, and is %s", bill, now)
		}
	}

	// Only the API knows this budget, and only the resource has this ceiling.
	r.ctl("set", "budget", "research", "--cost=1000")
	r.awaitQuotaStatus("research", `"unit":"cost"`)
	r.applyTenantSpec("labs", `{subtenants: {byLabel: user, overrides: {ann: {quota: {costPerHour/H100: {ceiling: 5}}}}}}`)
	r.kubectl("create", "namespace", "cost")
	r.applyTenantSpec("cost", `{namespaces: [cost], budget: {gpuHours: 5, period: week}, subtenants: {by: namespace, overrides: {cost: {weight: 2}}}}`)
	r.awaitQuotaStatus("cost", `"unit":"gpuHours"`)
	var printed string
	for _, flag := range []string{"--reuse-values", "--reset-then-reuse-values", "--set=tenants.research.namespaces={research},checkValues=false"} {
		printed = r.refusal("upgrade", flag)
		expectText(t, printed, "would stay Pending: labs, research.\n")
	}
	expectText(t, r.helm("status", "shikiri"), "REVISION: 1")
	r.deploy("upgrade", printedPrices(t, printed))
	expectServed("with-prices")

	// The site's own prices are printed instead, and a tenant whose values change loses the API's budget.
	r.deploy("upgrade", "--set-string=policy.units.pricesPerHour.NVIDIA-H100-80GB-HBM3=7")
	r.expectRefusal(`policy.units.pricesPerHour={"NVIDIA-H100-80GB-HBM3":"7"}`, "--set=tenants.research.namespaces={research}")
	r.kubectl("delete", "tenants.shikiri.dev", "labs")
	r.deploy("upgrade", "--set=tenants.research.weight=2")
	expectText(t, r.daemonFiles(), noPrices)
	expectServed("without-prices")
	if report := r.doctorAfterBind(); strings.Contains(strings.ToLower(report), "price") {
		t.Error(report)
	}

	// A later limit stops no upgrade, unless the values bring it.
	r.ctl("set", "budget", "research", "--cost=1000")
	r.awaitQuotaStatus("research", `"unit":"cost"`)
	r.submit("waits")
	r.awaitPod("waits", "cost limits need pricesPerHour for NVIDIA-H100-80GB-HBM3")
	r.deploy("upgrade", "--reuse-values", "--dry-run=server")
	r.expectRefusal("would stay Pending: research.\n", "--reuse-values", "--set-json=tenants.research.budget="+costBudget)
}

func TestTheChartChecksTheLimitsInItsValues(t *testing.T) {
	r := newHelmRelease(t)
	const budget = "--set-json=tenants.team={\"budget\": " + costBudget + "}"
	expectText(t, r.refusal("install", "--create-namespace", budget), "would stay Pending: team.\n")

	r.installFrom(chartWithExamples(t), budget)
	r.expectRefusal("To keep the example prices", "--reuse-values")
	r.expectRefusal("would stay Pending: team.\n") // A tenant that leaves the values stays in the ledger.
	r.deploy("upgrade", "--set=tenants.team.budget.period=week,tenants.team.budget.gpuHours=5")
	expectText(t, r.daemonFiles(), noPrices)
}
