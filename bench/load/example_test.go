package load_test

import (
	"context"
	"log"
	"os"

	"github.com/windtunnel/windtunnel/bench/load"
)

// Drive a Kafka cluster with a workload of the OpenMessaging Benchmark. For another system, implement Target.
func Example() {
	workload, err := load.ReadWorkload("workload.yaml")
	if err != nil {
		log.Fatal(err)
	}
	driver, err := load.ReadDriver("driver.yaml")
	if err != nil {
		log.Fatal(err)
	}
	target, err := load.NewKafka("staging", []string{"localhost:9092"}, driver)
	if err != nil {
		log.Fatal(err)
	}
	result, err := (&load.Run{Workload: workload, Target: target}).Do(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	load.PrintTotal(os.Stdout, result)
}
