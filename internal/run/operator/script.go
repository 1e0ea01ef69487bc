// Package operator has an operator's actions as scripts of admin requests. A script learns about the cluster only from the responses,
// so it works with any broker that speaks Kafka's protocol.
//
// A script does no I/O and reads no clock. Package simfault runs it in a simulation, and package realfault on real processes.
package operator

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Script is an action in progress. Its driver sends the request of Next, gives the response to Handle, pauses, and begins again.
type Script interface {
	// Next returns the request to send now. The driver chooses its version.
	Next() Request
	// Handle takes the response, or nil if none came, and reports whether the action is complete. An error ends the
	// action: it is a NoEffect or a *Refusal.
	Handle(kmsg.Response) (isComplete bool, err error)
	// Pending says what the action still waits for, as the end of a sentence such as "at the end of the run, ...".
	Pending() string
}

// Request is an admin request and its receiver.
type Request struct {
	kmsg.Request
	Broker int32 // a node id, or AnyBroker
}

// AnyBroker receives the requests that every broker serves or forwards to the controller.
const AnyBroker int32 = -1

// timeoutMillis is how long the cluster may work on one request.
const timeoutMillis = 30_000

// NoEffect says why an action changed nothing.
type NoEffect string

func (why NoEffect) Error() string { return string(why) }

// Refusal is an error code that no retry cures.
type Refusal struct {
	What string // such as "delete orders"
	Code int16
}

func (r *Refusal) Error() string {
	return fmt.Sprintf("the cluster refused to %s: %s", r.What, kerr.TypedErrorForCode(r.Code).Message)
}

// outcome reads the error code of a request that is repeated until it succeeds.
func outcome(code int16, what string) (succeeded bool, err error) {
	if code == 0 || kerr.TypedErrorForCode(code).Retriable {
		return code == 0, nil
	}
	return false, &Refusal{What: what, Code: code}
}
