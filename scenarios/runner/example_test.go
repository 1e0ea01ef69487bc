package runner_test

import (
	"fmt"
	"log"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const leaderKilled = `
name: leader-killed
duration: 30s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1 }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, executor: constant-arrival-rate, rate: 10/s }
timeline:
  - { at: 5s, for: 15s, fault: kill, target: { leader_of: orders/0 } }
`

func ExampleRun() {
	s, err := scenarios.Load([]byte(leaderKilled), "leader-killed.yaml")
	if err != nil {
		log.Fatal(err)
	}
	outcome, err := runner.Run(s, runner.Options{Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	result := outcome.Result
	fmt.Printf("%s: %d acknowledged, %d lost\n", result.Verdict, result.Records.Acked, result.Records.Lost)
	// Output: pass: 300 acknowledged, 0 lost
}
