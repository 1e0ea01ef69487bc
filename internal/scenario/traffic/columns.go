package traffic

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// column is what a column of a text trace holds.
type column uint8

const (
	columnTime column = iota
	columnTopic
	columnPartition
	columnKey
	columnSize
	columnPayload // stands in for the size; kcat -J writes it
	columnCount
)

type columnName struct {
	column column
	unit   time.Duration // of a time whose name has one
}

// columnNames are the known names, as foldName leaves them.
var columnNames = func() map[string]columnName {
	names := map[string]columnName{}
	for c, words := range [...]string{
		columnTopic: "topic topicname", columnPartition: "partition partitionid partitionnumber part", columnKey: "key keyhash hash recordkey messagekey",
		columnSize:    "size bytes sizebytes sizeinbytes sizeb valuesize valuebytes valuelength messagesize recordsize payloadsize length len serializedvaluesize",
		columnPayload: "payload value",
	} {
		for word := range strings.FieldsSeq(words) {
			names[word] = columnName{column: column(c)}
		}
	}
	for word := range strings.FieldsSeq("timestamp ts time datetime createtime eventtime epoch") {
		for suffix, unit := range map[string]time.Duration{
			"": 0, "utc": 0, "s": time.Second, "sec": time.Second, "seconds": time.Second, "ms": time.Millisecond, "millis": time.Millisecond, "us": time.Microsecond, "ns": 1,
		} {
			names[word+suffix] = columnName{columnTime, unit}
		}
	}
	return names
}()

func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// layout says where the columns are.
type layout struct {
	at       [columnCount]int // counted from 1; 0 if there is none
	width    int              // up to the last known column
	timeUnit time.Duration
}

func layoutOf(names []string) (l layout, err error) {
	for i, name := range names {
		known, ok := columnNames[foldName(name)]
		if !ok {
			continue
		}
		if earlier := l.at[known.column]; earlier > 0 {
			return l, fmt.Errorf("%q and %q mean the same; remove or rename one", names[earlier-1], name)
		}
		l.at[known.column], l.width, l.timeUnit = i+1, i+1, cmp.Or(known.unit, l.timeUnit)
	}
	if l.at[columnTime] == 0 || l.at[columnSize]+l.at[columnPayload] == 0 {
		return l, errors.New(`a trace needs "timestamp" and "size"; "topic", "partition" and "key" are optional`)
	}
	return l, nil
}

func isNull(cell string) bool {
	return slices.ContainsFunc([]string{"", "null", "none", "nil", "nan", "na", "n/a", `\N`, "-"}, func(word string) bool { return strings.EqualFold(word, cell) })
}

func (r *textReader) add(l *layout, cells []string) (err error) {
	cell := func(c column) string {
		if l.at[c] == 0 {
			return ""
		}
		return cells[l.at[c]-1]
	}
	record, topic := Record{Partition: AnyPartition, Keyed: !isNull(cell(columnKey))}, cell(columnTopic)
	if r.builder.Records() == 0 {
		r.named = l.at[columnTopic] > 0
	}
	if r.named != (topic != "") {
		return errors.New("either all records have a topic, or none; remove rows that are no records, such as totals")
	}
	if record.Millis, err = r.clock.parse(cell(columnTime), l.timeUnit); err != nil {
		return fmt.Errorf("timestamp %.40q: %w", cell(columnTime), err)
	}
	if record.Keyed {
		record.Key = crc32.Checksum([]byte(cell(columnKey)), castagnoli)
	}
	if !isNull(cell(columnPartition)) {
		if record.Partition, err = wholeNumber("partition", cell(columnPartition), PartitionMax); err != nil {
			return err
		}
	}
	switch {
	case l.at[columnSize] == 0 && cell(columnPayload) != "null":
		record.Size = int32(min(len(cell(columnPayload)), SizeMax))
	case l.at[columnSize] == 0 || cell(columnSize) == "null":
		record.Size = Tombstone
	default:
		if record.Size, err = wholeNumber("size", cell(columnSize), SizeMax); err != nil {
			return err
		}
	}
	if record.Size == Tombstone && !record.Keyed {
		record.Size = 0
	}
	return r.builder.Add(topic, record)
}

// thousands is 1,024 or 1.024, which as a number of bytes cannot be a fraction. 1.000 is ambiguous all the same.
var thousands = regexp.MustCompile(`^[1-9][0-9]{0,2}[.,][0-9]{3}$`)

