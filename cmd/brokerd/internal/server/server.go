// Package server assembles one real node: settings, data directory, sockets,
// certificates, the core and its host. It decides nothing that Kafka's protocol
// decides.
package server

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/admin"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/lossguard"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/objectstore"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/tlsfiles"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

// Options are what a node is started with.
type Options struct {
	Settings *config.Settings
	// ClusterID is given to an empty data directory; it must be that of any other.
	// Empty draws one for a node that is its own quorum.
	ClusterID string
	// DefaultClusterID is given to an empty data directory if there is no ClusterID.
	DefaultClusterID string
	// Standalone and InitialControllers name the first voters, as the flags of Kafka's format
	// tool do. The data directory remembers them.
	Standalone         bool
	InitialControllers string
	// NoInitialControllers lets a new controller join a running quorum.
	NoInitialControllers bool
	Logger               *slog.Logger
	// Dev keeps the object store in the data directory, unless a property names a store.
	Dev    bool
	OpenS3 S3Opener // nil in a program without the S3 client
	// HasDisposableData confirms every loss of data that the start may cause.
	HasDisposableData bool
}

// Server is one node that is about to run.
type Server struct {
	options   Options
	node      *broker.Node
	host      *host.Host
	listeners *listener.Set
	files     []*tlsfiles.Files
	keys      []tokenKeys
	tokens    []ownToken
	tokensMu  sync.Mutex         // of tokens, once the node runs
	admin     *admin.Server      // nil if there is none
	store     *objectstore.Guard // nil without tiered storage
	guard     *lossguard.Guard   // nil on a controller, and with Kafka's behavior
	clusterID string
	dataDir   string
	moreDirs  []logDir
}

// Open binds the node's sockets, takes its data directory and reads its
// certificates. Nothing is served before Run.
func Open(o Options) (s *Server, err error) {
	n := &o.Settings.Node
	isBroker, isController, err := roles(n)
	if err != nil {
		return nil, err
	}
	set, binds, err := listener.Parse(n, isBroker, isController)
	if err != nil {
		return nil, err
	}
	s = &Server{options: o, listeners: set}
	s.preferPlaintextBetweenBrokers()
	s.warnOfUnmappedControllers()
	security, err := s.security(binds)
	if err != nil {
		return nil, err
	}
	dir, err := dataDirectory(n, isBroker, isController)
	if err != nil {
		return nil, err
	}
	s.dataDir = dir
	moreDirs, err := furtherDirectories(n, dir, isBroker)
	if err != nil {
		return nil, err
	}
	if err := s.openStore(dir, isBroker); err != nil {
		return nil, err
	}
	var forAdmin net.Listener
	if n.AdminListener != "" {
		if forAdmin, err = net.Listen("tcp", n.AdminListener); err != nil {
			return nil, fmt.Errorf("windtunnel.admin.listener: %w", err)
		}
		defer func() {
			if err != nil {
				err = errors.Join(err, forAdmin.Close())
			}
		}()
	}
	sockets, err := bind(set, binds, o.Settings)
	if err != nil {
		return nil, err
	}
	hostConfig := host.Config{
		Dir: dir, MoreDirs: moreDirs, Logger: o.Logger, Limits: limits(o.Settings), Listeners: sockets, Security: security,
	}
	if s.store != nil {
		hostConfig.Store = s.store
	}
	s.host, err = host.Open(hostConfig)
	if err != nil {
		return nil, errors.Join(err, closeAll(sockets))
	}
	s.host.SetDiskBytes(n.LogDirsBytesMax)
	cfg, err := s.core(moreDirs, binds, isBroker, isController)
	if err != nil {
		return nil, errors.Join(err, s.host.Close())
	}
	s.node, s.clusterID = broker.New(*cfg), cfg.ClusterID
	if forAdmin != nil {
		s.admin = admin.Serve(forAdmin, s.host, s.node, n.AdminProfiles)
	}
	return s, nil
}

