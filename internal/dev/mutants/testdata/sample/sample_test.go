package sample

import "testing"

func TestPasses(t *testing.T) {
	if !passes(1, 1, false) || passes(2, 1, false) {
		t.Error("the limit is wrong")
	}
}

func TestWorstIsPositive(t *testing.T) {
	if Worst(1, 2) <= 0 || replicas() != 3 {
		t.Error("the worst value is not positive, or the replicas are wrong")
	}
}

func TestBillOfOneBroker(t *testing.T) {
	if bill(1, 30, 1) != 30 {
		t.Error("the bill is wrong")
	}
}

func TestRestart(t *testing.T) {
	passes, failures, restarts := []int{1}, []int{2}, map[string]int{}
	restart(&passes, &failures, restarts)
	if failures != nil || restarts["all"] != 1 {
		t.Error("the restart keeps a failure, or is not counted")
	}
}