func wholeNumber(what, cell string, limit int64) (int32, error) {
	n, err := strconv.ParseInt(cell, 10, 64)
	var problem *quantity.Problem
	switch {
	case err == nil:
	case thousands.MatchString(cell) && !strings.HasSuffix(cell, "000"):
		n, problem = quantity.Count(cell[:len(cell)-4] + cell[len(cell)-3:])
	case what == "size" && strings.HasSuffix(strings.ToUpper(cell), "B"):
		n, problem = quantity.Size(cell)
	default:
		n, problem = quantity.Count(cell)
	}
	if problem != nil {
		return 0, fmt.Errorf("%s %.40q: %s", what, cell, problem.Message)
	}
	if n < -1 || n > limit {
		return 0, fmt.Errorf("%s %d is not from -1 to %d", what, n, limit)
	}
	return int32(n), nil
}

// timeFormat reads timestamps. The first one decides the unit of numbers, and whether they are dates.
type timeFormat struct {
	unit       time.Duration
	layout     string
	epoch      bool
	assumption string
}

var timeLayouts = []string{
	time.RFC3339, "2006-01-02 15:04:05Z07:00", "2006-01-02T15:04:05Z0700", "2006-01-02 15:04:05Z0700", "2006-01-02 15:04:05Z07", "2006-01-02 15:04:05 Z07:00",
	"2006-01-02 15:04:05 Z0700", "2006-01-02 15:04:05 UTC", "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006/01/02 15:04:05", "2.1.2006 15:04:05",
}

func (f *timeFormat) parse(cell string, unit time.Duration) (millis int64, err error) {
	number, err := strconv.ParseFloat(cell, 64)
	if err != nil && !strings.Contains(cell, ":") {
		thousandths, ok := quantity.Decimal(cell, 1000) // with separators
		if number, err = float64(thousandths)/1000, nil; !ok {
			return 0, errors.New("not a time; write milliseconds since 1970, or 2025-01-31T12:00:00.000Z")
		}
	}
	switch {
	case err != nil && f.unit == 0:
		number, err = f.parseDate(cell)
	case err != nil || f.layout != "":
		err = errors.New("earlier timestamps have another format")
	default:
		number, err = f.scale(cell, number, unit)
	}
	if err == nil && !(number >= 0 && number < MillisMax) {
		err = errors.New("not between 1970 and 2262")
	}
	return int64(math.Round(number)), err
}

func (f *timeFormat) parseDate(cell string) (float64, error) {
	if at, err := time.Parse(f.layout, cell); err == nil {
		return float64(at.UnixMilli()), nil
	}
	for _, layout := range timeLayouts {
		if at, err := time.Parse(layout, cell); err == nil {
			f.layout = layout
			return float64(at.UnixMilli()), nil
		}
	}
	return 0, errors.New("not a date with the year first and with seconds; write it like 2025-01-31T12:00:00.000Z")
}

// epochUnit is the unit in which a number is a time from 2001 to 2286, or 0.
func epochUnit(number float64) time.Duration {
	for unit := time.Second; unit > 0; unit /= 1000 {
		if seconds := number * unit.Seconds(); seconds >= 1e9 && seconds < 1e10 {
			return unit
		}
	}
	return 0
}

// scale turns a number into milliseconds. named is the unit in the column's name, or 0.
func (f *timeFormat) scale(cell string, number float64, named time.Duration) (float64, error) {
	if f.unit == 0 {
		if f.unit = cmp.Or(named, epochUnit(number)); f.unit == 0 {
			f.unit, f.assumption = time.Millisecond, "its timestamps are read as milliseconds; name the column timestamp_ms or timestamp_s to say which they are"
		}
		f.epoch = epochUnit(number) == f.unit
	}
	exponent := strings.IndexAny(cell, "eE")
	switch {
	case f.epoch && epochUnit(number) != f.unit:
		return 0, errors.New("it has more or fewer digits than the first timestamp")
	case f.epoch && exponent >= 0 && exponent <= len("1.234567890"):
		return 0, errors.New("a spreadsheet has rounded it; format the column as a whole number and export it again")
	case f.assumption != "" && number != math.Trunc(number):
		return 0, errors.New("it may be seconds or milliseconds; name the column timestamp_s or timestamp_ms")
	}
	return number * (float64(f.unit) / 1e6), nil
}
