package failure

import (
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Package kmsg names the fields of all requests and responses alike, so that reflection gives any API its error response.

// isGroupField reports whether a field of a request names a group.
func isGroupField(f reflect.StructField) bool {
	return slices.Contains([]string{"Group", "GroupID", "Groups", "CoordinatorKey", "CoordinatorKeys"}, f.Name)
}

// failingList returns the type of a list's elements if they can hold errors, and nil otherwise.
func failingList(message reflect.Type, name string) reflect.Type {
	if list, has := message.FieldByName(name); has && list.Type.Kind() == reflect.Slice && hasField(list.Type, "ErrorCode") {
		return list.Type.Elem()
	}
	return nil
}

// hasField reports whether a message has one of some fields, at any depth.
func hasField(t reflect.Type, names ...string) bool {
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t.Kind() == reflect.Struct && slices.ContainsFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return f.IsExported() && (slices.Contains(names, f.Name) || hasField(f.Type, names...))
	})
}

// textOf returns the first of some fields that holds a name. An element of a list of names is one itself.
func textOf(v reflect.Value, names ...string) (text string, has bool) {
	if v.Kind() == reflect.String {
		return v.String(), true
	}
	for _, name := range names {
		if field := reflect.Indirect(v.FieldByName(name)); field.Kind() == reflect.String && field.String() != "" {
			return field.String(), true
		}
	}
	return "", false
}

// Selection is the parts of messages that a failure is about.
type Selection struct {
	*Rule
	TopicID [16]byte
}

// isTopic reports whether a part of a message names a topic, and whether that is the failure's.
func (s Selection) isTopic(v reflect.Value) (is, names bool) {
	if name, has := textOf(v, "Topic"); has {
		return name == s.Topic, true
	}
	if id := v.FieldByName("TopicID"); id.IsValid() && !id.IsZero() {
		return id.Equal(reflect.ValueOf(s.TopicID)), true
	}
	return false, false
}

func (s Selection) isPartition(v reflect.Value) (is, names bool) {
	if v.Kind() == reflect.Struct {
		v = v.FieldByName("Partition")
	}
	return v.IsValid() && slices.Contains(s.Partitions, int32(v.Int())), v.IsValid()
}

func (s Selection) isGroup(v reflect.Value) (is, names bool) {
	name, has := textOf(v, "Group", "GroupID", "CoordinatorKey", "Key")
	return name == s.Group, has
}

// namesGroup reports whether a request is about the failure's group.
func (s Selection) namesGroup(req reflect.Value) bool {
	is, _ := s.isGroup(req)
	for _, name := range []string{"Groups", "CoordinatorKeys"} {
		list := req.FieldByName(name)
		for i := 0; !is && list.IsValid() && i < list.Len(); i++ {
			is, _ = s.isGroup(list.Index(i))
		}
	}
	return is
}

// keep removes from a request either all that is selected or all that is not, and reports whether anything is left.
func (s Selection) keep(req kmsg.Request, selected bool) bool {
	v := reflect.ValueOf(req).Elem()
	switch {
	case s.Group != "" && !s.namesGroup(v):
		return !selected
	case s.Topic == "":
		return selected
	}
	left := false
	for _, name := range []string{"Topics", "TopicNames"} {
		left = filter(v.FieldByName(name), func(topic reflect.Value) bool {
			if is, _ := s.isTopic(topic); !is || len(s.Partitions) == 0 {
				return is == selected
			}
			return filter(topic.FieldByName("Partitions"), func(p reflect.Value) bool {
				is, _ := s.isPartition(p)
				return is == selected
			})
		}) || left
	}
	return left
}

// filter keeps some elements of a list, and reports whether there are any.
func filter(list reflect.Value, keep func(reflect.Value) bool) bool {
	if list.Kind() != reflect.Slice {
		return false
	}
	kept := reflect.MakeSlice(list.Type(), 0, list.Len())
	for _, element := range list.Seq2() {
		if keep(element) {
			kept = reflect.Append(kept, element)
		}
	}
	list.Set(kept)
	return kept.Len() > 0
}

// refuse returns the response that fails each part of a request.
func refuse(req kmsg.Request, code int16) kmsg.Response {
	resp := req.ResponseKind()
	mirror(reflect.ValueOf(req).Elem(), reflect.ValueOf(resp).Elem(), code)
	return resp
}

// identifying are the fields that a response repeats from its request.
var identifying = []string{"Topic", "TopicID", "Partition", "Group", "GroupID", "MemberID", "InstanceID", "ResourceType", "ResourceName"}

func mirror(req, resp reflect.Value, code int16) {
	version := resp.FieldByName("Version")
	if !version.IsValid() { // a whole response has its defaults already
		resp.Addr().MethodByName("Default").Call(nil)
	}
	setError(resp, code)
	named := false
	for field, into := range resp.Fields() {
		switch {
		case req.Kind() != reflect.Struct: // it is a name or a number in a list
			named = named || slices.Contains(identifying, field.Name) && assign(into, req)
		case slices.Contains(identifying, field.Name):
			assign(into, req.FieldByName(field.Name))
		case into.Kind() == reflect.Slice && hasField(field.Type, "ErrorCode"):
			for _, part := range partsOf(req, field.Name) {
				into.Set(reflect.Append(into, reflect.Zero(field.Type.Elem())))
				mirror(part, into.Index(into.Len()-1), code)
			}
		}
	}
}

