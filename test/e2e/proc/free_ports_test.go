package proc

import "testing"

func TestAPortIsNotHandedOutAgainBeforeItIsBound(t *testing.T) {
	seen := map[string]bool{}
	for range 500 {
		ports, err := FreePorts(1)
		if err != nil || seen[ports[0]] {
			t.Fatalf("after %d ports: %v, %v", len(seen), ports, err)
		}
		seen[ports[0]] = true
	}
}
