package scenarios_test

import (
	"path/filepath"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios"
)

// Goal: every scenario file is embedded, and can be read by its name in its own list only.
func TestEveryFileIsEmbedded(t *testing.T) {
	for _, list := range []struct {
		pattern     string
		names       []string
		read, other func(string) ([]byte, error)
	}{
		{"*.yaml", scenarios.Shipped(), scenarios.ReadShipped, scenarios.ReadMuseum},
		{"museum/*.yaml", scenarios.Museum(), scenarios.ReadMuseum, scenarios.ReadShipped},
	} {
		files, err := filepath.Glob(list.pattern)
		if err != nil || len(files) == 0 || len(files) != len(list.names) {
			t.Fatalf("%s: %d files, %d embedded: %v", list.pattern, len(files), len(list.names), err)
		}
		for _, name := range list.names {
			if _, err := list.read(name); err != nil {
				t.Error(err)
			}
			if _, err := list.other(filepath.Join(filepath.Dir(list.pattern), name)); err == nil {
				t.Errorf("%s can be read through the other list", name)
			}
		}
	}
}
