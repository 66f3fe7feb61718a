package suite

import (
	"math"
	"time"
)

func init() {
	siteCases = append(siteCases, siteCase{name: "bill", run: (*referenceSite).addUpTheBill, shares: true})
}

// A bill has three decimals. At these prices, they show one second of the smallest device.
const sitePrices = `policy: {units: {pricesPerHour: {NVIDIA-H100-80GB-HBM3: "4500", NVIDIA-A100-SXM4-80GB: "3500", NVIDIA-L40S: "1500"}}}`

var sitePriceByNode = map[string]float64{"h100": 4500, "a100": 3500, "l40s": 1500}

// Every workload runs throughout the billed period, and has ended when the bill is read.
func (s *referenceSite) addUpTheBill() {
	const period = 3 * time.Second
	s.install("-f", s.write("values.yaml", sitePrices))
	defer s.install()
	s.startEveryWorkload()
	s.JudgeLedger()
	from := time.Now().UTC().Truncate(time.Second).Add(time.Second)
	time.Sleep(time.Until(from.Add(period)))
	s.deleteWorkloads()

	costs := map[string]float64{}
	for _, w := range siteWorkloads {
		costs[w.namespace] += float64(w.pods) * w.gpus * sitePriceByNode[w.node] * period.Hours()
	}
	var bill struct {
		Items []struct {
			Tenant string
			Cost   float64 `json:",string"`
		}
	}
	s.decode(s.curl("GET", "/usage?by=tenant&from="+from.Format(time.RFC3339)+"&to="+from.Add(period).Format(time.RFC3339), ""), &bill)
	for _, item := range bill.Items {
		costs[item.Tenant] -= item.Cost
	}
	for tenant, difference := range costs {
		if math.Abs(difference) > 0.001 {
			s.T.Errorf("the cost of %s is off by %g: %+v", tenant, difference, bill)
		}
	}
}
