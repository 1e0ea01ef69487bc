package kafkatest_test

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
)

// mistakeVariable makes TestExploreUnderPlainGoTest the user's test, and says what goes wrong in that test.
const mistakeVariable = "EXPLORE_MISTAKE"

// Goal: plain go test reports Explore as skipped. A failure of the one case, or of the code after Explore, still fails the test.
func TestExploreUnderPlainGoTest(t *testing.T) {
	if mistake := os.Getenv(mistakeVariable); mistake != "" {
		exploreWith(t, mistake)
		return
	}
	testtier.Long(t)
	for mistake, want := range map[string]struct{ result, text string }{
		"none":      {"--- SKIP", "simrun test"},
		"service":   {"--- FAIL", "no result in invoices"},
		"assertion": {"--- FAIL", "the test's own check"},
		"panic":     {"--- FAIL", "panic: the test's own panic"},
	} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^TestExploreUnderPlainGoTest$")
			cmd.Env = append(os.Environ(), mistakeVariable+"="+mistake)
			out, err := cmd.CombinedOutput()
			words := strings.Join(strings.Fields(string(out)), " ")
			if !strings.Contains(words, want.result) || !strings.Contains(words, want.text) || (err == nil) != (mistake == "none") {
				t.Errorf("want %q, got %v:\n%s", want, err, out)
			}
		})
	}
}

func exploreWith(t *testing.T, mistake string) {
	kafkatest.Explore(t, kafkatest.Service{From: "orders", To: "invoices", Run: func(ctx context.Context, brokers []string) error {
		client, err := kgo.NewClient(kgo.SeedBrokers(brokers...),
			kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
		if err != nil {
			return err
		}
		defer client.Close()
		for ctx.Err() == nil {
			orders := client.PollFetches(ctx).Records()
			var invoices []*kgo.Record
			for _, order := range orders {
				if mistake != "service" || order.Offset > 0 {
					invoices = append(invoices, &kgo.Record{Topic: "invoices", Key: order.Key})
				}
			}
			if err := client.ProduceSync(ctx, invoices...).FirstErr(); err != nil {
				return err
			}
			if err := client.CommitRecords(ctx, orders...); err != nil {
				return err
			}
		}
		return nil
	}})
	switch mistake {
	case "assertion":
		t.Error("the test's own check")
	case "panic":
		panic("the test's own panic")
	}
}
