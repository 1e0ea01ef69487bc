package failure

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// fill gives each list of a message two elements, and each name and partition number one of two values.
func fill(v reflect.Value, index, depth int) {
	switch v.Kind() {
	case reflect.String:
		v.SetString([]string{"chosen", "other"}[index])
	case reflect.Int32:
		v.SetInt(int64(index))
	case reflect.Array:
		v.Index(0).SetUint(uint64(index + 1))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), index, depth)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		for i := range 2 {
			fill(v.Index(i), i, depth+1)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() && field.Name != "UnknownTags" && depth < 6 {
				fill(value, index, depth)
			}
		}
	}
}

func filled[M any](message M) M {
	fill(reflect.ValueOf(message).Elem(), 0, 0)
	return message
}

// countErrors counts the parts of a response that have an error code.
func countErrors(v reflect.Value, code int16) (n int) {
	switch v = reflect.Indirect(v); v.Kind() {
	case reflect.Slice:
		for _, element := range v.Seq2() {
			n += countErrors(element, code)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.Name == "ErrorCode" && value.Int() == int64(code) {
				n++
			}
			n += countErrors(value, code)
		}
	}
	return n
}

// Goal: each failure that is accepted, of any API, gives a response that has the error on the wire.
func TestEveryAPICanFail(t *testing.T) {
	for name, key := range apiKeys() {
		for _, f := range []Failure{{}, {Topic: "chosen"}, {Topic: "chosen", Partitions: []int32{0}}, {Group: "chosen"}} {
			for _, f.Applied = range []bool{false, true} {
				f.API, f.Error = name, "POLICY_VIOLATION"
				valid, err := f.Validate(1)
				if err != nil {
					if f.Topic+f.Group == "" && key <= kmsg.TxnOffsetCommit.Int16() {
						t.Errorf("%+v: %v", f, err)
					}
					continue
				}
				resp := failFilled(Selection{Rule: valid, TopicID: [16]byte{1}})
				if resp == nil {
					t.Errorf("%+v matches nothing", f)
					continue
				}
				most := 0
				for version := range resp.MaxVersion() + 1 {
					decoded := kmsg.ResponseForKey(key)
					resp.SetVersion(version)
					decoded.SetVersion(version)
					if err := decoded.ReadFrom(resp.AppendTo(nil)); err != nil {
						t.Errorf("%+v, version %d: %v", f, version, err)
					}
					most = max(most, countErrors(reflect.ValueOf(decoded), valid.code))
				}
				if most == 0 {
					t.Errorf("%+v: the response has no error", f)
				}
			}
		}
	}
}

// failFilled returns nil if the failure does not match.
func failFilled(s Selection) kmsg.Response {
	req, rest, resp := filled(s.Key.Request()), filled(s.Key.Request()), filled(s.Key.Response())
	if s.Passes() && s.Overwrite(req, resp) {
		return resp
	}
	if refusal, _ := s.Refuse(req, rest); refusal != nil && !s.Passes() {
		return refusal.Response(resp)
	}
	return nil
}
