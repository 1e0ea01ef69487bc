package config

import (
	"fmt"
	"strconv"

	"github.com/windtunnel/windtunnel/broker/record"
)

// LevelRows are compression.gzip.level, compression.lz4.level and
// compression.zstd.level (KIP-390), which a topic and a producer have alike. levels
// is where they are kept.
func LevelRows[T any](levels func(*T) *record.Levels) []Row[T] {
	row := func(codec record.Codec, def string, lo, hi int64, field func(*T) any, doc string) Row[T] {
		return Row[T]{Property{Name: levelName(codec), Type: TypeInt, Default: def, Min: lo, Max: hi, Doc: doc}, field}
	}
	return []Row[T]{
		row(record.Gzip, "-1", -1, record.GzipLevelMax, func(t *T) any { return (*gzipLevel)(&levels(t).Gzip) },
			"The gzip level: 1 is fastest, 9 smallest, -1 the codec's default."),
		row(record.Lz4, "9", record.Lz4LevelMin, record.Lz4LevelMax, func(t *T) any { return &levels(t).Lz4 },
			"The lz4 level. 9 uses the fast compressor. 1 to 8, 10 to 11, and 12 to 17 search increasingly harder."),
		row(record.Zstd, "3", record.ZstdLevelMin, record.ZstdLevelMax, func(t *T) any { return &levels(t).Zstd },
			"The zstd level. There are four steps: below 3, 3 to 5, 6 to 9, and 10 or more."),
	}
}

func levelName(codec record.Codec) string { return "compression." + codec.String() + ".level" }

// gzipLevel has a gap in its bounds.
type gzipLevel int64

// Parse implements Parser.
func (l *gzipLevel) Parse(text string) error {
	level, err := strconv.ParseInt(text, 10, 64)
	if err != nil || record.CheckLevel(record.Gzip, int(level)) != nil || level == 0 {
		return fmt.Errorf("must be in 1 .. %d, or -1 for the codec's default", record.GzipLevelMax)
	}
	*l = gzipLevel(level)
	return nil
}
