package kafka

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/grafana/sobek"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/windtunnel/windtunnel/bench/k6/internal/serde"
	"github.com/windtunnel/windtunnel/internal/kafka/confluent"
)

const (
	// registryTimeout is how long one request to a schema registry may take.
	registryTimeout = 30 * time.Second
	// referencesMax bounds the schemas that one schema imports, directly or not.
	referencesMax = 1000
	// latestVersion is the registry's number for the newest version of a subject.
	latestVersion = -1
)

type registryConfig struct {
	URL           string `json:"url"` // several are separated by commas
	EnableCaching bool   `json:"enableCaching"`
	BasicAuth     struct {
		Username string `json:"username"`
		Password string `json:"password"`
	} `json:"basicAuth"`
	TLS tlsConfig `json:"tls"`
}

// schema is xk6-kafka's Schema.
type schema struct {
	ID            uint32               `json:"id"`
	Subject       string               `json:"subject"`
	Version       int                  `json:"version"` // 0 is the latest
	Text          string               `json:"schema"`
	Type          string               `json:"schemaType"`
	References    []sr.SchemaReference `json:"references"`
	EnableCaching bool                 `json:"enableCaching"`
	MessageName   string               `json:"messageName,omitempty"`
	Dependencies  map[string]string    `json:"dependencies,omitempty"` // Protobuf's imports, by file name
	Element       string               `json:"element,omitempty"`      // xk6-kafka's manual passes it; only the subject matters
}

// SchemaRegistry serializes keys and values and, if it has a url, reads and registers schemas.
type SchemaRegistry struct {
	i       *instance
	cfg     registryConfig
	client  *sr.Client // nil without a url
	schemas map[schemaQuery]sr.SubjectSchema
	codecs  map[codecKey]serde.Codec
}

// schemaQuery is what getSchema and createSchema cache by.
type schemaQuery struct {
	subject, text string
	id            uint32
	version       int
}

func (i *instance) newSchemaRegistry(call sobek.ConstructorCall) *sobek.Object {
	r := &SchemaRegistry{i: i, schemas: map[schemaQuery]sr.SubjectSchema{}, codecs: map[codecKey]serde.Codec{}}
	if export(call.Argument(0)) != nil {
		if err := decode(call.Arguments, "SchemaRegistry", &r.cfg); err != nil {
			i.throw(err)
		}
	}
	if r.cfg.URL != "" {
		var err error
		if r.client, err = r.cfg.newClient(); err != nil {
			i.throw(fmt.Errorf("SchemaRegistry: %w", err))
		}
	}
	return i.object(call, r)
}

func (c *registryConfig) newClient() (*sr.Client, error) {
	client := &http.Client{Timeout: registryTimeout}
	if c.TLS.EnableTLS {
		config, err := c.TLS.config()
		if err != nil {
			return nil, err
		}
		client.Transport = &http.Transport{TLSClientConfig: config, Proxy: http.ProxyFromEnvironment, IdleConnTimeout: registryTimeout}
	}
	user, password := c.BasicAuth.Username, c.BasicAuth.Password
	var addresses []string
	for address := range strings.SplitSeq(c.URL, ",") {
		address = strings.TrimRight(strings.TrimSpace(address), "/")
		if !strings.Contains(address, "://") {
			address = map[bool]string{false: "http://", true: "https://"}[c.TLS.EnableTLS] + address
		}
		parsed, err := url.Parse(address)
		if err != nil || parsed.Host == "" || parsed.Scheme != "http" && parsed.Scheme != "https" {
			return nil, errors.New("url must be http://host:port or https://host:port")
		}
		if parsed.User != nil && user == "" {
			user = parsed.User.Username()
			password, _ = parsed.User.Password()
		}
		parsed.User = nil // errors quote the address
		addresses = append(addresses, parsed.String())
	}
	opts := []sr.ClientOpt{sr.URLs(addresses...), sr.HTTPClient(client), sr.UserAgent("k6")}
	if user != "" {
		opts = append(opts, sr.BasicAuth(user, password))
	}
	return sr.NewClient(opts...)
}

var errNoRegistry = errors.New(`this needs a registry: new SchemaRegistry({ url: "http://host:8081" })`)

// GetSchema returns a schema by subject and version, by subject and text, or by id.
func (r *SchemaRegistry) GetSchema(config sobek.Value) (sobek.Value, error) {
	return r.request("getSchema", config, func(ctx context.Context, s *schema) (sr.SubjectSchema, error) {
		switch {
		case s.Subject == "" && s.ID == 0:
			return sr.SubjectSchema{}, errors.New("give a subject or an id")
		case s.Subject == "":
			found, err := r.client.SchemaByID(ctx, int(s.ID))
			return sr.SubjectSchema{ID: int(s.ID), Schema: found}, err
		case s.Version == 0 && s.Text != "":
			wanted, err := s.forRegistry()
			if err != nil {
				return sr.SubjectSchema{}, err
			}
			return r.client.LookupSchema(ctx, s.Subject, wanted)
		}
		return r.client.SchemaByVersion(ctx, s.Subject, cmp.Or(s.Version, latestVersion))
	})
}

// CreateSchema registers a schema under a subject, unless it is there already, and returns it with its id and version.
func (r *SchemaRegistry) CreateSchema(config sobek.Value) (sobek.Value, error) {
	return r.request("createSchema", config, func(ctx context.Context, s *schema) (sr.SubjectSchema, error) {
		if s.Subject == "" || s.Text == "" {
			return sr.SubjectSchema{}, errors.New("give a subject and a schema")
		}
		wanted, err := s.forRegistry()
		if err != nil {
			return sr.SubjectSchema{}, err
		}
		if _, err := r.client.RegisterSchema(ctx, s.Subject, wanted, -1, -1); err != nil {
			return sr.SubjectSchema{}, err
		}
		delete(r.schemas, schemaQuery{subject: s.Subject}) // the latest version may be another one now
		return r.client.LookupSchema(ctx, s.Subject, wanted)
	})
}

