package real

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: what real processes cannot do is refused by its key, before a cluster is started.
func TestKubernetesSettingsAreRefused(t *testing.T) {
	for name, key := range map[string]string{"nat-idle": "idle_timeout", "liveness-probe": "liveness_probe", "pod-addresses": "advertised.listeners"} {
		if _, err := Run(t.Context(), scenariotest.Shipped(t, name), Options{}); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
