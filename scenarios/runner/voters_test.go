package runner

import (
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/reports"
)

func wantVoters(t *testing.T, image *meta.Image, want ...int32) {
	t.Helper()
	var got []int32
	for _, v := range image.Quorum.Voters {
		got = append(got, v.ID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the voters are %v, want %v", got, want)
	}
}

// Goal: an operator replaces every controller while the load goes on, and the new controllers then handle the crash of a broker.
func TestAllControllersAreReplaced(t *testing.T) {
	timeline := "{ at: 2s, operator: add_controllers, zones: [a, b, c] }, { at: 25s, for: 15s, fault: kill, target: { node: broker-1 } }"
	for n := 1; n <= 3; n++ {
		timeline += fmt.Sprintf(", { at: %ds, operator: decommission, target: { node: controller-%d } }", 5+5*n, n)
	}
	res, image := runOperated(t, operatedKeys{timeline: timeline})
	wantReasons(t, res)
	wantVoters(t, image, 1004, 1005, 1006)
	if leader := image.Partition("orders", 0).Leader; leader != 2 {
		t.Errorf("broker %d leads orders-0", leader)
	}
}

// Goal: a controller with a new disk does not vote. So the loss of a second voter stops the quorum, unless an operator has
// replaced the first.
func TestLostVoter(t *testing.T) {
	const faults = `{ at: 2s, for: 2s, fault: kill, target: { node: controller-1 } },
		{ at: 3s, fault: disk, target: { node: controller-1 }, lose: true }, { at: 20s, fault: kill, target: { node: controller-2 } },
		{ at: 25s, for: 15s, fault: kill, target: { node: broker-1 } }`
	const replacement = ", { at: 5s, operator: replace_controller, target: { node: controller-1 } }"
	res, image := runOperated(t, operatedKeys{timeline: faults + replacement})
	wantReasons(t, res)
	wantVoters(t, image, 1001, 1002, 1003)

	res, image = runOperated(t, operatedKeys{cluster: "controllers: { count: 3, quorum: dynamic }", timeline: faults})
	if leader := image.Partition("orders", 0).Leader; res.Verdict != reports.Fail || leader != 1 {
		t.Errorf("%s, and broker %d leads orders-0: %q", res.Verdict, leader, res.ReasonTexts())
	}
}
