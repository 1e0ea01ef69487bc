package results_test

import (
	"fmt"
	"log"

	"github.com/windtunnel/windtunnel/bench/results"
)

// Join the reports of two k6 processes, and write the joint report into a third directory.
func Example() {
	result, err := results.Merge([]string{"results/pod-1", "results/pod-2"}, "results/all")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Verdict, result.Records.Lost)
}
