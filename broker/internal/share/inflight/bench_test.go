package inflight

import "testing"

// BenchmarkRecords is what a record costs that is acquired and accepted: alone in its batch and in its
// acknowledgement, or with 499 others.
func BenchmarkRecords(b *testing.B) {
	for _, bm := range []struct {
		name                string
		batch, acknowledged int64
	}{{"batches", 500, 500}, {"single acknowledgements", 500, 1}, {"single batches", 1, 1}} {
		b.Run(bm.name, func(b *testing.B) {
			b.ReportAllocs()
			var r Records
			var runs, kept []Run
			d := Demand{Member: "m", Until: 1, Max: 500, BatchSize: 500, InFlightMax: 2000, Deliveries: 5}
			terms := Terms{Deliveries: 5}
			fetched := make([]Fetched, 500/bm.batch)
			types := []int8{Accept}
			for n := 0; n < b.N; n += 500 {
				d.From = r.Next()
				for i := range fetched {
					first := d.From + int64(i)*bm.batch
					fetched[i] = Fetched{First: first, Last: first + bm.batch - 1}
				}
				runs, _ = r.Acquire(&d, fetched, runs[:0])
				for at := d.From; at < d.From+500; at += bm.acknowledged {
					var err error
					kept, err = r.Acknowledge("m", []Acknowledgement{{at, at + bm.acknowledged - 1, types}}, &terms, kept[:0])
					if err != nil {
						b.Fatal(err)
					}
					r.Settle(kept, true)
				}
			}
		})
	}
}
