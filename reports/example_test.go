package reports_test

import (
	"fmt"
	"log"
	"os"

	"github.com/windtunnel/windtunnel/reports"
)

// Read the report that simrun --out has written, and render it again. JSON and HTML work as JUnit does.
func Example() {
	result, err := reports.Read("results/outage")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Verdict, result.Records.Acked, result.Records.Lost)
	fmt.Print(reports.Text(result, false))
	xml, err := reports.JUnit(result)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := os.Stdout.Write(xml); err != nil {
		log.Fatal(err)
	}
}
