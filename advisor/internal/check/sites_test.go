package check

import (
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: a finding names each client that an entry stands for, once, and a baseline can tell them apart.
func TestSitesOfEqualClients(t *testing.T) {
	s := small()
	acks := setting.Acks(&s.Workload.Producers[0])
	for _, file := range []string{"a/main.go", "b/main.go", "b/send.go"} {
		s.Origins = append(s.Origins, spec.Origin{Of: []string{acks.Path}, File: file, Line: 7})
	}
	c := &Check{Files: &setting.Files{Source: s}, ids: map[string]int{}, named: map[string][]string{},
		options: Options{Entries: entriesOf("")}}
	f := Finding{Places: c.sitesOf("acks", []setting.Setting{acks})}
	if f.Where() != "a/main.go:7, b/main.go:7, b/send.go:7" || len(f.Places) != 3 || f.Places[1].ID != "acks:main.go:2" {
		t.Errorf("%+v", f.Places)
	}
}
