package show

import "strconv"

// Count is a sum over partitions. It is unknown if one of them is missing.
type Count struct {
	Sum     int64
	Unknown bool
}

// Add includes another count.
func (c *Count) Add(other Count) { c.Sum, c.Unknown = c.Sum+other.Sum, c.Unknown || other.Unknown }

// Total converts the count for a view.
func (c Count) Total() Total {
	if c.Unknown {
		return unknownTotal
	}
	return Total(c.Sum)
}

// Total is a Count as a view holds it: if unknown, null in JSON and "unknown" in text.
type Total int64

const unknownTotal Total = -1 << 63

func (t Total) String() string {
	if t == unknownTotal {
		return "unknown"
	}
	return strconv.FormatInt(int64(t), 10)
}

// MarshalJSON implements json.Marshaler.
func (t Total) MarshalJSON() ([]byte, error) {
	if t == unknownTotal {
		return []byte("null"), nil
	}
	return []byte(t.String()), nil
}
