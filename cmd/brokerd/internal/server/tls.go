package server

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/tlsfiles"
)

// security loads the keys and CAs of the TLS listeners.
func (s *Server) security(binds []listener.Bind) (map[edge.Listener]*host.Security, error) {
	out := make(map[edge.Listener]*host.Security)
	for i := range s.listeners.All {
		l, number := &s.listeners.All[i], edge.Listener(i)
		if !l.Protocol.TLS() {
			continue
		}
		settings, err := s.options.Settings.TLS(l.Name, l.Protocol.SASL())
		if err != nil {
			return nil, err
		}
		if all, err := s.options.Settings.TLS(l.Name, false); err == nil && all.ClientAuth != settings.ClientAuth {
			s.options.Logger.Warn("ssl.client.auth does not apply to SASL_SSL listeners", "listener", l.Name,
				"fix", "set listener.name."+strings.ToLower(l.Name)+".ssl.client.auth to request certificates there too")
		}
		files, err := tlsfiles.Load(settings)
		if err != nil {
			return nil, fmt.Errorf("listener %s: %w", l.Name, err)
		}
		if why := files.Warning(); why != "" {
			s.options.Logger.Warn("ssl.cipher.suites limits this listener to TLS 1.2", "listener", l.Name, "cause", why)
		}
		ours := slices.ContainsFunc(binds, func(b listener.Bind) bool { return b.Number == number })
		if ours && !files.HasKey() {
			return nil, fmt.Errorf("listener %s is %s: ssl.keystore.location must name a PEM, PKCS12 or JKS file with its certificate and key", l.Name, l.Protocol)
		}
		s.files = append(s.files, files)
		out[number] = &host.Security{Server: files.Server, Client: files.Client, Principal: files.Principal}
	}
	names, properties := s.options.Settings.ListenersNamed()
	for i, name := range names {
		if !slices.ContainsFunc(s.listeners.All, func(l listener.Listener) bool { return strings.EqualFold(l.Name, name) }) {
			return nil, &config.Error{What: "property", Name: properties[i], NameWrong: true,
				Problem: "names a listener that does not exist: correct the name, or add the listener to listener.security.protocol.map"}
		}
	}
	return out, nil
}

// warnOfUnmappedControllers points out a controller listener that is open by default on a node
// whose other listeners are secured. Kafka refuses to start there.
func (s *Server) warnOfUnmappedControllers() {
	secured := slices.ContainsFunc(s.listeners.All, func(l listener.Listener) bool { return l.Protocol != listener.Plaintext })
	for _, l := range s.listeners.All {
		if l.Unmapped && secured {
			s.options.Logger.Warn("INSECURE: the controller listener is not in listener.security.protocol.map, so it uses PLAINTEXT although other listeners are secured. "+
				"Any client that can reach it can read and change the cluster's metadata", "listener", l.Name,
				"fix", "add "+l.Name+":SSL or "+l.Name+":SASL_SSL to listener.security.protocol.map, or "+l.Name+":PLAINTEXT if this is intended")
		}
	}
}

// preferPlaintextBetweenBrokers applies Kafka's default, the listener named PLAINTEXT, where
// ours, the first listener, cannot work because no mechanism is set to log in to it.
func (s *Server) preferPlaintextBetweenBrokers() {
	n, first := &s.options.Settings.Node, s.listeners.Of(s.listeners.InterBroker)
	sasl, err := s.options.Settings.SASL(first.Name)
	if err != nil || n.InterBrokerListenerName != "" || n.InterBrokerProtocol != "" || !first.Protocol.SASL() || sasl.InterBrokerMechanism != "" {
		return
	}
	if i := slices.IndexFunc(s.listeners.All, func(l listener.Listener) bool { return l.Name == "PLAINTEXT" && !l.Controller }); i >= 0 {
		s.listeners.InterBroker = edge.Listener(i)
	}
}
