package oracle

import "testing"

func TestUsageFindsWrongCharges(t *testing.T) {
	usage := Usage{held: map[string]*Charge{"a": {"a", "red", 10, 20, 0.5, false}}}
	if found := usage.Compare([]Charge{{"a", "red", 9, 15, 0.5, false}, {"a", "red", 15, 21, 0.5, false}}); found != nil {
		t.Error(found)
	}
	for name, charges := range map[string][]Charge{
		"lost":         nil,
		"twice":        {{"a", "red", 10, 20, 0.5, false}, {"a", "red", 10, 20, 0.5, false}},
		"gap":          {{"a", "red", 10, 12, 0.5, false}, {"a", "red", 18, 20, 0.5, false}},
		"late start":   {{"a", "red", 11, 20, 0.5, false}},
		"early end":    {{"a", "red", 10, 19, 0.5, false}},
		"other tenant": {{"a", "blue", 10, 20, 0.5, false}},
		"other size":   {{"a", "red", 10, 20, 1, false}},
		"vanished":     {{"a", "red", 11, 19, 0.5, true}},
		"never ran":    {{"a", "red", 10, 20, 0.5, false}, {"b", "red", 10, 20, 0.5, false}},
	} {
		if usage.Compare(charges) == nil {
			t.Errorf("%s: not detected", name)
		}
	}
}