// core is the configuration of the core.
func (s *Server) core(moreDirs []string, binds []listener.Bind, isBroker, isController bool) (*broker.Config, error) {
	n, dir := &s.options.Settings.Node, s.dataDir
	stored, err := readIdentity(dir, int32(n.NodeID), s.options.ClusterID)
	if err != nil {
		return nil, err
	}
	if err := s.readFurtherDirs(moreDirs, stored); err != nil {
		return nil, err
	}
	in := s.quorumInput(binds, isController, stored)
	if in.recorded, err = readRecordedQuorum(dir); err != nil {
		return nil, err
	}
	q, err := in.resolve()
	if err != nil {
		return nil, err
	}
	if stored == nil && s.options.ClusterID != "" && n.QuorumVoters == "" && q.first == "" && isController {
		s.options.Logger.Warn("no property names the controllers, so this node forms a cluster of its own",
			"fix", "for a cluster of several nodes, set "+votersProperty+" and start again with an empty data directory")
	}
	seed, err := randomSeed()
	if err != nil {
		return nil, err
	}
	cfg := &broker.Config{
		NodeID: int32(n.NodeID), IsBroker: isBroker, IsController: isController,
		Listeners: *s.listeners, Voters: q.voters, BootstrapControllers: q.bootstrap, Broker: s.options.Settings.Broker,
		Overrides: described(s.options.Settings), Seed: seed, InFlightBytes: n.QueuedMaxRequestBytes, RenewsStoreMarker: s.store != nil,
	}
	if cfg.Security, err = s.sasl(); err != nil {
		return nil, err
	}
	if err := cfg.CheckSecurity(); err != nil {
		return nil, err
	}
	if isBroker && !cfg.Broker.Behavior.IsKafka() {
		o, readable := &s.options, s.readableDirs()
		s.guard, err = lossguard.Open(lossguard.Start{
			Dir: dir, MoreDirs: readable, HasOfflineDir: len(readable) < len(moreDirs),
			Settings: o.Settings, IsDisposable: o.HasDisposableData, Logger: o.Logger,
		})
		if err != nil {
			return nil, err
		}
		cfg.Admission = s.guard
	}
	// Last, since a new directory is claimed with it: a start that fails for its
	// settings must leave none taken.
	identity, err := s.claim(stored, &q)
	if err != nil {
		return nil, err
	}
	cfg.LogDirs, err = s.claimFurtherDirs(identity)
	cfg.ClusterID, cfg.Quorum = identity.ClusterID, in.dynamic()
	cfg.Quorum.Directory, cfg.Quorum.StartsDynamic = identity.DirectoryID, identity.StartsDynamic
	return cfg, err
}

// described returns the properties for DescribeConfigs, without the secrets that a URL can hold.
func described(settings *config.Settings) []config.KV {
	all := settings.Described()
	for i, kv := range all {
		if strings.HasSuffix(kv.Name, ".url") || strings.HasPrefix(kv.Name, config.ObjectStoreProperty) {
			all[i].Value = secret.Hide(kv.Value)
		}
	}
	return all
}

func (s *Server) quorumInput(binds []listener.Bind, isController bool, stored *metaProperties) *quorumInput {
	n, own := &s.options.Settings.Node, s.listeners.Of(s.listeners.Controllers)
	in := &quorumInput{
		isController: isController, self: controller.Voter{ID: int32(n.NodeID), Host: own.Host, Port: own.Port},
		voters: n.QuorumVoters, bootstrap: n.QuorumBootstrapServers, standalone: s.options.Standalone, initial: s.options.InitialControllers,
	}
	in.noInitial, in.isNew = s.options.NoInitialControllers, stored == nil
	in.isAdvertised = strings.Contains(strings.ToUpper(n.AdvertisedListeners), strings.ToUpper(own.Name)+"://")
	if stored != nil {
		in.stored, in.self.Directory = stored.Voters, stored.DirectoryID
	}
	for _, b := range binds {
		if b.Number != s.listeners.Controllers {
			continue
		}
		if in.bindPort = b.Port; !isWildcard(b.Host) {
			in.bindHost = b.Host
		}
	}
	return in
}

func isWildcard(host string) bool { return host == "" || host == "0.0.0.0" || host == "::" }

