package remotelog

import "github.com/twmb/franz-go/pkg/kbin"

// The private API keys between brokers. Their version is 0.
const (
	KeyCatalog      int16 = 32002 // CatalogRequest, CatalogResponse
	KeyRestorePoint int16 = 32003 // RestoreRequest, RestoreResponse
)

// Version says how much of a catalog a replica has. A coordinator draws a new Load each time that it loads the catalog.
type Version struct{ Load, Changes int64 }

// CatalogRequest reads a partition's catalog from its coordinator. With an Owner it first writes the owner and the changes.
type CatalogRequest struct {
	Partition PartitionID
	Known     Version
	Owner     *Owner
	Begin     []*Segment
	// Renew has uploads that go on, or that begin again.
	Renew, Finish, Delete []SegmentID
}

// AppendTo encodes the request.
func (r *CatalogRequest) AppendTo(b []byte) []byte {
	b = appendNumbers(appendPartition(b, r.Partition), r.Known.Load, r.Known.Changes)
	if r.Owner == nil {
		return b
	}
	b = appendList(r.Owner.AppendTo(b), r.Begin, appendSegment)
	for _, ids := range [][]SegmentID{r.Renew, r.Finish, r.Delete} {
		b = appendList(b, ids, appendSegmentID)
	}
	return b
}

// Decode reads the request.
func (r *CatalogRequest) Decode(b []byte) error {
	d := newDecoder(b)
	*r = CatalogRequest{Partition: d.partition(), Known: Version{d.Varlong(), d.natural()}}
	if len(d.Src) > 0 {
		r.Owner, r.Begin = d.owner(), readList(d, d.segment)
		r.Renew, r.Finish, r.Delete = readList(d, d.segmentID), readList(d, d.segmentID), readList(d, d.segmentID)
	}
	for _, s := range r.Begin {
		d.require(s.State == CopyStarted)
	}
	return d.finish()
}

// CatalogResponse has the whole catalog, or the segments that have changed since the version in the request.
type CatalogResponse struct {
	ErrorCode int16
	Version   Version
	IsWhole   bool
	Segments  []*Segment
}

// AppendTo encodes the response.
func (r *CatalogResponse) AppendTo(b []byte) []byte {
	b = appendNumbers(kbin.AppendInt16(b, r.ErrorCode), r.Version.Load, r.Version.Changes)
	return appendList(kbin.AppendBool(b, r.IsWhole), r.Segments, appendSegment)
}

// Decode reads the response.
func (r *CatalogResponse) Decode(b []byte) error {
	d := newDecoder(b)
	*r = CatalogResponse{d.Int16(), Version{d.Varlong(), d.natural()}, d.Bool(), readList(d, d.segment)}
	return d.finish()
}

// RestoreRequest is sent to the leader by a follower whose next offset is only in the object store.
type RestoreRequest struct {
	Partition   PartitionID
	LeaderEpoch int32
	// SkipsUploaded is set if the follower copies only what the leader has not uploaded yet (KIP-1023).
	SkipsUploaded bool
}

// AppendTo encodes the request.
func (r *RestoreRequest) AppendTo(b []byte) []byte {
	return kbin.AppendBool(kbin.AppendInt32(appendPartition(b, r.Partition), r.LeaderEpoch), r.SkipsUploaded)
}

// Decode reads the request.
func (r *RestoreRequest) Decode(b []byte) error {
	d := newDecoder(b)
	*r = RestoreRequest{d.partition(), d.Int32(), d.Bool()}
	return d.finish()
}

// RestoreResponse names the segment at whose end the follower begins its local log.
type RestoreResponse struct {
	LogStart int64
	// Segment is nil if the follower must fetch again.
	Segment *Segment
}

// AppendTo encodes the response.
func (r *RestoreResponse) AppendTo(b []byte) []byte {
	b = appendNumbers(b, r.LogStart)
	if r.Segment != nil {
		b = appendSegment(b, r.Segment)
	}
	return b
}

// Decode reads the response.
func (r *RestoreResponse) Decode(b []byte) error {
	d := newDecoder(b)
	*r = RestoreResponse{LogStart: d.natural()}
	if len(d.Src) > 0 {
		r.Segment = d.segment()
	}
	return d.finish()
}
