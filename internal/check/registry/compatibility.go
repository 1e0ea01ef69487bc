package registry

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
)

// The store neither parses a schema nor compares it with earlier versions. The handlers of this file do that first.

// errUndecided is wrapped for a change whose compatibility this package cannot decide. The registry refuses such a change.
var errUndecided = errors.New("this test registry cannot compare the two schemas; set the subject's compatibility to NONE")

var errOtherType = errors.New("the schemas are of different types")

// schemaBytesMax is the store's limit for a request.
const schemaBytesMax = 1 << 20

func (r *Registry) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/", r.serve)
	mux.HandleFunc("GET /schemas/types", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, http.StatusOK, []string{"JSON", "PROTOBUF", "AVRO"})
	})
	for _, prefix := range []string{"POST ", "POST /contexts/{context}"} {
		mux.HandleFunc(prefix+"/subjects/{subject}/versions", r.register)
		mux.HandleFunc(prefix+"/subjects/{subject}", r.lookUp)
		mux.HandleFunc(prefix+"/compatibility/subjects/{subject}/versions", r.testCompatibility)
		mux.HandleFunc(prefix+"/compatibility/subjects/{subject}/versions/{version}", r.testCompatibility)
	}
	return mux
}

// candidate is a parsed schema that a client proposes for a subject.
type candidate struct {
	subject string
	request []byte
	codec   codec
}

// readCandidate responds with an error and returns nil unless the request has a valid schema.
func (r *Registry) readCandidate(w http.ResponseWriter, req *http.Request) *candidate {
	c := &candidate{subject: inContext(req.PathValue("context"), req.PathValue("subject"))}
	var schema sr.Schema
	var err error
	if c.request, err = io.ReadAll(http.MaxBytesReader(w, req.Body, schemaBytesMax)); err == nil {
		err = json.Unmarshal(c.request, &schema)
	}
	if err == nil {
		c.codec, err = r.compileIn(c.subject, schema)
	}
	if err != nil {
		respondError(w, http.StatusUnprocessableEntity, sr.ErrInvalidSchema.Code, "Invalid schema: "+err.Error())
		return nil
	}
	r.respell(c, schema)
	req.Body = io.NopCloser(bytes.NewReader(c.request))
	return c
}

// inContext qualifies a subject that names no context of its own.
func inContext(context, subject string) string {
	if context = strings.Trim(context, ":."); context == "" || strings.HasPrefix(subject, ":.") {
		return subject
	}
	return ":." + context + ":" + subject
}

// compileIn looks for a schema's references in the context of its subject.
func (r *Registry) compileIn(subject string, schema sr.Schema) (codec, error) {
	context := ""
	if rest, qualified := strings.CutPrefix(subject, ":."); qualified {
		context, _, _ = strings.Cut(rest, ":")
	}
	schema.References = slices.Clone(schema.References)
	for i := range schema.References {
		schema.References[i].Subject = inContext(context, schema.References[i].Subject)
	}
	return r.compile(schema)
}

func (r *Registry) register(w http.ResponseWriter, req *http.Request) {
	c := r.readCandidate(w, req)
	if c == nil {
		return
	}
	r.registering.Lock()
	defer r.registering.Unlock()
	// A schema that the subject has already keeps its id, even if it conflicts with a later version.
	var conflict error
	if _, isKnown := r.find(c); !isKnown {
		conflict = r.findConflict(c, r.versionsToCompare(c.subject))
	}
	switch {
	case conflict == nil:
		r.storeCandidate(w, req, c)
	case errors.Is(conflict, errUndecided):
		respondError(w, http.StatusNotImplemented, http.StatusNotImplemented, conflict.Error())
	default:
		respondError(w, http.StatusConflict, http.StatusConflict,
			fmt.Sprintf("Schema being registered is incompatible with an earlier schema for subject %q, details: %v", c.subject, conflict))
	}
}

func (r *Registry) testCompatibility(w http.ResponseWriter, req *http.Request) {
	c := r.readCandidate(w, req)
	if c == nil {
		return
	}
	versions := r.versionsToCompare(c.subject)
	if version := req.PathValue("version"); version != "" {
		one, found := r.version(c.subject, version)
		switch {
		case found:
			versions = []sr.SubjectSchema{one}
		case version != "latest":
			respondError(w, http.StatusNotFound, sr.ErrVersionNotFound.Code, fmt.Sprintf("Version %s not found.", version))
			return
		}
	}
	conflict := r.findConflict(c, versions)
	if errors.Is(conflict, errUndecided) {
		respondError(w, http.StatusNotImplemented, http.StatusNotImplemented, conflict.Error())
		return
	}
	result := sr.CheckCompatibilityResult{Is: conflict == nil, Messages: []string{}}
	if conflict != nil {
		result.Messages = []string{conflict.Error()}
	}
	respond(w, http.StatusOK, result)
}

func subjectPath(subject string) string { return "/subjects/" + url.PathEscape(subject) }

// fetch sends a GET request to the store.
func fetch[T any](r *Registry, path string) (value T, found bool) {
	response := r.call(httptest.NewRequest(http.MethodGet, path, nil))
	found = response.Code == http.StatusOK && json.Unmarshal(response.Body.Bytes(), &value) == nil
	return value, found
}

func (r *Registry) version(subject, version string) (sr.SubjectSchema, bool) {
	return fetch[sr.SubjectSchema](r, subjectPath(subject)+"/versions/"+url.PathEscape(version))
}

// levelOf returns a subject's compatibility level, such as BACKWARD_TRANSITIVE.
func (r *Registry) levelOf(subject string) string {
	config, _ := fetch[struct{ CompatibilityLevel string }](r, "/config/"+url.PathEscape(subject)+"?defaultToGlobal=true")
	return config.CompatibilityLevel
}

func (r *Registry) versionsToCompare(subject string) (versions []sr.SubjectSchema) {
	numbers, _ := fetch[[]int](r, subjectPath(subject)+"/versions") // a new subject has none
	if !strings.HasSuffix(r.levelOf(subject), "_TRANSITIVE") {
		numbers = numbers[max(0, len(numbers)-1):]
	}
	for _, number := range numbers {
		if one, found := r.version(subject, fmt.Sprint(number)); found {
			versions = append(versions, one)
		}
	}
	return versions
}

// findConflict says why the subject's compatibility level does not allow the candidate after some versions.
func (r *Registry) findConflict(c *candidate, versions []sr.SubjectSchema) error {
	direction := strings.TrimSuffix(r.levelOf(c.subject), "_TRANSITIVE")
	if direction == "NONE" {
		return nil
	}
	for _, version := range versions {
		earlier, err := r.compileIn(c.subject, version.Schema)
		if err != nil {
			return fmt.Errorf("version %d is no longer valid (%w): %w", version.Version, err, errUndecided)
		}
		if err := c.codec.checkReads(earlier); err != nil && direction != "FORWARD" {
			return fmt.Errorf("the new schema cannot read data of version %d: %w", version.Version, err)
		}
		if err := earlier.checkReads(c.codec); err != nil && direction != "BACKWARD" {
			return fmt.Errorf("version %d cannot read data of the new schema: %w", version.Version, err)
		}
	}
	return nil
}

func respondError(w http.ResponseWriter, status, code int, message string) {
	respond(w, status, struct {
		Code    int    `json:"error_code"`
		Message string `json:"message"`
	}{code, message})
}

func respond[T any](w http.ResponseWriter, status int, body T) {
	w.Header().Set("Content-Type", "application/vnd.schemaregistry.v1+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client may be gone
}
