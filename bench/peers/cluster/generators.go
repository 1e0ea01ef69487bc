//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// What all load generators are told, so that their requests are alike.
const (
	generatorPartitions = 8
	generatorProperties = "acks=all linger.ms=5 batch.size=131072"
	// memoryRate is a rate that the consumer keeps up with, so that no backlog is in the measured memory.
	memoryRate = 200_000
)

// cost is what a load generator has used to send and receive some records.
type cost struct {
	records int64
	rate    float64 // records a second
	cpu     time.Duration
	peakMiB float64
}

func (c *cost) cpuMicros() float64 { return c.cpu.Seconds() * 1e6 / float64(c.records) }

// run adds the cost of a process, and returns what it has printed.
func (c *cost) run(cmd *exec.Cmd) (string, error) {
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd.Path, err, out)
	}
	c.cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	c.peakMiB += float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024
	return string(out), nil
}

// compareGenerators runs each build of bench, and Kafka's two performance tools, against one node of the first system.
func (o *options) compareGenerators(ctx context.Context, systems []system, dir string) error {
	c, err := newCluster(systems[0], dir, 1)
	if err != nil {
		return err
	}
	defer c.stop(syscall.SIGKILL)
	if err := c.start(ctx); err != nil {
		return err
	}
	fmt.Println("| record | generator | records/s | CPU µs/record | ratio | peak MiB |\n|---|---|---|---|---|---|")
	for _, recordBytes := range []int{100, 1024} {
		if err := o.compareGeneratorsAt(ctx, c, systems[len(systems)-1], recordBytes, dir); err != nil {
			return err
		}
	}
	_, program, _ := strings.Cut(o.generators[0], "=")
	short, shortErr := runBench(ctx, program, c, 100, memoryRate, o.duration, dir)
	long, longErr := runBench(ctx, program, c, 100, memoryRate, 10*o.duration, dir)
	if err := errors.Join(shortErr, longErr); err != nil {
		return err
	}
	fmt.Printf("\nPeak memory: %.0f MiB for %d records, %.0f MiB for %d records, ratio %.2f\n",
		short.peakMiB, short.records, long.peakMiB, long.records, long.peakMiB/short.peakMiB)
	return nil
}

// compareGeneratorsAt prints the median run of each generator. Kafka's tools are measured on as many records as the first one sent.
func (o *options) compareGeneratorsAt(ctx context.Context, c *cluster, tools system, recordBytes int, dir string) error {
	var names []string
	costs := map[string][]cost{}
	note := func(name string, one cost) {
		if costs[name] == nil {
			names = append(names, name)
		}
		costs[name] = append(costs[name], one)
		progress("%s, %d B: %d records, %.0f a second, %.2f µs of CPU each", name, recordBytes, one.records, one.rate, one.cpuMicros())
	}
	for range o.repeats {
		for _, arg := range o.generators {
			name, program, _ := strings.Cut(arg, "=")
			one, err := runBench(ctx, program, c, recordBytes, flatOut, o.duration, dir)
			if err != nil {
				return err
			}
			note(name, one)
		}
		if tools.classpath != "" {
			one, err := runKafkaTools(ctx, tools, c, recordBytes, costs[names[0]][0].records)
			if err != nil {
				return err
			}
			note("Kafka's tools", one)
		}
	}
	median := func(name string) *cost {
		slices.SortFunc(costs[name], func(a, b cost) int { return int(1000 * (a.cpuMicros() - b.cpuMicros())) })
		return &costs[name][len(costs[name])/2]
	}
	for _, name := range names {
		m := median(name)
		fmt.Printf("| %d B | %s | %.0f | %.2f | %.2f | %.0f |\n",
			recordBytes, name, m.rate, m.cpuMicros(), m.cpuMicros()/median(names[0]).cpuMicros(), m.peakMiB)
	}
	return nil
}

