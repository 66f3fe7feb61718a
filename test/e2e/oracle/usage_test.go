package oracle

import "testing"

func TestUsageFindsWrongCharges(t *testing.T) {
	usage := Usage{held: map[string]*Charge{"a": {"a", "red", 10, 20, 0.5}}}
	if found := usage.Compare([]Charge{{"a", "red", 9, 15, 0.5}, {"a", "red", 15, 21, 0.5}}); found != nil {
		t.Error(found)
	}
	for name, charges := range map[string][]Charge{
		"lost":         nil,
		"twice":        {{"a", "red", 10, 20, 0.5}, {"a", "red", 10, 20, 0.5}},
		"gap":          {{"a", "red", 10, 12, 0.5}, {"a", "red", 18, 20, 0.5}},
		"late start":   {{"a", "red", 11, 20, 0.5}},
		"early end":    {{"a", "red", 10, 19, 0.5}},
		"other tenant": {{"a", "blue", 10, 20, 0.5}},
		"other size":   {{"a", "red", 10, 20, 1}},
		"never ran":    {{"a", "red", 10, 20, 0.5}, {"b", "red", 10, 20, 0.5}},
	} {
		if usage.Compare(charges) == nil {
			t.Errorf("%s: not detected", name)
		}
	}
}
