package remotelog

// UsageTag is the tagged field of a partition in a DescribeLogDirs response that holds a Usage. Other clients skip the field.
const UsageTag = 32000

// Usage is what a tiered replica knows about its records in the object store.
type Usage struct {
	RemoteBytes, RemoteSegments int64
	// The lag is the closed local segments that are not uploaded yet.
	LagBytes, LagSegments int64
}

// Plus returns the usage of two partitions together.
func (u Usage) Plus(v Usage) Usage {
	return Usage{u.RemoteBytes + v.RemoteBytes, u.RemoteSegments + v.RemoteSegments, u.LagBytes + v.LagBytes, u.LagSegments + v.LagSegments}
}

// AppendTo encodes the usage.
func (u *Usage) AppendTo(b []byte) []byte {
	return appendNumbers(b, u.RemoteBytes, u.RemoteSegments, u.LagBytes, u.LagSegments)
}

// Decode reads the usage.
func (u *Usage) Decode(b []byte) error {
	d := newDecoder(b)
	*u = Usage{d.natural(), d.natural(), d.natural(), d.natural()}
	return d.finish()
}

// UploadState is what a leader's next upload waits for.
type UploadState uint8

// The states.
const (
	UploadIdle UploadState = iota // no segment is due, or the partition's task has not run yet
	UploadAwaitsCopier
	UploadAwaitsQuota
	UploadAwaitsCatalog
	UploadStoring
)
