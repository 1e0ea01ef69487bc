package pool_test

import (
	"fmt"
	"log"
	"os"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Run ten seeds, two at a time. The pool starts this same program for each run.
func Example() {
	if len(os.Args) == 2 && os.Args[1] == pool.ChildCommand {
		if err := pool.Serve(runner.Run, os.Stdin, os.Stdout, os.Stderr); err != nil {
			log.Fatal(err)
		}
		return
	}
	text, err := scenarios.ReadShipped("smoke")
	if err != nil {
		log.Fatal(err)
	}
	var jobs []pool.Job
	for seed := range uint64(10) {
		jobs = append(jobs, pool.Job{Name: "smoke", File: "smoke.yaml", Source: text, Seed: seed + 1})
	}
	processes := &pool.Pool{Processes: 2, Stderr: os.Stderr}
	processes.Run(pool.Batch{Jobs: jobs, Each: func(index int, done pool.Finished) {
		if done.Err != nil {
			log.Fatal(done.Err)
		}
		fmt.Println("seed", jobs[index].Seed, done.Result.Verdict)
	}})
}