// request runs a call to the registry, unless its result is cached, and returns the schema as a plain object.
func (r *SchemaRegistry) request(what string, config sobek.Value,
	call func(context.Context, *schema) (sr.SubjectSchema, error)) (sobek.Value, error) {
	s := &schema{}
	if err := decode([]sobek.Value{config}, what, s); err != nil {
		return nil, err
	}
	if r.client == nil {
		return nil, fmt.Errorf("%s: %w", what, errNoRegistry)
	}
	query := schemaQuery{subject: s.Subject, text: s.Text, id: s.ID, version: s.Version}
	caching := (s.EnableCaching || r.cfg.EnableCaching) && len(s.References) == 0
	found, cached := r.schemas[query]
	if !cached || !caching {
		var err error
		if found, err = call(r.i.vu.Context(), s); err != nil {
			return nil, fmt.Errorf("%s: %w", strings.TrimSpace(what+" "+s.Subject), err)
		}
	}
	if caching {
		remember(r.schemas, query, found)
	}
	s.adopt(found)
	text, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	fields, err := serde.JSON{}.Decode(text)
	return r.i.native(fields), err
}

// adopt takes what the registry knows, and keeps what only the script does.
func (s *schema) adopt(found sr.SubjectSchema) {
	s.ID = uint32(found.ID)
	s.Version = found.Version
	s.Text = found.Schema.Schema
	s.Type = found.Type.String()
	s.References = append([]sr.SchemaReference{}, found.References...)
}

func (s *schema) forRegistry() (sr.Schema, error) {
	kind, ok := map[string]sr.SchemaType{"": sr.TypeAvro, typeAvro: sr.TypeAvro, typeJSON: sr.TypeJSON, typeProtobuf: sr.TypeProtobuf}[s.Type]
	if !ok {
		return sr.Schema{}, fmt.Errorf("schemaType %q is not one of SCHEMA_TYPE_AVRO, SCHEMA_TYPE_JSON, SCHEMA_TYPE_PROTOBUF", s.Type)
	}
	return sr.Schema{Schema: s.Text, Type: kind, References: s.References}, nil
}

// resolve appends the texts of references to a list, each after those that it uses.
func (r *SchemaRegistry) resolve(
	list []confluent.Reference, references []sr.SchemaReference, seen map[string]bool,
) ([]confluent.Reference, error) {
	for _, reference := range references {
		if seen[reference.Name] {
			continue
		}
		if seen[reference.Name] = true; len(seen) > referencesMax {
			return nil, fmt.Errorf("the schema has more than %d references", referencesMax)
		}
		if r.client == nil {
			return nil, fmt.Errorf("reference %s: %w", reference.Name, errNoRegistry)
		}
		found, err := r.client.SchemaByVersion(r.i.vu.Context(), reference.Subject, cmp.Or(reference.Version, latestVersion))
		if err != nil {
			return nil, fmt.Errorf("reference %s: %w", reference.Name, err)
		}
		if list, err = r.resolve(list, found.References, seen); err != nil {
			return nil, err
		}
		list = append(list, confluent.Reference{Name: reference.Name, Text: found.Schema.Schema})
	}
	return list, nil
}

// GetSubjectName returns the subject that a naming strategy gives a schema.
func (r *SchemaRegistry) GetSubjectName(config sobek.Value) (string, error) {
	var c struct {
		Topic       string `json:"topic"`
		Element     string `json:"element"`
		Strategy    string `json:"subjectNameStrategy"`
		Schema      string `json:"schema"`
		MessageName string `json:"messageName"`
	}
	if err := decode([]sobek.Value{config}, "getSubjectName", &c); err != nil {
		return "", err
	}
	switch c.Strategy {
	case "", topicNameStrategy:
		if c.Topic == "" || !slices.Contains([]string{"key", "value"}, c.Element) {
			return "", errors.New("getSubjectName: TOPIC_NAME_STRATEGY needs a topic, and KEY or VALUE as element")
		}
		return c.Topic + "-" + c.Element, nil
	case recordNameStrategy:
		return recordName(c.MessageName, c.Schema)
	case topicRecordNameStrategy:
		name, err := recordName(c.MessageName, c.Schema)
		return c.Topic + "-" + name, err
	}
	return "", fmt.Errorf("getSubjectName: subjectNameStrategy %q is not one of "+
		"TOPIC_NAME_STRATEGY, RECORD_NAME_STRATEGY, TOPIC_RECORD_NAME_STRATEGY", c.Strategy)
}

// recordName returns the name of a Protobuf message, the full name of an Avro record, or the title of a JSON schema.
func recordName(messageName, text string) (string, error) {
	if messageName != "" {
		return messageName, nil
	}
	var record struct{ Name, Namespace, Title string }
	if err := json.Unmarshal([]byte(text), &record); err != nil || record.Name == "" && record.Title == "" {
		return "", errors.New("getSubjectName: the schema has neither a name nor a title; for Protobuf, give messageName")
	}
	if record.Name == "" || record.Namespace == "" || strings.Contains(record.Name, ".") {
		return cmp.Or(record.Name, record.Title), nil
	}
	return record.Namespace + "." + record.Name, nil
}

// cacheMax bounds each cache of a SchemaRegistry, for scripts that make up a schema in every iteration.
const cacheMax = 1000

func remember[K comparable, V any](cache map[K]V, key K, value V) {
	if len(cache) >= cacheMax {
		clear(cache)
	}
	cache[key] = value
}
