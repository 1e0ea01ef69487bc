package serve

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/reports"
)

// marksMax is how many of the newest marks are kept.
const marksMax = 1000

func (s *Server) mark(r *request) error {
	m := s.marks
	now := map[*live.Cluster]*live.Mark{}
	for _, c := range m.clusters {
		now[c] = c.Mark()
	}
	m.mu.Lock()
	m.last++
	number := m.last
	m.byNumber[number] = now
	delete(m.byNumber, number-marksMax)
	m.mu.Unlock()
	return reply(r, map[string]int{"mark": number})
}

// since is the mark that a request names. Without one, or with 0, it is the start of the cluster.
func (s *Server) since(r *request) (*live.Mark, error) {
	text := r.URL.Query().Get("since")
	if !r.URL.Query().Has("since") || text == "0" {
		return s.cluster.Beginning(), nil
	}
	number, _ := strconv.Atoi(text) // no mark has the number 0
	s.marks.mu.Lock()
	defer s.marks.mu.Unlock()
	if m := s.marks.byNumber[number][s.cluster]; m != nil {
		return m, nil
	}
	return nil, &live.NotFoundError{Text: fmt.Sprintf("there is no mark %q; POST /marks sets one, and the last %d are kept", text, marksMax)}
}

type processedBody struct {
	Topic     string `json:"topic"`
	Partition *int32 `json:"partition"`
	Offset    *int64 `json:"offset"`
}

func (s *Server) processed(r *request) error {
	const example = `{"topic": "orders", "partition": 0, "offset": 7}`
	body, err := decode[processedBody](r, bodyBytesMax, example)
	if err != nil {
		return err
	}
	if body.Partition == nil || body.Offset == nil || *body.Partition < 0 || *body.Offset < 0 {
		return errors.New("a record has a topic, a partition and an offset, as in " + example)
	}
	if _, err := s.cluster.Topic(body.Topic); err != nil {
		return err
	}
	s.cluster.Processed(body.Topic, *body.Partition, *body.Offset)
	return reply(r, body)
}

// expectBody says what is expected of the clients. What it leaves out is as in the scenario's expect.program.
type expectBody struct {
	NoDuplicates *bool       `json:"no_duplicates"`
	NoReordering *bool       `json:"no_reordering"`
	AllowSkipped *bool       `json:"allow_skipped"`
	AllowLoss    *bool       `json:"allow_loss"`
	AllowLag     bool        `json:"allow_lag"`
	Settle       scalar      `json:"settle"`
	Work         []live.Work `json:"work"`

	AllowUnsafeCommits *bool `json:"allow_unsafe_commits"`
	AllowDeadLetters   *bool `json:"allow_dead_letters"`
}

func (s *Server) expectations(body *expectBody) (x *live.Expectations, err error) {
	either := func(given *bool, otherwise bool) bool { return given != nil && *given || given == nil && otherwise }
	x = &live.Expectations{AllowLag: body.AllowLag, Progress: s.progress()}
	x.Expect = program.Expect{
		NoDuplicates: either(body.NoDuplicates, s.defaults.Duplicated == "none"),
		NoReordering: either(body.NoReordering, s.defaults.Reordered == "none"),
		AllowSkipped: either(body.AllowSkipped, s.defaults.Skipped == "allowed"),
		AllowLoss:    either(body.AllowLoss, s.defaults.Lost == "allowed"),

		AllowUnsafeCommits: either(body.AllowUnsafeCommits, s.defaults.UnsafeCommits == "allowed"),
		AllowDeadLetters:   either(body.AllowDeadLetters, s.defaults.DeadLetters == "allowed"),
	}
	x.Advice = program.Advice{
		AllowSkipped:    "If that is intended, set allow_skipped (allowSkipped in Java).",
		FailOnDuplicate: "With no_duplicates (noDuplicates in Java) this is a failure.",
		DeclareWork:     "Declare its work to check that.",

		AllowUnsafeCommits: "If the code uses an outbox, set allow_unsafe_commits (allowUnsafeCommits in Java).",
		AllowDeadLetters:   "If that is intended, set allow_dead_letters (allowDeadLetters in Java).",
	}
	x.AdviceOnLag = "If that is intended, close the consumer before the test ends, or set allow_lag (allowLag in Java)."
	if body.Settle != "" {
		if x.Settle, err = parseDuration("settle", string(body.Settle)); err != nil {
			return nil, err
		}
		x.Settle = max(x.Settle, time.Millisecond)
	}
	for i, w := range body.Work {
		if s.name != "" && strings.Contains(w.From+w.To, "/") {
			return nil, fmt.Errorf("work[%d]: serve checks work within one cluster; post plain topic names to that cluster's url, "+
				"or check work between clusters with simrun exec", i)
		}
		if err := x.AddWork(w); err != nil {
			return nil, fmt.Errorf("work[%d]: %w", i, err)
		}
	}
	return x, nil
}

// progressEvery is how often a wait says what it waits for.
const progressEvery = 10 * time.Second

func (s *Server) progress() func(string, time.Duration) {
	last := time.Now()
	return func(pending string, waited time.Duration) {
		if s.log != nil && time.Since(last) >= progressEvery {
			last = time.Now()
			s.log(fmt.Sprintf("waiting for %s: %s", waited.Round(time.Second), pending))
		}
	}
}

type waitBody struct {
	expectBody
	Groups []string `json:"groups"`
}

func (s *Server) waitForWork(r *request) error {
	since, sinceErr := s.since(r)
	body, err := decode[waitBody](r, bodyBytesMax, `{"groups": ["billing"], "settle": "20s"}`)
	if err := errors.Join(sinceErr, err); err != nil {
		return err
	}
	x, err := s.expectations(&body.expectBody)
	if err == nil {
		err = s.cluster.WaitForWork(r.Context(), since, x, body.Groups)
	}
	if err != nil {
		return err
	}
	return reply(r, map[string]bool{"done": true})
}

type verdictReply struct {
	Verdict reports.Verdict  `json:"verdict"`
	Report  string           `json:"report"`
	Program *reports.Program `json:"program"`
	Faults  []reports.Fault  `json:"faults"`
	// Clusters has the verdict of each of several clusters.
	Clusters map[string]verdictReply `json:"clusters,omitempty"`
}

func (s *Server) verdict(r *request) error {
	_, sinceErr := s.since(r)
	body, err := decode[expectBody](r, bodyBytesMax, `{"no_duplicates": true, "work": [{"from": "orders", "to": "invoices"}]}`)
	if err := errors.Join(sinceErr, err); err != nil {
		return err
	}
	check := s.checkCluster
	if s.several != nil {
		check = s.checkSeveral
	}
	out, err := check(r, body)
	if err != nil {
		return err
	}
	return reply(r, out)
}

func (s *Server) checkCluster(r *request, body expectBody) (verdictReply, error) {
	since, sinceErr := s.since(r)
	x, err := s.expectations(&body)
	if err := errors.Join(sinceErr, err); err != nil {
		return verdictReply{}, err
	}
	result := s.cluster.Check(r.Context(), since, x)
	if warning := s.Warning(); warning != "" {
		result.Program.NotChecked = append(result.Program.NotChecked, warning)
	}
	if s.name != "" {
		result.Program.NotChecked = append(result.Program.NotChecked, "whether records reach another cluster. simrun exec checks that.")
	}
	verdict := result.Program.Verdict()
	report := strings.ToUpper(string(verdict)) + "\n" + result.Text("the test began")
	return verdictReply{Verdict: verdict, Report: report, Program: result.Program, Faults: append([]reports.Fault{}, result.Faults...)}, nil
}
