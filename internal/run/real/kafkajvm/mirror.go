package kafkajvm

import (
	"context"
	"os/exec"
	"slices"
)

// FetchWithMirror returns an exact version of Kafka, such as 4.2.0, together with MirrorMaker 2. Maven fetches both on first use.
// A new version needs a row in namedRequests of maven_test.go, and then make kafka-sums.
func FetchWithMirror(ctx context.Context, version string, progress func(string)) (*Installation, error) {
	return fetchProfile(ctx, version, progress, "mirror")
}

// FetchWithStreams is FetchWithMirror for Kafka Streams.
func FetchWithStreams(ctx context.Context, version string, progress func(string)) (*Installation, error) {
	return fetchProfile(ctx, version, progress, "streams")
}

// FetchWithTieredStorage is FetchWithMirror for LocalTieredStorage, which Kafka 4.4 has among its test fixtures.
func FetchWithTieredStorage(ctx context.Context, version string, progress func(string)) (*Installation, error) {
	return fetchProfile(ctx, version, progress, "tiered")
}

func fetchProfile(ctx context.Context, version string, progress func(string), profile string) (*Installation, error) {
	jars, err := mavenRequest{version, profile}.fetchJars(ctx, progress)
	if err != nil {
		return nil, err
	}
	in := &Installation{jars: jars}
	if err := in.readVersion(); err != nil {
		return nil, err
	}
	return in, in.compile(ctx, progress)
}

// MirrorMaker returns the command of a dedicated MirrorMaker 2 worker, which runs only the flows into the target cluster.
// options override the flags of its JVM.
func (in *Installation) MirrorMaker(config, target string, options ...string) *exec.Cmd {
	flags := slices.Concat([]string{"-Xmx384M", "-XX:+ExitOnOutOfMemoryError"}, lightFlags, options)
	return exec.Command(in.java, in.arguments(flags, "org.apache.kafka.connect.mirror.MirrorMaker", config, "--clusters", target)...)
}
