package server

import (
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: no combination of properties, flags and stored voters lets a controller form a quorum
// without the controllers that it names. The node is 1, at 127.0.0.1:9001.
func TestResolveQuorum(t *testing.T) {
	const (
		three  = "127.0.0.1:9001,127.0.0.1:9002,127.0.0.1:9003"
		voters = "1@127.0.0.1:9001:AAAAAAAAAAAAAAAAAAAAAQ, 2@127.0.0.1:9002,3@[::1]:9003:AAAAAAAAAAAAAAAAAAAAAw"
	)
	for name, c := range map[string]struct {
		in     quorumInput
		broker bool
		want   string
	}{
		"no property":                {want: "voters [1]"},
		"static":                     {in: quorumInput{voters: voters}, want: "voters [1 2 3]"},
		"first voters":               {in: quorumInput{bootstrap: three, initial: voters}, want: "voters [1 2 3]"},
		"restart":                    {in: quorumInput{bootstrap: three, stored: voters}, want: "voters [1 2 3]"},
		"restart without the line":   {in: quorumInput{stored: voters}, want: "voters [1 2 3]"},
		"a part of the controllers":  {in: quorumInput{bootstrap: "127.0.0.1:9002", initial: voters}, want: "voters [1 2 3]"},
		"only itself":                {in: quorumInput{bootstrap: "localhost:9001"}, want: "voters [1]"},
		"itself, on every address":   {in: quorumInput{bootstrap: "localhost:9001"}, want: "voters [1]"},
		"standalone":                 {in: quorumInput{bootstrap: "CONTROLLER://127.0.0.1:9001", standalone: true}, want: "voters [1]"},
		"no first voters":            {in: quorumInput{bootstrap: three}, want: "--initial-controllers ID@127.0.0.1:9001,ID@127.0.0.1:9002,"},
		"only another":               {in: quorumInput{bootstrap: "127.0.0.1:9002"}, want: "does not name the initial voters"},
		"standalone among three":     {in: quorumInput{bootstrap: three, standalone: true}, want: "would split the cluster"},
		"standalone naming another":  {in: quorumInput{bootstrap: "127.0.0.2:9001", standalone: true}, want: "would split the cluster"},
		"itself as the first voter":  {in: quorumInput{bootstrap: three, initial: "1@127.0.0.1:9001"}, want: "would split the cluster"},
		"two of three":               {in: quorumInput{bootstrap: three, initial: "1@127.0.0.1:9001,2@127.0.0.1:9002"}, want: "would split the cluster"},
		"grown after standalone":     {in: quorumInput{bootstrap: three, stored: standalone}, want: "with --no-initial-controllers"},
		"alone once its disk is new": {in: quorumInput{bootstrap: "127.0.0.1:9001", initial: voters}, want: "list every controller"},
		"other voters by flag":       {in: quorumInput{stored: voters, standalone: true}, want: "was formed with [1 2 3]"},
		"other voters by property":   {in: quorumInput{stored: standalone, voters: voters}, want: "was formed with [1]"},
		"not among the first voters": {in: quorumInput{initial: "2@a:1"}, want: "--initial-controllers has no node 1"},
		"malformed":                  {in: quorumInput{initial: "1@a:1:2"}, want: "not id@host:port"},
		"ids in the bootstrap list":  {in: quorumInput{bootstrap: "1@a:1"}, want: "not host:port"},
		"both ways":                  {in: quorumInput{voters: voters, standalone: true}, want: "already names the voters"},
		"broker":                     {in: quorumInput{bootstrap: three}, broker: true, want: "voters [] bootstrap 3"},
		"broker without controllers": {broker: true, want: "must name the controllers"},
		"standalone broker":          {in: quorumInput{bootstrap: three, standalone: true}, broker: true, want: "is for a controller"},
	} {
		in := c.in
		in.isController, in.self = !c.broker, controller.Voter{ID: 1, Host: "127.0.0.1", Port: 9001}
		in.bindHost, in.bindPort = in.self.Host, in.self.Port
		if strings.HasSuffix(name, "on every address") {
			in.self.Host, in.bindHost = "its-name", ""
		}
		q, err := in.resolve()
		got := fmt.Sprintf("voters %v bootstrap %d", idsOf(q.voters), len(q.bootstrap))
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) || (err == nil) != strings.HasPrefix(c.want, "voters") {
			t.Errorf("%s: %s\nwant %s", name, got, c.want)
		}
	}
}

// Goal: once the log names the voters, it overrules the configuration, unless that could found a second cluster on an empty disk.
func TestResolveDynamicQuorum(t *testing.T) {
	const others = "127.0.0.1:9002,127.0.0.1:9003"
	self := controller.Voter{ID: 1, Host: "127.0.0.1", Port: 9001, Directory: meta.ReplicaDirectory{1}}
	grown := meta.Quorum{Voters: []controller.Voter{self, {ID: 4}}}
	ofAnotherDisk := meta.Quorum{Voters: []controller.Voter{{ID: 1, Directory: meta.ReplicaDirectory{2}}}}
	for want, in := range map[string]quorumInput{
		"voters [] bootstrap 2":    {bootstrap: others, noInitial: true, isNew: true},
		"voters [] bootstrap 1":    {bootstrap: "127.0.0.1:9002", stored: joinsLater},
		"voters [1 4] bootstrap 2": {bootstrap: others, stored: standalone, recorded: grown},
		"voters [1 4] bootstrap 3": {voters: "1@a:1,2@b:1,3@c:1", recorded: grown},

		"must name the running controllers": {bootstrap: "127.0.0.1:9001", noInitial: true, isNew: true},
		"does not name the initial voters":  {bootstrap: others, noInitial: true}, // a static quorum's directory
		"is joining a dynamic one":          {voters: "1@a:1", stored: joinsLater},
		"give one":                          {noInitial: true, standalone: true},
		"would found a second cluster":      {standalone: true, recorded: grown},
		"list every controller":             {bootstrap: "127.0.0.1:9001", recorded: grown},
		"set directory.id=AgAAAAAAAAAAAAAA": {recorded: ofAnotherDisk},
	} {
		in.isController, in.self, in.bindHost, in.bindPort = true, self, self.Host, self.Port
		q, err := in.resolve()
		got := fmt.Sprintf("voters %v bootstrap %d", idsOf(q.voters), len(q.bootstrap))
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}
