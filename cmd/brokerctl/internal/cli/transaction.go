package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

func (a *App) transactionCommand() *cobra.Command {
	return group("transaction", "Inspect and abort transactions",
		a.shows(a.transactionListCommand(), "transaction list", transactionList{}),
		a.shows(a.transactionDescribeCommand(), "transaction describe", transactionDescriptions{}),
		a.shows(a.transactionAbortCommand(), "transaction abort", transactionResults{}))
}

type transactionRow struct {
	ID          string `json:"id" head:"TRANSACTIONAL ID" doc:"the producer's transactional.id"`
	State       string `json:"state" head:"STATE" doc:"its state: Ongoing, PrepareCommit, CompleteCommit, ..."`
	Producer    int64  `json:"producer" head:"PRODUCER" doc:"the producer id"`
	Coordinator int32  `json:"coordinator" head:"COORDINATOR" wide:"yes" doc:"id of its coordinator"`
}

type transactionList struct {
	Transactions []transactionRow `json:"transactions" doc:"the last transaction of each transactional id"`
}

func (l transactionList) Text(t *show.Text) {
	t.Table(l.Transactions, "no transaction that this user can see")
}

var transactionStates = []string{
	"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "PrepareEpochFence", "Dead",
}

func (a *App) transactionListCommand() *cobra.Command {
	var states []string
	cmd := &cobra.Command{
		Use: "list", Short: "List the transactional ids with their state", Args: exactly(),
		Example: "  brokerctl transaction list --state Ongoing",
		RunE: a.prepared(func([]string) error {
			if unknown := lists.Without(states, transactionStates); len(unknown) > 0 { // brokers would list nothing
				otherwise := "expected " + strings.Join(transactionStates, ", ")
				return problem.Input("--state: unknown %q%s", unknown[0], problem.Nearest(unknown[0], transactionStates, otherwise))
			}
			return nil
		}, func(s *session, _ []string) error {
			listed, err := s.admin.ListTransactions(s.ctx, nil, states)
			if err = s.partly("the transactions", err); err != nil {
				return err
			}
			s.checkCoordinators(ops.TransactionsTopic, "some transactions")
			view := transactionList{Transactions: []transactionRow{}}
			for _, t := range listed.Sorted() {
				view.Transactions = append(view.Transactions, transactionRow{t.TxnID, t.State, t.ProducerID, t.Coordinator})
			}
			return s.show(view)
		}),
	}
	cmd.Flags().StringSliceVar(&states, "state", nil, "only those in these `states`")
	completeFlag(cmd, "state", words(transactionStates...))
	return cmd
}

