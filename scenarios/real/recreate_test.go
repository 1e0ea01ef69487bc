package real

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// What cannot be judged here is refused before there is a cluster, with the line that asks for it.
func TestRecreatedTopicIsRefused(t *testing.T) {
	_, err := Run(t.Context(), scenariotest.Open(t, "../recreated-topic.yaml"), Options{})
	if err == nil || !strings.Contains(err.Error(), "\n  line ") || !strings.Contains(err.Error(), "recreate_topic: real clients") {
		t.Errorf("refused with: %v", err)
	}
}
