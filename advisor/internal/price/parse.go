package price

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/spelling"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

var schema = newSchema()

func newSchema() *yamltree.Schema {
	s := &yamltree.Schema{Root: reflect.TypeFor[List]()}
	yamltree.RegisterScalar(s, parseAmount, nil)
	yamltree.RegisterScalar(s, parseDate, nil)
	yamltree.RegisterScalar(s, parseBits, nil)
	yamltree.RegisterScalar(s, bounded[int64](quantity.Count), nil)
	yamltree.RegisterScalar(s, bounded[Bytes](parseBytes), nil)
	return s
}

var (
	plainAmount = regexp.MustCompile(`^(\d{1,9}(\.\d*)?|\.\d+)([eE]-\d)?$`)
	perSecond   = regexp.MustCompile(`\s*/\s*s(ec)?$`)
)

// parseAmount takes no comma, which is a decimal point in some countries and separates thousands in others.
func parseAmount(text string, _ *yamltree.Field) (float64, *quantity.Problem) {
	if text = strings.TrimSpace(text); !plainAmount.MatchString(text) {
		return 0, &quantity.Problem{Message: "a price is a plain number such as 0.204, without a sign, a currency, a comma or a unit"}
	}
	amount, _ := strconv.ParseFloat(text, 64) // the pattern has checked it
	return amount, nil
}

func parseDate(text string, _ *yamltree.Field) (Date, *quantity.Problem) {
	if _, err := time.Parse(time.DateOnly, text); err != nil {
		return "", &quantity.Problem{Message: "a date is written year-month-day, such as 2026-07-20"}
	}
	return Date(text), nil
}

func parseBits(text string, _ *yamltree.Field) (Bits, *quantity.Problem) {
	bits, problem := quantity.Bandwidth(text)
	if problem == nil && (bits < 1e6 || bits > 1e12) {
		problem = &quantity.Problem{Message: "network must be from 1Mbit to 1000Gbit"}
	}
	return Bits(bits), problem
}

func parseBytes(text string) (int64, *quantity.Problem) {
	return quantity.Size(perSecond.ReplaceAllString(text, ""))
}

// bounded adds the bounds of a field's tags to a parser.
func bounded[T ~int64](parse func(string) (int64, *quantity.Problem)) func(string, *yamltree.Field) (T, *quantity.Problem) {
	return func(text string, f *yamltree.Field) (T, *quantity.Problem) {
		least, _ := parse(f.Min)
		most, _ := parse(f.Max)
		value, problem := parse(text)
		if problem == nil && (value < least || value > most) {
			problem = &quantity.Problem{Message: fmt.Sprintf("%s must be from %s to %s", f.Key, f.Min, f.Max)}
		}
		return T(value), problem
	}
}

// Parse reads a file of prices, in YAML or JSON. The error has the place of each mistake.
func Parse(text []byte, name string) (*List, error) {
	l := loader{Decoder: schema.NewDecoder(name), list: &List{}}
	root, problem := l.Parse(text)
	if problem != nil {
		return nil, problem
	}
	l.Decode(l.Canonical(root, schema, schema.Root), "", "a file of prices", l.list)
	if l.Errors() == nil {
		l.checkList()
	}
	if problem := l.Errors(); problem != nil {
		return nil, problem
	}
	return l.list, nil
}

// loader checks the keys of a list against each other, and completes the list.
type loader struct {
	*yamltree.Decoder
	list *List
}

func (l *loader) refuse(path, message string, meant ...string) {
	l.Record(l.Refuse(path, message, meant...))
}

func (l *loader) checkList() {
	if len(l.list.Services) == 0 {
		l.refuse("services", "there is no service; docs/reference/prices.md has an example")
	}
	for i := range l.list.Services {
		l.checkService(&l.list.Services[i], fmt.Sprintf("services[%d]", i))
	}
}

