package crosscluster

// DeletedEarly counts the copies that the mirror's target has deleted, and whose originals its source has not.
func (m *Mirror) DeletedEarly() (records int64) {
	for _, f := range m.flows {
		if f.target.LogStart == 0 {
			continue
		}
		originals := f.source.contents(span{f.source.LogStart, offsetMax})
		kept := f.target.contents(span{f.target.LogStart, offsetMax}).and(originals)
		deleted := f.target.contents(span{0, f.target.LogStart}).and(originals).without(kept).count()
		// With equal retention, one cluster is often a segment ahead of the other.
		if deleted > kept.count() || f.target.Deleted > 0 || f.targetRetainsFarLess() {
			records += deleted
		}
	}
	return records
}

func (f *flow) targetRetainsFarLess() bool {
	source := &f.source.cluster.Plan.Topics[f.source.at.Topic].Settings
	target := &f.target.cluster.Plan.Topics[f.target.at.Topic].Settings
	atMostHalf := func(limit, of int64) bool { return limit >= 0 && (of < 0 || limit <= of/2) }
	return atMostHalf(target.RetentionMillis, source.RetentionMillis) || atMostHalf(target.RetentionBytes, source.RetentionBytes)
}
