package modern

import "github.com/twmb/franz-go/pkg/kerr"

// Epochs that members send instead of their own.
const (
	JoinEpoch        int32 = 0
	LeaveEpoch       int32 = -1
	LeaveStaticEpoch int32 = -2 // for a while: what the member has is kept until its session ends
)

// IsLeaving reports whether a heartbeat with this member epoch leaves the group, for good or for a while.
func IsLeaving(epoch int32) bool { return epoch == LeaveEpoch || epoch == LeaveStaticEpoch }

// UnknownMember refuses who is no member.
func UnknownMember(id, group string) *Error {
	return Refuse(kerr.UnknownMemberID, "Member %s is not a member of group %s.", id, group)
}

// UnknownInstance refuses a static member that nobody has heard of.
func UnknownInstance(instance string) *Error {
	return Refuse(kerr.UnknownMemberID, "Instance id %s is unknown.", instance)
}

// FencedInstance refuses a static member whose place another one has taken.
func FencedInstance(instance, id, by string) *Error {
	return Refuse(kerr.FencedInstanceID, "Static member %s with instance id %s was fenced by member %s.", id, instance, by)
}

// UnreleasedInstance refuses who wants the place of a static member that has not left it.
func UnreleasedInstance(instance, id, of string) *Error {
	return Refuse(kerr.UnreleasedInstanceID, "Static member %s with instance id %s cannot join the group because the instance id is owned by %s member.", id, instance, of)
}

// FencedEpoch refuses a member of a kind of group whose epoch is not the one that is known.
func FencedEpoch(kind string, epoch, known int32) *Error {
	than := "smaller"
	if epoch > known {
		than = "greater"
	}
	return Refuse(kerr.FencedMemberEpoch, "The %s group member has a %s member epoch (%d) than the one known by the group coordinator (%d). "+
		"The member must abandon all its partitions and rejoin.", kind, than, epoch, known)
}
