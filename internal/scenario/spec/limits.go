package spec

import (
	"strconv"

	"github.com/windtunnel/windtunnel/internal/scenario/traffic"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// limitsText states the limits for the reference.
func limitsText() string {
	text := "\n## Limits\n\nsimrun refuses a file that exceeds one of these limits. " +
		"The range of a single key is in that key's row below.\n\n| what | at most |\n| --- | --- |\n"
	for _, row := range []struct {
		what string
		most int64
	}{
		{"MiB in a file", yamltree.FileBytesMax >> 20}, {"bytes in a line", yamltree.LineBytesMax}, {"punctuation marks in a file", yamltree.PunctuationMax},
		{"levels of nesting", yamltree.DepthMax}, {"keys in a mapping, topics, and names in a range", yamltree.KeysMax}, {"entries without a value", yamltree.EmptyValuesMax},
		{"MiB in the paths of all values (topics.orders.config and so on)", yamltree.PathBytesMax >> 20},
		{"anchors", yamltree.AnchorsMax}, {"values that aliases, defaults and ranges add", yamltree.ExpandedMax}, {"errors reported at once", yamltree.ErrorsMax},
		{"characters in the name of a scenario, zone or client", 64}, {"brokers", brokersMax}, {"controllers in `count` or `nodes`", 9},
		{"replicas of all topics", replicasMax}, {"producers; as many consumers", clientsMax}, {"events in the timeline", eventsMax},
		{"pauses of a consumer", pausesMax}, {"measured delays of a link", delaysMax}, {"the number in a rate", quantity.RateCountMax},
		{"requests a second of `admin_storm`", stormRateMax}, {"keys of a compacted topic's producer", compactedKeysMax},
		{"segments of `history`, replicas included", historySegmentsMax}, {"records of `history`", historyRecordsMax},
		{"topics in a trace", traffic.TopicsMax}, {"MiB of a record in a trace", traffic.SizeMax >> 20},
		{"MiB of a line in a trace", traffic.LineBytesMax >> 20}, {"N of a `scale` of 1/N", scaleMax},
	} {
		digits := strconv.FormatInt(row.most, 10)
		for at := len(digits) - 3; at > 0; at -= 3 {
			digits = digits[:at] + "," + digits[at:]
		}
		text += "| " + row.what + " | " + digits + " |\n"
	}
	return text
}
