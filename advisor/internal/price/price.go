// Package price owns the file of prices: its format, the built-in prices, and the bill for one month of a cluster.
// It simulates nothing, and knows no load.
package price

import (
	"cmp"
	_ "embed"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

//go:embed prices.yaml
var builtInText []byte

// The units in which clouds bill.
const (
	HoursPerMonth = 730
	GiB           = 1 << 30
	MiB           = 1 << 20

	secondsPerMonth = 3600 * HoursPerMonth
)

type (
	// Bytes is a size, or a throughput in bytes a second.
	Bytes int64
	// Bits is the throughput of a network interface, in bits a second.
	Bits int64
	// Date is a day, such as 2026-07-20. Dates sort as their texts do.
	Date string
)

// List is one file of prices.
type List struct {
	Name     string    `key:"name" need:"yes"`
	Date     Date      `key:"date" need:"yes"` // of each price that names no source
	Currency string    `key:"currency" default:"USD"`
	Sources  []Source  `key:"sources" named:"yes"`
	Services []Service `key:"services" named:"yes" need:"yes"`
}

// Source says where some prices were read.
type Source struct {
	Name  string
	Date  Date   `key:"date" need:"yes"`
	Where string `key:"where" need:"yes"`
}

// Price is an amount in the list's currency. The zero Price is free.
type Price struct {
	Amount float64 `key:"price" need:"yes"`
	Source string  `key:"source"`
	Date   Date
}

// Service is one way to run brokers, such as a managed service or a cloud's plain machines.
type Service struct {
	Name       string
	Title      string `key:"title"`
	Excludes   string `key:"excludes"` // what a cluster needs and the prices leave out
	BrokersMax int64  `key:"brokers_max" default:"120" min:"1" max:"300"`
	// BetweenZones is for a GiB that goes from one zone to another, at both ends together.
	BetweenZones    Price     `key:"between_zones" short:"price"`
	FreeReplication bool      `key:"free_replication" default:"false"`
	Volume          *Volume   `key:"volume"`
	Machines        []Machine `key:"machines" need:"yes"`
	// ObjectStore is nil if the service has no tiered storage, and Express if it has no such brokers.
	ObjectStore *ObjectStore `key:"object_store"`
	Express     *Express     `key:"express"`
}

// Volume is the storage of a machine without local disks. Each broker has one volume.
type Volume struct {
	GiBMonth    Price `key:"gib_month" short:"price" need:"yes"`
	CapacityMax Bytes `key:"capacity_max" default:"1PiB" min:"1GiB" max:"1PiB"`
	IOPS        int64 `key:"iops" min:"1" max:"10000000"`
	// Bandwidth is included in the price of the capacity. More can be provisioned, up to BandwidthMax.
	Bandwidth    Bytes `key:"bandwidth" need:"yes" min:"1MiB" max:"1TiB"`
	BandwidthMax Bytes `key:"bandwidth_max" min:"1MiB" max:"1TiB"`
	MiBpsMonth   Price `key:"mibps_month" short:"price"`
	// BillsAllBandwidth means that provisioned throughput is billed from zero, and not from Bandwidth.
	BillsAllBandwidth bool `key:"bills_all_bandwidth" default:"false"`
}

// Machine is a type of machine. The loader fills in the hardware of a size that the simulator knows.
type Machine struct {
	Name    string `key:"name" need:"yes"`
	Hourly  Price  `key:"hourly" short:"price"`
	Monthly Price  `key:"monthly" short:"price"`
	Cores   int64  `key:"cores" min:"1" max:"1024"`
	Memory  Bytes  `key:"memory" min:"256MB" max:"1TiB"`
	Network Bits   `key:"network"`
	Disks   *Disks `key:"disks"`
	// VolumeBandwidth is the machine's own limit for its volume; 0 is none.
	VolumeBandwidth Bytes `key:"volume_bandwidth" min:"1MiB" max:"1TiB"`
	// FixedBandwidth means that its volume's throughput cannot be provisioned.
	FixedBandwidth bool  `key:"fixed_bandwidth" default:"false"`
	ReplicasMax    int64 `key:"replicas_max" min:"1" max:"10000000"`

	// IsKnown is set if Name is a value of the scenario key machine.
	IsKnown bool
	// Unknown is what the simulator lacks to model a known size. No search can pass such a machine.
	Unknown string
}

// Disks are the local disks of a machine. Each has this capacity, bandwidth and IOPS.
type Disks struct {
	Count     int64 `key:"count" default:"1" min:"1" max:"64"`
	Capacity  Bytes `key:"capacity" need:"yes" min:"1GiB" max:"1PiB"`
	Bandwidth Bytes `key:"bandwidth" need:"yes" min:"1MiB" max:"1TiB"`
	IOPS      int64 `key:"iops" min:"1" max:"10000000"`
}

// BuiltIn returns the prices of Amazon MSK and EC2. The caller must not change them.
var BuiltIn = sync.OnceValue(func() *List {
	list, err := Parse(builtInText, "prices.yaml")
	if err != nil {
		panic(err)
	}
	return list
})

// Service returns the service with a name.
func (l *List) Service(name string) (*Service, error) {
	var names []string
	for i := range l.Services {
		if s := &l.Services[i]; strings.EqualFold(s.Name, name) {
			return s, nil
		}
		names = append(names, l.Services[i].Name)
	}
	return nil, fmt.Errorf("the prices have no service %q; choose from: %s", name, strings.Join(names, ", "))
}

// Machine returns the machine with a name, or nil.
func (s *Service) Machine(name string) *Machine {
	if i := slices.IndexFunc(s.Machines, func(m Machine) bool { return m.Name == name }); i >= 0 {
		return &s.Machines[i]
	}
	return nil
}

// Usage is what a cluster is billed for.
type Usage struct {
	Machine *Machine
	Brokers int
	// Capacity and Bandwidth are those of each broker's volume.
	Capacity, Bandwidth Bytes
	// The mean bytes a second between zones.
	ClientTraffic, ReplicationTraffic float64
	Store                             StoreUsage
}

// Bill is the cost of one month.
type Bill struct {
	Machines float64 `json:"machines"`
	// Storage includes provisioned throughput.
	Storage float64 `json:"storage"`
	// ObjectStore is the part of Storage that tiered storage costs, with its requests.
	ObjectStore float64 `json:"object_store,omitempty"`
	Traffic     float64 `json:"traffic"`
	Total       float64 `json:"total"`
	// Dates are those of the prices in the bill.
	Dates []Date `json:"-"`
}

// Bill returns what a cluster costs in a month.
func (s *Service) Bill(u Usage) (b Bill) {
	brokers := float64(u.Brokers)
	b.Machines = b.charge(u.Machine.Hourly, brokers*HoursPerMonth) + b.charge(u.Machine.Monthly, brokers)
	if v := s.Volume; u.Machine.Disks == nil {
		b.Storage = b.charge(v.GiBMonth, brokers*float64(u.Capacity)/GiB)
		b.Storage += b.charge(v.MiBpsMonth, brokers*float64(v.billed(u.Bandwidth))/MiB)
	}
	if store := s.ObjectStore; store != nil {
		b.ObjectStore = b.charge(store.GiBMonth, u.Store.Bytes/GiB)
		b.ObjectStore += b.charge(store.ThousandPuts, u.Store.Puts*secondsPerMonth/1000)
		b.Storage += b.ObjectStore
	}
	traffic := u.ClientTraffic
	if !s.FreeReplication {
		traffic += u.ReplicationTraffic
	}
	b.finish(s, traffic)
	return b
}

func (b *Bill) charge(p Price, quantity float64) float64 {
	if p.Date != "" && quantity > 0 {
		b.Dates = append(b.Dates, p.Date)
	}
	return math.Round(100*p.Amount*quantity) / 100
}

// finish adds the mean bytes a second between zones, and the total.
func (b *Bill) finish(s *Service, traffic float64) {
	b.Traffic = b.charge(s.BetweenZones, traffic*secondsPerMonth/GiB)
	b.Total = math.Round(100*(b.Machines+b.Storage+b.Traffic)) / 100
}

// billed returns the part of a volume's throughput that costs extra.
func (v *Volume) billed(bandwidth Bytes) Bytes {
	switch {
	case bandwidth <= v.Bandwidth:
		return 0
	case v.BillsAllBandwidth:
		return bandwidth
	}
	return bandwidth - v.Bandwidth
}

// BandwidthLimit returns the most throughput that a machine can have on a volume.
func (v *Volume) BandwidthLimit(m *Machine) Bytes {
	limit := max(v.Bandwidth, v.BandwidthMax)
	if m.FixedBandwidth {
		limit = v.Bandwidth
	}
	return min(limit, cmp.Or(m.VolumeBandwidth, limit))
}

// Money writes an amount in whole units of a currency, such as $5,350 or 5,350 EUR.
func Money(amount float64, currency string) string {
	number := plural.Number(int64(math.Round(amount)))
	if strings.EqualFold(currency, "USD") {
		return "$" + number
	}
	return number + " " + currency
}
