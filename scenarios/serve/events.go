package serve

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
)

type statusReply struct {
	BootstrapServers string `json:"bootstrap_servers"`
	Healthy          bool   `json:"healthy"`
	Problem          string `json:"problem,omitempty"`

	Clusters map[string]Addresses `json:"clusters,omitempty"`
}

func (s *Server) status(r *request) error {
	clusters, err := s.Clusters("http://" + r.Host)
	if err != nil {
		return err
	}
	problem := ""
	for _, c := range s.covered() {
		if own := c.cluster.Problem(); own != "" {
			problem = c.place() + own
		}
	}
	return reply(r, statusReply{s.BootstrapServers(), problem == "", problem, clusters})
}

func (s *Server) waitHealthy(r *request) error {
	limit, err := r.timeout(live.DefaultSettle)
	if err == nil {
		err = s.waitForAll(r.Context(), limit)
	}
	if err != nil {
		return err
	}
	return reply(r, statusReply{BootstrapServers: s.BootstrapServers(), Healthy: true})
}

type eventReply struct {
	Event   int    `json:"event"`
	What    string `json:"what"`
	Waiting bool   `json:"waiting"`
	Hits    int    `json:"hits"`
}

func replyEvent(r *request, e *live.Event) error {
	status := e.Status()
	return reply(r, eventReply{e.Number, status.What, status.Waiting, status.Hits})
}

func (s *Server) inject(r *request) error {
	text, err := r.body(bodyBytesMax)
	if err != nil {
		return err
	}
	if strings.TrimSpace(string(text)) == "" {
		return fmt.Errorf("the body is empty; post an event such as %s", "{ fault: kill, target: { leader_of: orders/0 } }")
	}
	e, err := s.cluster.Inject(string(text))
	if err != nil {
		return err
	}
	return replyEvent(r, e)
}

type failureBody struct {
	live.Failure
	API   scalar `json:"api"`
	Error scalar `json:"error"`
}

func (s *Server) fail(r *request) error {
	body, err := decode[failureBody](r, bodyBytesMax, `{"api": "Produce", "error": "NOT_ENOUGH_REPLICAS", "topic": "orders", "times": 2}`)
	if err != nil {
		return err
	}
	body.Failure.API, body.Failure.Error = string(body.API), string(body.Error)
	e, err := s.cluster.Fail(body.Failure)
	if err != nil {
		return err
	}
	return replyEvent(r, e)
}

func (s *Server) findEvent(r *request) (*live.Event, error) {
	number, _ := strconv.Atoi(r.PathValue("event")) // no event has the number 0
	if e := s.cluster.Event(number); e != nil {
		return e, nil
	}
	return nil, &live.NotFoundError{Text: fmt.Sprintf("there is no event %q; events are numbered from 1", r.PathValue("event"))}
}

// event waits for the event's beginning if the request has a timeout.
func (s *Server) event(r *request) error {
	e, err := s.findEvent(r)
	if err != nil {
		return err
	}
	limit, err := r.timeout(-1)
	if err == nil && limit >= 0 {
		err = e.Wait(r.Context(), limit)
	}
	if err != nil {
		return err
	}
	return replyEvent(r, e)
}

func (s *Server) heal(r *request) error {
	e, err := s.findEvent(r)
	if err != nil {
		return err
	}
	e.Heal()
	return replyEvent(r, e)
}

// healAll waits for the recovery, so that what comes next finds all replicas in sync. A timeout of 0 does not wait.
func (s *Server) healAll(r *request) error {
	limit, err := r.timeout(live.DefaultSettle)
	if err != nil {
		return err
	}
	for _, c := range s.covered() {
		c.cluster.Heal()
	}
	if limit == 0 {
		return s.status(r)
	}
	return s.waitHealthy(r)
}
