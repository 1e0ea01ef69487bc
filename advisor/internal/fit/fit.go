// Package fit compares a simulation of a cluster's peak with what the cluster's metrics show, and fits the speed of the brokers'
// processors to them. It changes nothing else, and says where the model or the fit may be too kind.
package fit

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	// Below idleCores, a JVM's own work and its exporter take much of a broker's processor time.
	idleCores = 0.2
	// tolerance is the error in processor time that needs no fit.
	tolerance = 0.1
	// Past these speeds, something other than the processor must differ.
	speedMin, speedMax = 0.25, 2.0
	// With extraRequests times the measured requests, a faster processor would hide them, and make every byte too cheap.
	extraRequests = 1.5
	// roundsMax bounds the simulations after the first. A slower broker gets fewer and larger fetches, so one step falls short.
	roundsMax = 3
)

// Prediction is what a simulation of the peak takes of the brokers.
type Prediction struct {
	importer.Usage
	// KeepsUp is set if the simulated brokers have accepted the load.
	KeepsUp bool
}

// Predictor simulates the peak with processors that are so many times as fast as the scenario's.
type Predictor func(speed float64) (Prediction, error)

// To returns the comparison of the predictions with the measured usage, and the speed that fits.
func To(measured importer.Usage, predict Predictor) (importer.Fit, error) {
	if measured == (importer.Usage{}) {
		return importer.Fit{Summary: []string{"The metrics have nothing with which to check the model: no processor time and no requests."}}, nil
	}
	first, err := predict(1)
	if err != nil {
		return importer.Fit{}, err
	}
	fit := importer.Fit{Summary: []string{comparison(first, measured)}}
	last := first
	switch {
	case measured.Cores == 0:
		fit.Summary = append(fit.Summary, "cpu_speed is not fitted, because the metrics lack the brokers' processor time.")
	case measured.Cores < idleCores:
		fit.Summary = append(fit.Summary, "cpu_speed is not fitted, because the brokers are almost idle.")
	case !first.KeepsUp: // its processor time is that of a smaller load
		fit.Summary = append(fit.Summary, "cpu_speed is not fitted.")
	case isClose(first.Cores, measured.Cores):
		fit.Summary = append(fit.Summary, "cpu_speed needs no fit.")
	case first.Cores > measured.Cores && measured.ProduceRequests > 0 && first.ProduceRequests > extraRequests*measured.ProduceRequests:
		fit.Summary = append(fit.Summary, "cpu_speed is not fitted, because the model's extra requests may explain its processor time.")
	default:
		if fit.Speed, last, err = fitSpeed(measured.Cores, first, predict); err != nil {
			return importer.Fit{}, err
		}
		text := fmt.Sprintf("Fitted: cpu_speed × %.2f, with which the model takes %.2f cores.", fit.Speed, last.Cores)
		switch {
		case fit.Speed < 1:
			fit.Summary = append(fit.Summary, text)
		case last.Cores > first.Cores/math.Sqrt(fit.Speed): // followers and consumers fetch again as soon as they can
			fit.Speed, last = 0, first
			fit.Summary = append(fit.Summary, "cpu_speed is not fitted, because faster processors hardly lower the model's use of them.")
		default:
			fit.Warnings = append(fit.Warnings, text+" That makes every result kinder than the unfitted model's.")
		}
	}
	fit.Warnings = append(fit.Warnings, doubts(last, measured)...)
	return fit, nil
}

func isClose(predicted, measured float64) bool { return math.Abs(predicted/measured-1) <= tolerance }

func fitSpeed(cores float64, first Prediction, predict Predictor) (speed float64, last Prediction, err error) {
	speed, last = 1, first
	for range roundsMax {
		next := math.Round(100*min(max(speed*last.Cores/cores, speedMin), speedMax)) / 100
		if next == speed || isClose(last.Cores, cores) {
			break
		}
		speed = next
		if last, err = predict(speed); err != nil {
			return 0, last, err
		}
	}
	return speed, last, nil
}

// comparison is one line, with each predicted value before the measured one.
func comparison(p Prediction, measured importer.Usage) string {
	var parts []string
	add := func(format string, predicted, measured float64, text func(float64) string) {
		if predicted > 0 && measured > 0 {
			parts = append(parts, fmt.Sprintf(format, text(predicted), text(measured)))
		}
	}
	digits := func(count int) func(float64) string {
		return func(v float64) string { return fmt.Sprintf("%.*f", count, v) }
	}
	add("%s (%s) cores on the busiest broker", p.Cores, measured.Cores, digits(2))
	add("%s (%s) on the network", p.NetworkBytes, measured.NetworkBytes, func(v float64) string { return reports.BytesText(int64(v)) + "/s" })
	add("%s (%s) Produce requests/s", p.ProduceRequests, measured.ProduceRequests, func(v float64) string { return plural.Number(int64(v)) })
	add("%s (%s) ms for one in the median", p.ProduceMillis, measured.ProduceMillis, digits(1))
	return "Simulated (and measured) at that peak: " + cmp.Or(strings.Join(parts, ", "), "no figure that both have") + "."
}

// doubts names the figures in which the final model is still kinder than the cluster, and a model that cannot carry the load.
func doubts(p Prediction, measured importer.Usage) (texts []string) {
	if !p.KeepsUp {
		return []string{"The simulated brokers fall behind at a peak that yours carried. Check the scenario's machines and network, " +
			"num.replica.fetchers and the socket buffers."}
	}
	if measured.Cores >= idleCores && p.Cores < (1-2*tolerance)*measured.Cores {
		texts = append(texts, fmt.Sprintf("Your busiest broker takes %.1f times the model's processor time, so the results are too kind. "+
			"Look for TLS, compression, or clients that the scenario lacks.", measured.Cores/p.Cores))
	}
	if p.NetworkBytes < (1-tolerance)*measured.NetworkBytes {
		texts = append(texts, fmt.Sprintf("The model moves only %.0f%% of the measured bytes, so the results are too kind. "+
			"Check the replication factors and the groups.", 100*p.NetworkBytes/measured.NetworkBytes))
	}
	// Kafka rounds the time of a request to milliseconds.
	if p.ProduceMillis > 0 && measured.ProduceMillis > 2*p.ProduceMillis+1 {
		texts = append(texts, fmt.Sprintf("A Produce request takes %.0f ms in your brokers and %.1f ms in the model, "+
			"so the model's latencies are too low. Check cluster.network and cluster.disks.", measured.ProduceMillis, p.ProduceMillis))
	}
	return texts
}
