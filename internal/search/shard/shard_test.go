package shard

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func testHeader() Header {
	return Header{Kind: "runs", Build: "b1", Scenarios: []Scenario{{"a.yaml", "name: a\nseed: 1\n"}}, Options: []string{"--runs 7"}, Units: 7}
}

// runShard records the square of each unit that the journal lacks, and returns how many that were.
func runShard(t *testing.T, dir string, spec Spec, h Header) (ran int) {
	t.Helper()
	j, err := Open(dir, spec, h)
	must(t, err)
	for unit := range 7 {
		_, found, err := Last[int](j.Earlier, unit)
		must(t, err)
		if spec.Owns(unit) && !found {
			must(t, Append(j, unit, unit*unit))
			ran++
		}
	}
	must(t, j.Finish())
	must(t, j.Close())
	return ran
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(paths ...string) (*Set, error) { return Read(paths, func(int, int) {}) }

func wantSquares(t *testing.T, paths ...string) {
	t.Helper()
	set, err := read(paths...)
	must(t, err)
	var got []int
	for record, err := range Records[int](set) {
		must(t, err)
		got = append(got, record.Data)
	}
	if want := []int{0, 1, 4, 9, 16, 25, 36}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAnySplitCoversEachUnitOnce(t *testing.T) {
	for _, count := range []int{1, 2, 7, 9} {
		dir := t.TempDir()
		for index := 1; index <= count; index++ {
			runShard(t, filepath.Join(dir, strings.Repeat("x", index)), Spec{index, count}, testHeader())
		}
		wantSquares(t, dir, filepath.Join(dir, "x"))
	}
}

// A kill may cut the file anywhere. The resumed file is the same, and no complete record is repeated.
func TestResumeAfterACut(t *testing.T) {
	dir, spec := t.TempDir(), Spec{1, 4}
	path := filepath.Join(dir, spec.FileName())
	runShard(t, dir, spec, testHeader())
	whole, err := os.ReadFile(path)
	must(t, err)
	headerEnd := bytes.IndexByte(whole, '\n')
	for cut := range len(whole) + 1 {
		if cut > 1 && cut < headerEnd-1 {
			continue
		}
		must(t, os.WriteFile(path, whole[:cut], 0o644))
		kept := bytes.Count(whole[:cut], []byte(":0}")) + bytes.Count(whole[:cut], []byte(":16}"))
		ran := runShard(t, dir, spec, testHeader())
		if got, _ := os.ReadFile(path); !bytes.Equal(got, whole) || ran != 2-kept {
			t.Fatalf("cut at %d: ran %d units and wrote\n%s", cut, ran, got)
		}
	}
}

func TestFilesThatWentThroughWindows(t *testing.T) {
	dir, spec := t.TempDir(), Spec{1, 1}
	path := filepath.Join(dir, spec.FileName())
	runShard(t, dir, spec, testHeader())
	text, _ := os.ReadFile(path)
	must(t, os.WriteFile(path, []byte("\uFEFF"+strings.ReplaceAll(string(text), "\n", "\r\n")+"\r\n"), 0o644))
	wantSquares(t, path)
}

func TestReadNamesEveryProblem(t *testing.T) {
	dir := t.TempDir()
	write := func(sub string, spec Spec, change func(*Header)) string {
		h := testHeader()
		change(&h)
		runShard(t, filepath.Join(dir, sub), spec, h)
		return filepath.Join(dir, sub, spec.FileName())
	}
	same := func(*Header) {}
	write("a", Spec{1, 10}, func(h *Header) { h.Build = "b2" })
	write("a", Spec{2, 10}, same)
	write("b", Spec{2, 10}, same)
	write("a", Spec{3, 10}, func(h *Header) { h.Scenarios[0].Text = "name: a\nseed: 2\n" })
	write("a", Spec{4, 10}, func(h *Header) { h.Options = []string{"--runs 8"} })
	write("a", Spec{1, 2}, same)
	cut, damaged := write("a", Spec{5, 10}, same), write("a", Spec{6, 10}, same)
	text, _ := os.ReadFile(cut)
	must(t, os.WriteFile(cut, text[:bytes.IndexByte(text, '\n')+5], 0o644))
	text, _ = os.ReadFile(damaged)
	must(t, os.WriteFile(damaged, bytes.Replace(text, []byte(`"data"`), []byte("?"), 1), 0o644))
	write("a", Spec{9, 10}, func(h *Header) { h.Scenarios[0].File = "/elsewhere/a.yaml" })

	_, err := read(dir)
	for _, want := range []string{
		`another build of simrun ("b2" instead of "b1")`, "shard 2/10 is given twice", `has "seed: 2" instead of "seed: 1"`,
		`other options ("--runs 8" instead of "--runs 7")`, "from a split into 2 shards", "is unfinished, with 0 of its 1 runs",
		damaged + ":2: the line is not valid JSON", "shards 6-8,10 of 10 are missing",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in: %v", want, err)
		}
	}
	if strings.Contains(err.Error(), "9/10") {
		t.Errorf("the path of a scenario must not matter: %v", err)
	}
}

// Without a number of units only the last line shows that a shard is complete.
func TestOpenEndedShardMustFinish(t *testing.T) {
	dir := t.TempDir()
	j, err := Open(dir, Spec{1, 1}, Header{Kind: "hunt"})
	must(t, err)
	defer func() { must(t, j.Close()) }()
	must(t, Append(j, 0, "first"))
	must(t, Append(j, 0, "second"))
	if _, err := read(dir); err == nil || !strings.Contains(err.Error(), "unfinished") {
		t.Errorf("got %v", err)
	}
	must(t, j.Finish())
	set, err := read(dir)
	must(t, err)
	if last, _, err := Last[string](set, 0); err != nil || last.Data != "second" || set.Len() != 2 {
		t.Errorf("got %v, %v", last, err)
	}
}

func TestOpenLeavesOtherWorkAlone(t *testing.T) {
	dir, spec := t.TempDir(), Spec{1, 1}
	runShard(t, dir, spec, testHeader())
	other := testHeader()
	other.Build = "b2"
	if _, err := Open(dir, spec, other); err == nil || !strings.Contains(err.Error(), "another build") {
		t.Errorf("got %v", err)
	}
	j, err := Open(dir, spec, testHeader())
	must(t, err)
	if _, err := Open(dir, spec, testHeader()); runtime.GOOS != "windows" && (err == nil || !strings.Contains(err.Error(), "already running")) {
		t.Errorf("got %v", err)
	}
	must(t, j.Close())
	wantSquares(t, dir)
}

func TestSpecRefusesBadText(t *testing.T) {
	for _, text := range []string{"", "1", "/4", "0/4", "5/4", "-1/4", "1/0", "1/2/3", "1/100001"} {
		if err := new(Spec).Set(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func FuzzScan(f *testing.F) {
	f.Add([]byte(`{"format":1,"shard":1,"shards":2,"units":3}` + "\n" + `{"unit":2,"data":1}` + "\n" + `{"finished":true,"rec`))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := scan(bytes.NewReader(data), "f")
		if err != nil {
			return
		}
		again, err := scan(bytes.NewReader(data[:c.validBytes]), "f")
		if err != nil || again.validBytes != c.validBytes || !slices.Equal(again.records, c.records) {
			t.Fatalf("the valid part reads differently: %v", err)
		}
	})
}
