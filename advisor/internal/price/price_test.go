package price

import (
	"math"
	"os"
	"slices"
	"strings"
	"testing"
)

func ownText(t testing.TB) string {
	text, err := os.ReadFile("testdata/own.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Goal: no built-in price lacks a source, and the simulator has the hardware of each machine.
func TestEveryBuiltInPriceHasASource(t *testing.T) {
	for _, s := range BuiltIn().Services {
		prices := []Price{s.BetweenZones, s.Volume.GiBMonth, s.Volume.MiBpsMonth, s.ObjectStore.GiBMonth}
		if e := s.Express; e != nil {
			prices = append(prices, e.GiBMonth, e.GiBWritten)
			for _, m := range e.Machines {
				prices = append(prices, m.Hourly)
			}
		}
		for _, m := range s.Machines {
			if prices = append(prices, m.Hourly); !m.IsKnown {
				t.Errorf("the simulator does not know %s", m.Name)
			}
		}
		for _, p := range prices {
			if p.Source == "" || p.Amount <= 0 || p.Date == "" || p.Date > BuiltIn().Date {
				t.Errorf("%s has the price %+v", s.Name, p)
			}
		}
	}
}

// Goal: a bill follows each service's rules. The first case is a recorded estimate of Infracost.
func TestBill(t *testing.T) {
	own, err := Parse([]byte(ownText(t)), "own.yaml")
	if err != nil {
		t.Fatal(err)
	}
	msk, ec2, racks := &BuiltIn().Services[0], &BuiltIn().Services[1], &own.Services[0]
	const gibPerHour = GiB / 3600.0
	for _, c := range []struct {
		name, machine string
		service       *Service
		usage         Usage
		want          [3]float64
	}{
		{"included throughput", "kafka.m5.24xlarge", msk,
			Usage{Brokers: 4, Capacity: 1000 * GiB, Bandwidth: 250 * MiB}, [3]float64{29433.60, 400, 0}},
		{"MSK bills all throughput and no replication", "kafka.m5.4xlarge", msk,
			Usage{Brokers: 1, Bandwidth: 300 * MiB, ClientTraffic: gibPerHour, ReplicationTraffic: gibPerHour}, [3]float64{1226.40, 24, 14.60}},
		{"EC2 bills extra throughput and replication", "ec2.m5.large", ec2,
			Usage{Brokers: 1, Capacity: 40 * GiB, Bandwidth: 130 * MiB, ClientTraffic: gibPerHour, ReplicationTraffic: gibPerHour},
			[3]float64{70.08, 3.40, 29.20}},
		{"each broker pays for its throughput", "kafka.m5.4xlarge", msk,
			Usage{Brokers: 3, Bandwidth: 300 * MiB}, [3]float64{3679.20, 72, 0}},
		{"local disks are included", "metal", racks, Usage{Brokers: 3, Capacity: 1000 * GiB}, [3]float64{1230, 0, 0}},
	} {
		c.usage.Machine = c.service.Machine(c.machine)
		b := c.service.Bill(c.usage)
		for i, got := range []float64{b.Machines, b.Storage, b.Traffic, b.Total} {
			if want := append(c.want[:], c.want[0]+c.want[1]+c.want[2])[i]; got < want-0.005 || got > want+0.005 {
				t.Errorf("%s: got %+v, want %v", c.name, b, c.want)
			}
		}
	}
	old := Date("2024-07-01")
	for bandwidth, usesOldPrice := range map[Bytes]bool{125 * MiB: false, 126 * MiB: true} {
		b := ec2.Bill(Usage{Machine: ec2.Machine("ec2.m5.large"), Brokers: 1, Capacity: GiB, Bandwidth: bandwidth})
		if slices.Contains(b.Dates, old) != usesOldPrice {
			t.Errorf("with %d B/s the bill has the dates %v", bandwidth, b.Dates)
		}
	}
}

// Goal: a volume is no faster than MSK's developer guide lets each size provision.
func TestBandwidthLimit(t *testing.T) {
	msk := &BuiltIn().Services[0]
	for name, want := range map[string]Bytes{
		"kafka.m5.large": 81_250_000, "kafka.m5.2xlarge": 250 * MiB, "kafka.m7g.2xlarge": 312_500_000, "kafka.m7g.16xlarge": 1000 * MiB,
	} {
		if got := msk.Volume.BandwidthLimit(msk.Machine(name)); got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
}

// Goal: each mistake is refused at its line, with the cure.
func TestMistakes(t *testing.T) {
	for _, c := range []struct{ old, written, line, want string }{
		{"2026-09-01", "01/09/2026", "2", "year-month-day"},
		{"date: 2026-09-01\n", "", "1", "date"},
		{"monthly: 410", "monthly: 1,410", "11", "plain number"},
		{"monthly: 410", "monthly: -410", "11", "plain number"},
		{"monthly: 410", "monthly: NaN", "11", "plain number"},
		{"monthly: 410", "montly: 410", "11", `did you mean "monthly"`},
		{"monthly: 410", "monthly: { price: 410, source: quote }", "11", "no entry of sources"},
		{"hourly: 0.12, ", "", "9", "either hourly or monthly"},
		{"hourly: 0.12,", "hourly: 0.12, monthly: 80,", "9", "either hourly or monthly"},
		{", network: 1Gbit", "", "9", "all of cores, memory and network"},
		{"network: 1Gbit", "network: 0bit", "9", "from 1Mbit"},
		{"cores: 16", "cores: 0", "12", "from 1 to 1024"},
		{"vm-small, hourly: 0.12, cores: 4, memory: 16GiB, network: 1Gbit", "ec2.m7g.larg, hourly: 1", "9", `"ec2.m7g.large"`},
		{"name: metal", "name: vm-small", "10", "an earlier machine"},
		{"    volume: { gib_month: 0.05, bandwidth: 200MB/s }\n", "", "8", "give it disks"},
		{"200MB/s", "200MB/s, bandwidth_max: 1GB/s", "7", "add mibps_month"},
		{"200MB/s", "200MB/s, mibps_month: 0.1", "7", "add a bandwidth_max"},
	} {
		_, err := Parse([]byte(strings.Replace(ownText(t), c.old, c.written, 1)), "own.yaml")
		if err == nil || !strings.HasPrefix(err.Error(), "own.yaml:"+c.line+":") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %q at line %s", c.written, err, c.want, c.line)
		}
	}
}

// Goal: whatever the loader accepts can be billed.
func FuzzParse(f *testing.F) {
	f.Add(ownText(f))
	f.Add("name: x\ndate: 2026-01-01\nservices: {}")
	f.Fuzz(func(t *testing.T, text string) {
		list, err := Parse([]byte(text), "prices.yaml")
		if err != nil {
			return
		}
		for _, s := range list.Services {
			for i := range s.Machines {
				if b := s.Bill(Usage{Machine: &s.Machines[i], Brokers: 3, Capacity: GiB, ClientTraffic: 1}); !(b.Total >= 0) {
					t.Errorf("the bill is %+v", b)
				}
			}
		}
	})
}

// Goal: the object store and Express brokers are billed by AWS's units. A month has 730 hours, or 2,628,000 seconds.
func TestBillsOfTieredStorage(t *testing.T) {
	msk, ec2 := &BuiltIn().Services[0], &BuiltIn().Services[1]
	s3 := ec2.Bill(Usage{Machine: &ec2.Machines[0], Brokers: 1, Store: StoreUsage{Bytes: 1000 * GiB, Puts: 50}})
	express := msk.ExpressBill(ExpressUsage{Machine: &msk.Express.Machines[0], Brokers: 3, Kept: 1000 * GiB, Written: 100 * GiB / 3600.0})
	got := []float64{
		s3.ObjectStore, s3.Storage, ec2.ObjectStore.ReadCost(1e6 * MiB), msk.ObjectStore.ReadCost(1000 * GiB), express.Machines, express.Storage,
	}
	if want := []float64{23 + 657, 23 + 657, 0.4, 1.8, 3 * 730 * 0.408, 100 + 730}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Goal: Express brokers have AWS's figures for sustained throughput, in MiB/s, and not the higher quotas.
func TestExpressLimitsAreSustained(t *testing.T) {
	sustained := map[string]struct{ ingress, egress float64 }{
		"express.m7g.large": {15.6, 31.2}, "express.m7g.xlarge": {31.2, 62.5}, "express.m7g.2xlarge": {62.5, 125},
		"express.m7g.4xlarge": {124.9, 249.8}, "express.m7g.8xlarge": {250, 500}, "express.m7g.12xlarge": {375, 750},
		"express.m7g.16xlarge": {500, 1000},
	}
	isNear := func(limit Bytes, want float64) bool { return math.Abs(float64(limit)/MiB/want-1) < 0.005 }
	for _, m := range BuiltIn().Services[0].Express.Machines {
		if want := sustained[m.Name]; !isNear(m.Ingress, want.ingress) || !isNear(m.Egress, want.egress) {
			t.Errorf("%s has %d bytes a second in and %d out, want %v MiB", m.Name, m.Ingress, m.Egress, want)
		}
	}
}
