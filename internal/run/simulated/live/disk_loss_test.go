package live

import "testing"

// Goal: only the loss of a disk kills its node. Any other event reaches the loader as the user has written it.
func TestOnlyALostDiskKillsItsNode(t *testing.T) {
	for text, want := range map[string]bool{
		"{fault: disk, lose: true, target: {node: broker-1}}":  true,
		"{fault: disk, lose: false, target: {node: broker-1}}": false,
		"{fault: disk, full: true, target: {node: broker-1}}":  false,
		"{fault: pause, lose: true, target: {node: broker-1}}": false,
	} {
		rewritten, loses := killInsteadOfLoss(text)
		kills := scalarOf(outlineOf(rewritten).Get("fault")) == "kill"
		if loses != want || kills != want || !want && rewritten != text {
			t.Errorf("%s became %s, and loses is %v", text, rewritten, loses)
		}
	}
}