// Run serves until ctx ends and the node has shut down. ready is called once,
// when the node does what it is for.
func (s *Server) Run(ctx context.Context, ready func()) (err error) {
	if s.admin != nil {
		defer func() { err = errors.Join(err, s.admin.Close()) }()
	}
	watching, ended := context.WithCancel(ctx)
	defer ended()
	if s.store != nil {
		if err := s.joinStore(watching); err != nil {
			return errors.Join(err, s.host.Close())
		}
	}
	announced := make(chan bool, 1)
	s.followKeys(watching)
	go func() {
		isReady := s.awaitReady(watching)
		if isReady {
			ready()
		}
		announced <- isReady
	}()
	err = s.host.Run(ctx, s.node)
	ended()
	s.rememberMetadata(err)
	if knowsMetadata := <-announced; knowsMetadata && err == nil {
		return s.settleVersion()
	}
	if s.guard != nil && s.guard.Refusal() != nil {
		return s.guard.Refusal()
	}
	if outvoted := (controller.OutvotedError{}); errors.As(err, &outvoted) {
		return fmt.Errorf("%w: %w. First check log.dirs and the volumes of the other controllers: they may have started on empty directories "+
			"or older backups, and this node may have the last good copy of the metadata. Only to continue without that metadata, "+
			"move %s out of %s", host.ErrHalted, outvoted, controller.Dir, s.dataDir)
	}
	return err
}

// rememberMetadata tells the guard how far the broker has come, after a controlled shutdown or a halt over lost metadata.
// Any other end may be the fault of a disk that does not respond.
func (s *Server) rememberMetadata(end error) {
	switch {
	case s.guard == nil:
	case errors.Is(end, meta.ErrLost), errors.As(end, &controller.OutvotedError{}): // a halted node keeps the directory's lock
		s.guard.Stopped(s.node.Image())
	case end == nil:
		if unlock, err := host.LockDirectory(s.dataDir); err == nil { // or the node's next process has the directory already
			s.guard.Stopped(s.node.Image())
			_ = unlock() // the lock ends with the process at the latest
		}
	}
}

// AdminAddress is where metrics and health are served; empty if they are not.
func (s *Server) AdminAddress() string {
	if s.admin == nil {
		return ""
	}
	return s.admin.Address()
}

// Shutdown asks for a controlled shutdown, as the end of Run's context does; a
// second wish ends the node at once.
func (s *Server) Shutdown() { s.host.Shutdown() }

// Addresses are what clients are told, those of the brokers' own listener first.
func (s *Server) Addresses() (list []string) {
	for _, e := range s.listeners.Endpoints() {
		list = append(list, net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))))
	}
	return list
}

// OpenAddress is the first address that clients can use without TLS or a login; empty if there is none.
func (s *Server) OpenAddress() string {
	for i, e := range s.listeners.Endpoints() {
		if listener.Protocol(e.Protocol) == listener.Plaintext {
			return s.Addresses()[i]
		}
	}
	return ""
}

// ReloadedProperty is the one whose new value Reload takes.
const ReloadedProperty = "windtunnel.log.dirs.max.bytes"

// Reload reads certificates and the keys of tokens again; those of a file that
// cannot be read stay in force. Of settings that were read again it takes what
// can change while the node runs.
func (s *Server) Reload(again *config.Settings) error {
	s.host.SetDiskBytes(again.Node.LogDirsBytesMax)
	var errs []error
	for _, f := range s.files {
		errs = append(errs, f.Reload())
	}
	return errors.Join(append(errs, s.reloadKeys())...)
}

// readyPoll is how often a starting node is asked whether it is ready.
const readyPoll = 10 * time.Millisecond

// awaitReady waits until the node does what it is for; false if it ends before.
func (s *Server) awaitReady(ctx context.Context) bool {
	poll := time.NewTicker(readyPoll)
	defer poll.Stop()
	for {
		ready := false
		if err := s.host.View(ctx, func() { ready = s.node.Ready() }); err != nil {
			return false
		}
		if ready {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-poll.C:
		}
	}
}

func wrong(name, value, problem string) *config.Error {
	return &config.Error{What: "node property", Name: name, Value: value, Problem: problem}
}

