// Package wait lets the parts of a real run pass time until the run ends.
package wait

import (
	"context"
	"time"
)

// Sleep waits for a duration. It returns false if the context has ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
