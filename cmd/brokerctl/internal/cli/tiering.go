package cli

import (
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// remoteColumns follow the local size of a tiered replica.
type remoteColumns struct {
	Remote    *show.Bytes `json:"remoteSize,omitempty" head:"REMOTE" doc:"bytes in the object store; only for a tiered topic of brokerd"`
	UploadLag *show.Bytes `json:"uploadLag,omitempty" head:"TO UPLOAD" doc:"bytes of closed segments that are not uploaded yet; likewise"`
}

// remoteFields are remoteColumns for a whole topic.
type remoteFields struct {
	Remote    *show.Bytes `json:"remoteSize,omitempty" head:"Remote size" doc:"bytes in the object store; only if all leaders report them"`
	UploadLag *show.Bytes `json:"uploadLag,omitempty" head:"To upload" doc:"bytes of closed segments that are not uploaded yet; likewise"`
}

func remoteColumnsOf(usage remotelog.Usage, known bool) remoteColumns {
	if !known {
		return remoteColumns{}
	}
	return remoteColumns{new(show.Bytes(usage.RemoteBytes)), new(show.Bytes(usage.LagBytes))}
}