func roles(n *config.Node) (isBroker, isController bool, err error) {
	if n.ProcessRoles == "" {
		return false, false, wrong("process.roles", "", "must be broker, controller or broker,controller. There is no ZooKeeper mode: "+
			"also set node.id and controller.quorum.voters, and add a CONTROLLER listener on the controllers")
	}
	for _, role := range strings.Split(n.ProcessRoles, ",") {
		switch strings.TrimSpace(role) {
		case "broker":
			isBroker = true
		case "controller":
			isController = true
		default:
			return false, false, wrong("process.roles", n.ProcessRoles, "must be broker, controller or broker,controller")
		}
	}
	if n.NodeID < 0 {
		return false, false, wrong("node.id", "", "must be set to a non-negative number that is unique in the cluster")
	}
	return isBroker, isController, nil
}

// dataDirectory returns the node's first directory, which holds its metadata, and creates it if there is none.
func dataDirectory(n *config.Node, isBroker, isController bool) (string, error) {
	dirs := lists.Split(n.LogDirs)
	switch {
	case !isBroker && n.MetadataLogDir != "":
		dirs = []string{n.MetadataLogDir}
	case len(dirs) == 0:
		dirs = []string{"."}
	case isController && n.MetadataLogDir != "":
		if inside, err := filepath.Rel(dirs[0], n.MetadataLogDir); err != nil || !filepath.IsLocal(inside) {
			return "", wrong("metadata.log.dir", n.MetadataLogDir, "is not supported on a node that is both broker and controller: "+
				"remove it to keep the metadata log in the first of log.dirs, or run the controller as a node of its own")
		}
	}
	dir, err := filepath.Abs(dirs[0])
	if err != nil {
		return "", fmt.Errorf("find the data directory: %w", err)
	}
	if err := os.MkdirAll(dir, host.DirMode); err != nil {
		return "", fmt.Errorf("create the data directory: %w", err)
	}
	return dir, nil
}

// bind listens, and completes what is advertised: a port that the system has
// chosen, and a name where every address is listened on.
func bind(set *listener.Set, binds []listener.Bind, settings *config.Settings) (sockets []host.Listener, err error) {
	for _, b := range binds {
		l := set.Of(b.Number)
		address := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		socket, err := net.Listen("tcp", address)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("listener %s://%s: %w", l.Name, address, err), closeAll(sockets))
		}
		sockets = append(sockets, host.Listener{Number: b.Number, Name: l.Name, Nodes: set.OnlyNodes(b.Number), Socket: socket})
		if l.Protocol.SASL() {
			sasl, err := settings.SASL(l.Name)
			if err != nil {
				return nil, errors.Join(err, closeAll(sockets))
			}
			sockets[len(sockets)-1].StrangerBytes = int(sasl.ReceiveBytesMax)
		}
		if l.Port == 0 {
			l.Port = int32(socket.Addr().(*net.TCPAddr).Port)
		}
		if isWildcard(l.Host) {
			if l.Host, err = os.Hostname(); err != nil {
				return nil, errors.Join(fmt.Errorf("find a name to advertise for %s: %w", l.Name, err), closeAll(sockets))
			}
		}
	}
	return sockets, nil
}

func closeAll(sockets []host.Listener) error {
	var errs []error
	for i := range sockets {
		errs = append(errs, sockets[i].Socket.Close())
	}
	return errors.Join(errs...)
}

func limits(s *config.Settings) host.Limits {
	return host.Limits{
		FrameBytes:       int(s.Broker.SocketRequestMaxBytes),
		Connections:      int(s.Node.MaxConnections),
		ConnectionsPerIP: int(s.Node.MaxConnectionsPerIP),
		InFlightBytes:    s.Node.QueuedMaxRequestBytes,
		IdleTime:         clock.Span(s.Broker.ConnectionsMaxIdleMillis, time.Millisecond), // -1: never
	}
}

func randomSeed() (uint64, error) {
	var b [8]byte
	if _, err := rand.Read(b[:]); err != nil {
		return 0, fmt.Errorf("generate a seed: %w", err)
	}
	return binary.LittleEndian.Uint64(b[:]), nil
}
