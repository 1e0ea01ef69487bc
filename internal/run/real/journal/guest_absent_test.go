package journal

import "testing"

// Goal: without a program, no record escapes the checks as the program's.
func TestNoGuest(t *testing.T) {
	if new(Journal).IsOfGuest("orders", -1) {
		t.Error("a record counts as the program's")
	}
}
