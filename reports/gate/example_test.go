package gate_test

import (
	"fmt"
	"log"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/gate"
)

// Decide whether a release is more than 10 % slower than the last one. Add each repeat of a load test.
func Example() {
	read := func(dirs ...string) (runs []*gate.Runs) {
		for _, dir := range dirs {
			result, err := reports.Read(dir)
			if err != nil {
				log.Fatal(err)
			}
			runs = gate.Add(runs, dir, result)
		}
		return runs
	}
	decision := gate.Compare(read("last/1", "last/2"), read("next/1", "next/2"), 0.1)
	fmt.Println(decision.Verdict)
}
