package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// In a dynamic quorum the metadata log names the voters (KIP-853). The flags and properties then only say where to look for them.

// joinsLater stands for the first voters in the meta.properties of a controller that was started with --no-initial-controllers.
const joinsLater = "none"

// readRecordedQuorum returns the quorum in the newest checkpoint of a data directory. It is empty unless the quorum is dynamic.
func readRecordedQuorum(dir string) (q meta.Quorum, err error) {
	files := os.DirFS(dir)
	paths, err := fs.Glob(files, controller.CheckpointPattern)
	for i := len(paths) - 1; i >= 0 && err == nil && !q.IsDynamic(); i-- {
		var checkpoint []byte
		checkpoint, err = fs.ReadFile(files, paths[i])
		q = controller.QuorumOfCheckpoint(checkpoint)
	}
	if err != nil {
		return q, fmt.Errorf("read the voters from the metadata log: %w", err)
	}
	return q, nil
}

// resolveJoining is resolve for a controller that joins a running quorum, and has not copied its log yet.
func (in *quorumInput) resolveJoining(bootstrap []caller.Address) (quorum, error) {
	if !in.namesOthers(bootstrap) {
		return quorum{}, wrong(bootstrapProperty, in.bootstrap, "must name the running controllers for --no-initial-controllers")
	}
	return quorum{bootstrap: bootstrap, first: joinsLater}, nil
}

// resolveRecorded is resolve for a controller whose log names the voters. It refuses a configuration with which the node
// would found a second cluster if it lost its disk.
func (in *quorumInput) resolveRecorded() (quorum, error) {
	bootstrap, err := parseAddresses(in.bootstrap)
	if err != nil {
		return quorum{}, wrong(bootstrapProperty, in.bootstrap, err.Error())
	}
	hasPeers := slices.ContainsFunc(in.recorded.Voters, func(v controller.Voter) bool { return v.ID != in.self.ID })
	switch {
	case hasPeers && in.standalone:
		return quorum{}, errors.New("--standalone would found a second cluster if this node lost its disk, because the quorum has other " +
			"voters by now: leave the flag out, and list the controllers in " + bootstrapProperty)
	case hasPeers && in.isObviouslyAlone(bootstrap):
		return quorum{}, wrong(bootstrapProperty, in.bootstrap, "names only this node, and the quorum has other voters: list every controller")
	case !hasPeers && in.self.Directory != in.recorded.Voters[0].Directory:
		return quorum{}, fmt.Errorf("the only voter of the metadata log has another directory id than %s: set directory.id=%s in that file",
			propertiesFile, in.recorded.Voters[0].Directory)
	}
	q := quorum{voters: slices.Clone(in.recorded.Voters), bootstrap: bootstrap, first: in.stored}
	for _, v := range in.namedVoters() {
		q.bootstrap = append(q.bootstrap, addressOf(v))
	}
	if !hasPeers { // a broker in the same process must find it, wherever it listens now
		q.voters[0].Host, q.voters[0].Port = in.self.Host, in.self.Port
	}
	return q, nil
}

func (in *quorumInput) namesOthers(addresses []caller.Address) bool {
	return slices.ContainsFunc(addresses, func(a caller.Address) bool { return !in.isSelf(a) })
}

// namedVoters are those that this start's property or flag lists; none if the list is malformed.
func (in *quorumInput) namedVoters() []controller.Voter {
	voters, _ := parseVoterList(in.voters + "," + in.initial)
	return voters
}

// dynamic returns what the core needs for a dynamic quorum, except for the directory id. The node's address is the one under which
// the configuration lists the node, and else that of its listener.
func (in *quorumInput) dynamic() controller.Dynamic {
	isSelf := func(v controller.Voter) bool { return v.ID == in.self.ID }
	if i := slices.IndexFunc(in.namedVoters(), isSelf); i >= 0 {
		return controller.Dynamic{Address: addressOf(in.namedVoters()[i])}
	}
	first, _ := parseVoterList(in.stored)
	if i := slices.IndexFunc(first, isSelf); i >= 0 && !in.isAdvertised {
		return controller.Dynamic{Address: addressOf(first[i]), IsAddressGuessed: true}
	}
	return controller.Dynamic{Address: addressOf(in.self), IsAddressGuessed: !in.isAdvertised && in.bindHost == ""}
}

// givenDirectory is the id that --initial-controllers gives this node's directory; unknown if it gives none.
func (q *quorum) givenDirectory(nodeID int32) (id meta.ReplicaDirectory) {
	if i := slices.IndexFunc(q.voters, func(v controller.Voter) bool { return v.ID == nodeID }); i >= 0 && q.startsDynamic {
		id = q.voters[i].Directory
	}
	return id
}