func (l *loader) checkService(s *Service, path string) {
	s.Title = cmp.Or(s.Title, s.Name)
	l.datePrice(&s.BetweenZones, path+"/between_zones")
	if v := s.Volume; v != nil {
		l.datePrice(&v.GiBMonth, path+"/volume/gib_month")
		l.datePrice(&v.MiBpsMonth, path+"/volume/mibps_month")
		if v.BandwidthMax > v.Bandwidth && !l.Has(path+"/volume/mibps_month") {
			l.refuse(path+"/volume/bandwidth_max", "provisioned throughput needs its price; add mibps_month")
		}
		if v.BandwidthMax <= v.Bandwidth && l.Has(path+"/volume/mibps_month") {
			l.refuse(path+"/volume/mibps_month", "provisioned throughput needs its limit; add a bandwidth_max above bandwidth")
		}
	}
	l.dateRemotePrices(s, path)
	if len(s.Machines) == 0 {
		l.refuse(path+"/machines", "the list of machines is empty; docs/reference/prices.md has an example")
	}
	for i := range s.Machines {
		m, at := &s.Machines[i], fmt.Sprintf("%s/machines[%d]", path, i)
		l.checkPrice(m, at)
		switch isDescribed := l.checkHardware(m, at); {
		case s.Machine(m.Name) != m:
			l.refuse(at+"/name", "an earlier machine has this name; remove or rename one of them")
		case isDescribed && m.Disks == nil && s.Volume == nil:
			l.refuse(at, "the machine has no storage; give it disks, or give the service a volume")
		}
	}
}

func (l *loader) dateRemotePrices(s *Service, path string) {
	if store := s.ObjectStore; store != nil {
		l.datePrice(&store.GiBMonth, path+"/object_store/gib_month")
		l.datePrice(&store.GiBRead, path+"/object_store/gib_read")
		l.datePrice(&store.ThousandPuts, path+"/object_store/thousand_puts")
		l.datePrice(&store.ThousandGets, path+"/object_store/thousand_gets")
	}
	if e := s.Express; e != nil {
		l.datePrice(&e.GiBMonth, path+"/express/gib_month")
		l.datePrice(&e.GiBWritten, path+"/express/gib_written")
		for i := range e.Machines {
			l.datePrice(&e.Machines[i].Hourly, fmt.Sprintf("%s/express/machines[%d]/hourly", path, i))
		}
	}
}

func (l *loader) checkPrice(m *Machine, path string) {
	if l.Has(path+"/hourly") == l.Has(path+"/monthly") {
		l.refuse(path, "a machine needs one price: either hourly or monthly")
	}
	l.datePrice(&m.Hourly, path+"/hourly")
	l.datePrice(&m.Monthly, path+"/monthly")
}

// datePrice gives a price the date of its source, or else that of the list.
func (l *loader) datePrice(p *Price, path string) {
	if !l.Has(path) {
		return
	}
	p.Date = l.list.Date
	var names []string
	for _, source := range l.list.Sources {
		if names = append(names, source.Name); source.Name == p.Source {
			p.Date = source.Date
		}
	}
	if p.Source != "" && !slices.Contains(names, p.Source) {
		l.refuse(path+"/source", "no entry of sources has this name; add one with date and where", spelling.Nearest(p.Source, names))
	}
}

// checkHardware takes the hardware either from the file or from the simulator's sizes, never a part from each.
func (l *loader) checkHardware(m *Machine, path string) (isDescribed bool) {
	if m.Cores > 0 && m.Memory > 0 && m.Network > 0 {
		return true
	}
	if m.Cores > 0 || m.Memory > 0 || m.Network > 0 || m.Disks != nil || m.VolumeBandwidth > 0 {
		l.refuse(path, "a machine that the file describes needs all of cores, memory and network")
		return false
	}
	var names []string
	for _, size := range spec.MachineSizes() {
		if names = append(names, size.Name); size.Name == m.Name {
			m.takeHardware(&size)
			return true
		}
	}
	l.refuse(path+"/name", "docs/sizing/machines.md has no such size; describe the machine with cores, memory and network",
		spelling.Nearest(m.Name, names))
	return false
}

func (m *Machine) takeHardware(size *spec.MachineSize) {
	m.IsKnown, m.Unknown = true, size.Unknown
	m.Cores, m.Memory, m.Network = size.Cores, Bytes(size.Memory), Bits(size.Interface)
	if size.LocalDisks == 0 {
		m.VolumeBandwidth = Bytes(size.DiskBandwidth)
		return
	}
	m.Disks = &Disks{Count: size.LocalDisks, Capacity: Bytes(size.DiskCapacity), Bandwidth: Bytes(size.DiskBandwidth), IOPS: size.IOPS}
}
