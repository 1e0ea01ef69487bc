//go:build linux && amd64

package kafkanodes

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/kafka/frame"
	"github.com/windtunnel/windtunnel/internal/run/lockstep"
)

// storeProperties give Kafka the plugin SimulatedStore.java of package kafkajvm. The metadata of the segments is Kafka's own business.
const storeProperties = `remote.log.storage.manager.class.name=SimulatedStore
remote.log.metadata.manager.listener.name=PLAINTEXT
`

// storeAddress is where that plugin connects. It exists only inside the machine.
var storeAddress = netip.MustParseAddrPort("10.3.0.1:80")

// storeConn is a connection from the plugin, with one request for the simulated object store. It implements lockstep.Peer.
type storeConn struct {
	process *jvm
	socket  *lockstep.Conn
	unread  frame.Splitter
}

// Deliver implements lockstep.Peer. SimulatedStore.java has the layout of a request.
func (c *storeConn) Deliver(data []byte) {
	c.unread.Add(data)
	request := c.unread.Frame()
	if request == nil {
		return
	}
	p, r := c.process, kbin.Reader{Src: request[frame.PrefixBytes:]}
	op := edge.StoreOp{Kind: edge.StoreOpKind(r.Int8()), Key: r.String(), Offset: r.Int64(), Length: r.Int64()}
	op.Path, op.Tail = simulatedPath(strings.TrimPrefix(r.String(), lockstep.DiskDir+"/")), append([]byte(nil), r.Src...)
	p.lastToken++
	op.Token.B = p.lastToken
	p.storeCalls[p.lastToken] = c.socket
	p.storeOps = append(p.storeOps, op)
	p.cluster.World.Wake(p.id)
}

func (*storeConn) IsFull() bool { return false }
func (c *storeConn) End()       { c.socket.End() }
func (*storeConn) Reset()       {}

// finishStoreCall responds with the number of the error, and then the bytes of a get or the text of that error.
func (p *jvm) finishStoreCall(r *edge.StoreResult) {
	socket := p.storeCalls[r.Token.B]
	delete(p.storeCalls, r.Token.B)
	body := []byte(r.Failure())
	if r.Data != nil {
		defer r.Data.Release()
		body = r.Data.Bytes()
	}
	socket.Deliver(append(binary.BigEndian.AppendUint32([]byte{byte(r.Err)}, uint32(len(body))), body...))
}
