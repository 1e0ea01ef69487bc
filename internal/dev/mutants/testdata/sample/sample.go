// Package sample has rules that its tests cover only in part.
package sample

func passes(lost, limit int, stopped bool) bool {
	return lost <= limit && !stopped
}

func Worst(a, b int) int { return max(a, b) }

func replicas() int { return 3 }

func bill(brokers, price, months int) int { return brokers * price / months }

func restart(passes, failures *[]int, restarts map[string]int) {
	*passes, *failures = nil, nil
	restarts["all"]++
}