// partsOf returns the list of a request that a list of its response is about: that of the same name, or its first.
func partsOf(req reflect.Value, name string) (parts []reflect.Value) {
	list := req.FieldByName(name)
	for _, other := range req.Fields() {
		if (list.Kind() != reflect.Slice || list.Len() == 0) && other.Kind() == reflect.Slice && other.Type().Elem().Kind() != reflect.Uint8 {
			list = other
		}
	}
	for i := 0; list.Kind() == reflect.Slice && i < list.Len(); i++ {
		parts = append(parts, list.Index(i))
	}
	return parts
}

// assign copies a value to a field of its type, with or without a pointer, and reports whether it could.
func assign(into, from reflect.Value) bool {
	from = reflect.Indirect(from)
	switch {
	case !from.IsValid():
		return false
	case into.Type() == from.Type():
		into.Set(from)
	case into.Type() == reflect.PointerTo(from.Type()):
		into.Set(from.Addr())
	default:
		return false
	}
	return true
}

// setError gives a part of a response an error, if it can have one, and takes away what only a success has.
func setError(part reflect.Value, code int16) bool {
	field := part.FieldByName("ErrorCode")
	if !field.IsValid() {
		return false
	}
	field.SetInt(int64(code))
	switch part := part.Addr().Interface().(type) {
	case *kmsg.ProduceResponseTopicPartition:
		part.BaseOffset = -1
	case *kmsg.FetchResponseTopicPartition:
		part.RecordBatches, part.AbortedTransactions = []byte{}, nil
	case *kmsg.FetchResponse:
		part.Topics = nil
	case *kmsg.MetadataResponseTopic:
		part.Partitions = nil
	}
	return true
}

// mergeTopics adds the topics and partitions of one response to another of the same type, and returns that.
func mergeTopics(into, from kmsg.Response) kmsg.Response {
	topics := reflect.ValueOf(into).Elem().FieldByName("Topics")
	same := func(a, b reflect.Value, name string) bool {
		return !a.FieldByName(name).IsValid() || a.FieldByName(name).Equal(b.FieldByName(name))
	}
next:
	for _, added := range reflect.ValueOf(from).Elem().FieldByName("Topics").Seq2() {
		for _, topic := range topics.Seq2() {
			if partitions := topic.FieldByName("Partitions"); partitions.IsValid() && same(topic, added, "Topic") && same(topic, added, "TopicID") {
				partitions.Set(reflect.AppendSlice(partitions, added.FieldByName("Partitions")))
				continue next
			}
		}
		topics.Set(reflect.Append(topics, added))
	}
	return into
}

// unmet says which conditions of a selection the enclosing parts of a message have not met yet.
type unmet struct{ topic, partition, group bool }

// Overwrite puts the error into the selected parts of a real response, and reports whether it has any.
func (s Selection) Overwrite(req kmsg.Request, resp kmsg.Response) bool {
	request := reflect.ValueOf(req).Elem()
	if s.Group != "" && !s.namesGroup(request) {
		return false
	}
	single, _ := s.isGroup(request)
	u := unmet{topic: s.Topic != "", partition: len(s.Partitions) > 0, group: s.Group != "" && !single}
	v := reflect.ValueOf(resp).Elem()
	// Fetch and Metadata have an error of their own for a few codes only.
	own := []int16{kerr.FetchSessionIDNotFound.Code, kerr.InvalidFetchSessionEpoch.Code,
		kerr.FetchSessionTopicIDError.Code, kerr.RebootstrapRequired.Code}
	if (s.Key == kmsg.Fetch || s.Key == kmsg.Metadata) && !slices.Contains(own, s.code) {
		return s.overwriteLists(v, u)
	}
	return s.overwritePart(v, u)
}

func (s Selection) overwritePart(part reflect.Value, u unmet) bool {
	for _, condition := range []struct {
		unmet *bool
		test  func(reflect.Value) (is, names bool)
	}{{&u.topic, s.isTopic}, {&u.partition, s.isPartition}, {&u.group, s.isGroup}} {
		if !*condition.unmet {
			continue
		}
		is, names := condition.test(part)
		if names && !is {
			return false
		}
		*condition.unmet = !names
	}
	failed := u == unmet{} && setError(part, s.code)
	return s.overwriteLists(part, u) || failed
}

func (s Selection) overwriteLists(part reflect.Value, u unmet) (failed bool) {
	for field, list := range part.Fields() {
		if list.Kind() != reflect.Slice || !hasField(field.Type, "ErrorCode") {
			continue
		}
		for _, element := range list.Seq2() {
			failed = s.overwritePart(element, u) || failed
		}
	}
	return failed
}
