package user

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/mutants/testdata/sample"
)

func TestWorst(t *testing.T) {
	if sample.Worst(1, 2) != 2 {
		t.Error("the worst value is not the larger one")
	}
}