// runBench has one producer and one consumer, as Kafka's tools have. The cost includes the check of the records.
func runBench(ctx context.Context, program string, c *cluster, recordBytes, rate int, duration time.Duration, dir string) (cost, error) {
	workload, driver, out := filepath.Join(dir, "workload.yaml"), filepath.Join(dir, "driver.yaml"), filepath.Join(dir, "results")
	err := errors.Join(os.RemoveAll(out),
		os.WriteFile(workload, fmt.Appendf(nil, "name: w\npartitionsPerTopic: %d\nmessageSize: %d\nproducerRate: %d\n"+
			"warmupDurationMinutes: 0\ntestDurationMinutes: %f\n", generatorPartitions, recordBytes, rate, duration.Minutes()), 0o644),
		os.WriteFile(driver, fmt.Appendf(nil, "replicationFactor: 1\nproducerConfig: |\n  %s\n",
			strings.ReplaceAll(generatorProperties, " ", "\n  ")), 0o644))
	if err != nil {
		return cost{}, err
	}
	var one cost
	args := []string{"--quiet", "--target", "t=" + c.seeds[0], "--driver", driver, "--out", out, workload}
	if _, err := one.run(exec.CommandContext(ctx, program, args...)); err != nil {
		return one, err
	}
	text, err := os.ReadFile(filepath.Join(out, "w-t-1.json"))
	if err != nil {
		return one, err
	}
	var result struct {
		Acked                 int64
		AggregatedPublishRate float64
	}
	err = json.Unmarshal(text, &result)
	one.records, one.rate = result.Acked, result.AggregatedPublishRate
	return one, err
}

// runKafkaTools runs kafka-producer-perf-test beside kafka-consumer-perf-test, with the options of their scripts.
// The cost is what the second half of a run adds, so that the start of the JVMs and most of their compiling do not count.
func runKafkaTools(ctx context.Context, tools system, c *cluster, recordBytes int, records int64) (cost, error) {
	half, halfErr := runToolsOnce(ctx, tools, c, recordBytes, records)
	whole, err := runToolsOnce(ctx, tools, c, recordBytes, 2*records)
	whole.cpu, whole.records = whole.cpu-half.cpu, records
	return whole, errors.Join(halfErr, err)
}

func runToolsOnce(ctx context.Context, tools system, c *cluster, recordBytes int, records int64) (cost, error) {
	client, err := c.client()
	if err != nil {
		return cost{}, err
	}
	defer client.Close()
	admin, topic := kadm.NewClient(client), fmt.Sprint("tools-", time.Now().UnixNano())
	if _, err := admin.CreateTopic(ctx, generatorPartitions, 1, nil, topic); err != nil {
		return cost{}, err
	}
	tool := func(class string, args ...string) *exec.Cmd {
		return exec.CommandContext(ctx, "java", slices.Concat([]string{
			"-Xmx512M", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35", "-XX:MaxInlineLevel=15",
			"-cp", tools.classpath, "org.apache.kafka.tools." + class,
			"--bootstrap-server", c.seeds[0], "--topic", topic, "--num-records", strconv.FormatInt(records, 10),
		}, args)...)
	}
	var consumer cost
	consumed := make(chan error)
	go func() {
		out, err := consumer.run(tool("ConsumerPerformance", "--timeout", "120000"))
		if err == nil && !strings.Contains(out, fmt.Sprintf(", %d, ", records)) {
			err = fmt.Errorf("kafka-consumer-perf-test has not read %d records:\n%s", records, out)
		}
		consumed <- err
	}()
	one := cost{records: records}
	out, err := one.run(tool("ProducerPerformance", append([]string{
		"--record-size", strconv.Itoa(recordBytes), "--throughput", "-1", "--command-property",
	}, strings.Fields(generatorProperties)...)...))
	if _, total, found := strings.CutLast(out, " records sent, "); found {
		_, err = fmt.Sscan(total, &one.rate)
	}
	err = errors.Join(err, <-consumed)
	one.cpu, one.peakMiB = one.cpu+consumer.cpu, one.peakMiB+consumer.peakMiB
	_, deleteErr := admin.DeleteTopic(ctx, topic)
	return one, errors.Join(err, deleteErr)
}
