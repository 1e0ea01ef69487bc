package linearizability

import "fmt"

// Names says what a run calls its readers, groups and batches, which the checkers know only by number.
type Names interface {
	ReaderName(reader int32) string
	GroupName(group int32) string
	BatchName(id BatchID) string
}

// naming is the part of a checker that puts names into its findings. Without Names it writes numbers.
type naming struct{ names Names }

// UseNames makes later findings use a run's names.
func (n *naming) UseNames(names Names) { n.names = names }

func (n *naming) readerName(reader int32) string {
	if n.names == nil {
		return fmt.Sprintf("consumer c%d", reader)
	}
	return n.names.ReaderName(reader)
}

func (n *naming) memberName(member int32) string {
	if n.names == nil {
		return fmt.Sprintf("member %d", member)
	}
	return n.names.ReaderName(member)
}

func (n *naming) groupName(group int32) string {
	if n.names == nil {
		return fmt.Sprintf("g%d", group)
	}
	return n.names.GroupName(group)
}

func (n *naming) batchName(id BatchID) string {
	if n.names == nil {
		return id.String()
	}
	return n.names.BatchName(id)
}