type transactionPartition struct {
	Topic     string `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Partition int32  `json:"partition" head:"PARTITION" doc:"number of the partition"`
}

type transactionDescription struct {
	ID          string                 `json:"id" head:"Transactional id" doc:"the producer's transactional.id"`
	State       string                 `json:"state" head:"State" doc:"its state"`
	Producer    int64                  `json:"producer" head:"Producer" doc:"the producer id"`
	Epoch       int16                  `json:"epoch" head:"Epoch" doc:"its epoch; an older one is fenced"`
	Started     *show.Instant          `json:"started" head:"Started" doc:"when it began, in milliseconds since 1970; null when none is open"`
	Timeout     show.Millis            `json:"timeout" head:"Timeout" doc:"transaction.timeout.ms: after that the coordinator aborts it"`
	Coordinator int32                  `json:"coordinator" head:"Coordinator" doc:"id of its coordinator"`
	Partitions  []transactionPartition `json:"partitions" doc:"the partitions in the open transaction"`
}

type transactionDescriptions struct {
	Transactions []transactionDescription `json:"transactions" doc:"the transactions by transactional id"`
}

func (v transactionDescriptions) Text(t *show.Text) {
	for _, d := range v.Transactions {
		t.Gap()
		t.Fields(d)
		t.Gap()
		t.Table(d.Partitions, "no partition is in an open transaction")
	}
}

func (a *App) transactionDescribeCommand() *cobra.Command {
	return &cobra.Command{
		Use: "describe ID...", Short: "Show when a transaction began and which partitions it includes",
		Args: atLeastOne("ID"), ValidArgsFunction: a.completeTransactions,
		RunE: a.connected(func(s *session, args []string) error {
			view := transactionDescriptions{Transactions: []transactionDescription{}}
			for _, id := range args {
				d, err := s.transaction(id)
				if err != nil {
					return err
				}
				view.Transactions = append(view.Transactions, describeTransaction(&d))
			}
			return s.show(view)
		}),
	}
}

// transaction describes one transactional id; one that does not exist is an error with
// the nearest one.
func (s *session) transaction(id string) (kadm.DescribedTransaction, error) {
	var d kadm.DescribedTransaction
	err := s.WithCoordinator(func() error {
		described, err := s.admin.DescribeTransactions(s.ctx, id)
		d = described[id]
		return cmp.Or(err, d.Err)
	})
	if errors.Is(err, kerr.TransactionalIDNotFound) {
		// Only for the suggestion: without it the error is still said.
		if all, listErr := s.admin.ListTransactions(s.ctx, nil, nil); listErr == nil {
			return d, problem.Missing("transactional id %q does not exist%s", id,
				problem.Nearest(id, all.TransactionalIDs(), "brokerctl transaction list shows those that do"))
		}
	}
	return d, ops.Refusal(fmt.Sprintf("describe transaction %q", id), err, "")
}

func describeTransaction(d *kadm.DescribedTransaction) transactionDescription {
	out := transactionDescription{
		ID: d.TxnID, State: d.State, Producer: d.ProducerID, Epoch: d.ProducerEpoch, Timeout: show.Millis(d.TimeoutMillis),
		Coordinator: d.Coordinator, Partitions: []transactionPartition{},
	}
	if d.StartTimestamp >= 0 {
		out.Started = new(show.Instant(d.StartTimestamp))
	}
	for _, t := range d.Topics.Sorted() {
		for _, p := range t.Partitions {
			out.Partitions = append(out.Partitions, transactionPartition{t.Topic, p})
		}
	}
	return out
}

type transactionResult struct {
	ID     string `json:"id" doc:"the transactional id"`
	Result string `json:"result" doc:"a description of what was done"`
}

type transactionResults struct {
	Results []transactionResult `json:"results" doc:"the result for each transaction"`
}

func (r transactionResults) Text(t *show.Text) {
	for _, result := range r.Results {
		t.Line("%s: %s", result.ID, result.Result)
	}
}

func (a *App) transactionAbortCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "abort ID...", Short: "Abort open transactions and fence their producers",
		Long: "Abort the open transaction of each transactional id, for example after its producer has died:\nread_committed " +
			"consumers are blocked until the transaction ends. A live producer is fenced.",
		Args: atLeastOne("ID"), ValidArgsFunction: a.completeTransactions,
		Example: "  brokerctl transaction abort payments-3 --confirm payments-3",
		RunE: a.connected(func(s *session, args []string) error {
			if err := s.ConfirmAbort(args, s.transaction); err != nil {
				return err
			}
			var view transactionResults
			for _, id := range args {
				if err := s.fence(id); err != nil {
					if len(view.Results) > 0 {
						err = cmp.Or(s.show(view), err)
					}
					return err
				}
				view.Results = append(view.Results, transactionResult{id, "aborted, and its producer is fenced"})
			}
			return s.show(view)
		}),
	}
	addConfirmFlag(cmd)
	return cmd
}

// fenceTimeoutMillis is the transaction.timeout.ms of the producer that fences others; it
// begins no transaction.
const fenceTimeoutMillis = 60_000

// fence does what another producer with the same id does when it starts.
func (s *session) fence(id string) error {
	err := s.WithCoordinator(func() error {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = &id, fenceTimeoutMillis
		resp, err := req.RequestWith(s.ctx, s.client)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(resp.ErrorCode)
	})
	return ops.Refusal(fmt.Sprintf("abort transaction %q", id), err, "")
}

func (a *App) completeTransactions(cmd *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	return a.fromCluster(func(s *session) ([]string, error) {
		listed, err := s.admin.ListTransactions(s.ctx, nil, nil)
		return listed.TransactionalIDs(), err
	})(cmd, args, word)
}
