# Everything a contributor runs. CI runs .ci/run, which calls these.

GO            ?= go
GOLANGCI_LINT ?= $(GO) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
CORE          := ./broker/... ./netsim/... ./sim/... ./internal/base/fixedpoint ./internal/kafka/jaas ./internal/base/lists ./internal/kafka/remotelog ./internal/text/spelling
SEEDS         ?= 20
FUZZTIME      ?= 30s
SOAK          ?= 1h
SEED          ?= 0x$(shell git rev-parse --short=8 HEAD)
LARGE         := $(patsubst %,scenarios/%.yaml,billion billion-tiered billion-zone-outage ten-million-singles zone-failback zone-failure)
SCENARIO      ?= smoke
N             ?= 200
EXAMPLE_RUNS  ?= 20
DRILL_RUNS    ?= 3
SITE_TOOLS    := $(CURDIR)/bin/site
RELEASES      := compat/testdata/releases.txt
RELEASE       ?= $(shell tail -n 1 $(RELEASES))
RELEASE_DIR   ?= $(CURDIR)/bin/release-$(RELEASE)
# The last release without tiered storage, which must refuse today's data or be safe with it.
UNTIERED      := b9743143
UNTIERED_DIR  ?= $(CURDIR)/bin/release-$(UNTIERED)

# Targets run the long tier (internal/dev/testtier), so that a test which a target selects is never skipped.
export LONG_TESTS := 1
test: LONG_TESTS := 0

TARGET_FILES := Makefile internal/dev/calibration/calibration.mk

# No target with a plain name is a file.
.PHONY: $(shell grep -ohE '^[a-z0-9-]+:' $(TARGET_FILES) | tr -d :)

help:
	@awk -F ':.*## ' '/^##@ / { printf "\n%s\n", substr($$0, 5) } /^[a-z0-9-]+:.*## / { printf "  %-22s %s\n", $$1, $$2 }' $(TARGET_FILES)

##@ Every day

build: ## every command into bin/
	$(GO) build -o bin/ ./cmd/...

test: ## the quick tier of the tests
	$(GO) test ./...

test-long: ## every test at its full size, but those of the nested modules: bench/k6, bench/peers, compat, conformance, examples
	$(GO) test ./...

lint: lint-width lint-detlint lint-golangci lint-nested ## the width of lines, determinism, and golangci-lint with vet

docs: ## write the generated pages of docs/ and scenarios/schema.json again
	$(GO) test ./internal/scenario/spec -run Docs -update
	$(GO) test ./advisor/internal/repofile -run Schema -update
	$(GO) test ./scenarios/museum -run Page -update
	$(GO) test ./internal/check/fidelity ./internal/scenario/support -run Page -update
	$(GO) test ./cmd/brokerctl -run Walk -update
	$(GO) test ./cmd/brokerctl/internal/cli -run Docs -update
	$(GO) test ./cmd/simrun/internal/cli ./internal/dev/doctest -run 'Appendix|FirstPage' -update

golden: ## write the golden trace hashes and error texts again
	$(GO) test ./scenarios ./internal/scenario/spec -run 'Golden|Broken' -update

diverge: ## the first event in which SCENARIO differs from the commit that recorded the golden hashes
	.ci/diverge $(SCENARIO) $(BASE)

mutants: MUTANTS ?= advisor/... importer/... linearizability/... internal/check/... internal/explain/cause \
	internal/scenario/guarantee internal/scenario/spec/scale.go internal/search/shard scenarios/pool internal/run/simulated/live \
	scenarios/kafkatest/judge.go internal/run/program/inprocess/variables.go internal/search/explore/outcome.go internal/search/explore/search.go \
	internal/kafka/mirrorconfig internal/explain/tuning/... internal/kafka/survey internal/text/properties internal/kafka/kafkaenv bench/internal/loadtest/...
mutants: ## mutation tests of the code that decides a verdict, a cure or an imported value, or of MUTANTS; BASE=COMMIT: only the new lines
	$(GO) run ./internal/dev/mutants $(if $(BASE),-base $(BASE)) $(addprefix -also ,$(ALSO)) $(MUTANTS)

manual-check: k6 ## the commands and outputs of the README and of every task page, also the slow ones; needs Python 3
	python3 -m venv bin/examples-python && bin/examples-python/bin/pip -q install 'confluent-kafka>=2.16,<3'
	$(GO) build -C examples -o ../bin/ ./commit-before-processing
	$(GO) test -count=1 -timeout 30m -run 'TestManualSteps/$(PAGE)' ./cmd/simrun -manual-tools $(CURDIR)/bin

picture: build ## draw the README's picture of a report again; needs Chromium
	deploy/site/picture.sh

site: site-programs $(SITE_TOOLS)/python/installed ## the manual with search and the gallery into dist/site; needs Python 3
	$(GO) run ./deploy/internal/stage -site $(SITE_TOOLS) dist/site $$(git rev-parse HEAD 2>/dev/null || echo main)

##@ Parts of .ci/run

# The two halves of test-long. No test of the first half waits on the clock, so .ci/run can give that half the lowest priority.
SIMULATING := /(broker(/(internal/(api|conn|txn)|controller|group|log|partition|record|share|wire))?|sim/.*|linearizability|importer/.*
SIMULATING := $(SIMULATING)|advisor(/.*)?|scenarios(/(museum|runner|shrink))?|internal/((check|explain|scenario)/.*|search/(hunt|swarm)))$$
test-long-simulated:
	$(GO) test -timeout 1h $$($(GO) list ./... | grep -E '$(SIMULATING)')

test-long-real:
	$(GO) test -timeout 30m $$($(GO) list ./... | grep -vE '$(SIMULATING)')

race: race-real race-simulated ## the packages that use goroutines, with the race detector

# TestCheckExitStatus would simulate for minutes under the detector, and race-simulated covers its goroutines.
# The other tests have run vet, which would analyze every dependency again for this build.
race-real:
	$(GO) test -race -vet=off -timeout 30m -skip TestCheckExitStatus ./scenarios/real $$($(GO) list ./cmd/simrun/internal/... ./scenarios/pool/...) \
		./broker/host/... ./clock/... ./cmd/brokerd/internal/... ./cmd/brokerctl/internal/console \
		./scenarios/serve ./internal/run/real/proxy ./internal/run/real/franzload ./internal/run/real/process

race-simulated:
	$(GO) test -race -vet=off -timeout 1h ./advisor/internal/limit ./internal/system/beside
	$(GO) test -race -vet=off -run ProcessorsChangeNoResult ./scenarios/runner
	LONG_TESTS=0 $(GO) test -race -vet=off -timeout 1h ./advisor/internal/check # its long tier only simulates more

lint-width: ## no new line of code is wider than 140 columns
	@$(GO) run ./internal/dev/linewidth .ci/old-wide-lines.txt \
		$$(git ls-files --cached --others --exclude-standard '*.go' '*.py' '*.java' '*.js' '*.ts' ':!*.min.js')

lint-detlint: ## deterministic code is deterministic, and the bad fixture is not
	.ci/detlint $(CORE)

lint-golangci:
	$(GOLANGCI_LINT) run ./...

lint-nested: ## golangci-lint on the lines of the nested modules that are newer than the first release
	GOLANGCI_LINT='$(GOLANGCI_LINT)' .ci/lint-nested bench/k6 bench/peers compat conformance examples

lint-drivers: ## golangci-lint, ruff, mypy and ESLint on the drivers of the real client libraries; needs Python 3 and Node.js
	GOLANGCI_LINT='$(GOLANGCI_LINT)' .ci/lint-drivers

lint-examples: ## ruff on the Python services of examples/testdata; needs Python 3
	python3 -m venv bin/examples-python && bin/examples-python/bin/pip -q install 'ruff>=0.17,<1'
	bin/examples-python/bin/ruff check --no-cache examples/testdata && bin/examples-python/bin/ruff format --no-cache --diff examples/testdata

sim: build ## every shipped scenario that takes under 15 s, with SEEDS seeds from SEED on (default: the commit's hash)
	bin/simrun --seed $(SEED) --runs $(SEEDS) --quiet $(filter-out $(LARGE),$(wildcard scenarios/*.yaml))

compat: ## every release's Go API, flags, routes, JSON output, integrations and stored files still work
	cd compat && $(GO) test -count=1 -timeout 30m .

test-seeded: ## simrun test on real clients and planted bugs; ARGS='-runs 10 -fixed-cases 2000' is the whole proof
	cd examples && $(GO) test -count=1 -timeout 0 -run '^TestSeeded' . -seeded $(ARGS)

search-clients: ## simrun test on the newest franz-go, sarama and kafka-go, for SEARCH each; saves failures below bin/seeded-module
	cd examples && $(GO) test -count=1 -timeout 0 -v -run '^TestSeededNewestReleases$$' . -seeded -search $(or $(SEARCH),1h)

test-kafkatest: ## the package kafkatest with the race detector, and its tests that need franz-go's build tag
	$(GO) test -race -vet=off -tags synctests ./scenarios/kafkatest -rapid.checks=3 $(ARGS)

k6-test: ## the k6 module against a broker in memory, and against real nodes
	cd bench/k6 && $(GO) vet ./... && $(GO) test -timeout 30m -parallel 6 ./...

integrations: ## lint, package and install the pytest plugin and the JUnit extension, and run their tests and examples; needs Python 3, a JDK and Maven
	$(GO) build -o bin/ ./cmd/simrun
	SIMRUN=$(CURDIR)/bin/simrun integrations/test.sh $(INTEGRATIONS)

shape-drill: ## one drill each on the examples kafka-to-http and queued-calls; needs Python 3
	python3 -m venv bin/examples-python && bin/examples-python/bin/pip -q install 'confluent-kafka>=2.16,<3'
	cd examples && $(GO) test -count=1 -run '^Test(OneDrillOfAShape|QueuedCalls)$$' . -python $(CURDIR)/bin/examples-python/bin/python

real-clients: ## a real run on librdkafka, sarama, franz-go and kafkajs, and each library with the cures; needs Python 3, Node.js and Maven
	$(GO) test -tags libraries -count=1 -timeout 30m -run '^TestRealLibraries$$' ./scenarios/real ./advisor/internal/advice

site-test: site ## the site in Chromium: search, a phone's width, and no request to another host
	cd conformance && $(GO) test -count=1 -run '^TestSite$$' . -site $(CURDIR)/dist/site $(ARGS)

# The part of site that waits on the clock. .ci/run runs this part first, so that the rest can have the lowest priority.
site-real: site-programs
	$(GO) run ./deploy/internal/stage -site $(SITE_TOOLS) -real-only dist/site main

# Without the commit's hash in the programs, a commit that changes only pages reuses the gallery's reports.
site-programs:
	$(GO) build -buildvcs=false -o $(SITE_TOOLS)/programs/ ./cmd/simrun
	$(GO) build -C examples -buildvcs=false -o $(SITE_TOOLS)/programs/ ./commit-before-processing

$(SITE_TOOLS)/python/installed: deploy/site/requirements.txt
	python3 -m venv $(@D) && $(@D)/bin/pip -q install --no-compile -r $<
	touch $@

##@ Longer checks in simulation

fresh-seeds: fresh-properties fresh-sim fresh-swarm ## property tests, shipped scenarios and 200 random ones, with new seeds each time

fresh-properties:
	RAPID_SEED=0 $(GO) test -count=1 -timeout 30m \
		$$($(GO) list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' ./... | grep pgregory.net/rapid | cut -d ' ' -f 1)

fresh-sim:
	$(MAKE) sim SEEDS=3 SEED=$$(date +%s)

fresh-swarm:
	$(MAKE) soak SOAK=200

fresh-check: ## simrun check with new seeds: 100 on the sound files, and every drill on each planted weakness
	$(GO) test -count=1 -timeout 2h ./advisor/internal/check -run 'SoundFiles|Planted' \
		-check.seed=$$(date +%s) -check.seeds=100 -check.all

swarm: ## 200 random clusters, loads and faults, the same ones each time
	$(GO) test -count=1 -run TestSwarm ./internal/search/swarm -rapid.checks=200 -rapid.seed=5

soak: ## random clusters, loads and faults for SOAK, a duration or a number of runs; SHARD=2/8 takes a part
	WINDTUNNEL_SOAK=$(SOAK) $(if $(SHARD),WINDTUNNEL_SOAK_SHARD=$(SHARD)) $(GO) test -count=1 -timeout 0 -v -run TestSwarm ./internal/search/swarm \
		$(if $(TIERED),-only-tiered)

sim-large: build ## the other shipped scenarios with three seeds each; takes an hour
	bin/simrun --seed $(SEED) --runs 3 --quiet $(LARGE)

windtunnel-thresholds: ## the shipped scenarios with cluster.behavior: windtunnel, against the stricter thresholds of that behavior
	$(GO) test -count=1 -timeout 30m -run TestWindtunnelKeepsItsThresholds ./scenarios/runner -all-shipped

advice-check: ## whether advice and fix help, and do no harm, on fresh seeds and 200 random scenarios; takes hours
	$(GO) test -count=1 -timeout 0 -v -run TestAdviceHolds ./advisor -advice-random 200 -advice-shipped
	$(GO) test -count=1 -timeout 0 -v -run 'TestFixCuresIncidents|TestCuresAreFit' ./cmd/simrun -fix-incidents

fast-check: ## the shipped scenarios, the regressions and 200 random ones, exact and with --fast, five seeds each; takes an hour
	$(GO) test -count=1 -timeout 0 -v -run TestFastAgrees ./internal/search/swarm -fast-seeds 5 -fast-random 200 -fast-files \
		'../../../scenarios/*.yaml,../../../scenarios/testdata/regressions/*.yaml'

size-check: ## the sizes that simrun size recommends for five small loads, in exact runs with all their data and fresh seeds
	$(GO) test -count=1 -v -timeout 0 -run '^TestRecommendedSizePassesExactRuns$$' ./advisor/internal/size -fresh-seed $$(date +%s)

size-slices: ## four sizes that have passed as slices, beside runs of the whole clusters
	$(GO) test -count=1 -v -timeout 0 -run '^TestSlicesAgainstWholeRuns$$' ./advisor/internal/size -fresh-seed $$(date +%s)

size-random: build ## 40 random loads: simrun check passes each size, a larger machine passes too, and more load is not cheaper; hours
	$(GO) test -count=1 -v -timeout 0 -run '^TestRandomLoads$$/^($(or $(LOADS),.*))$$' ./advisor/internal/size \
		-fresh-seed $(or $(FRESH_SEED),$$(date +%s)) -simrun $(CURDIR)/bin/simrun

projections: ## compare the projections of the capacity drills with whole runs at full size
	$(GO) test -count=1 -timeout 0 -v -run '^TestProjections$$' ./advisor/internal/capacity -all-projections

hunt-museum: ON ?= 5m
hunt-museum: OFF ?= 5m
hunt-museum: ## hunt for the museum's BUGS (default: all), ON of CPU time each and OFF with the switch off, then docs/appendix/museum.md; needs Linux
	$(GO) run ./internal/dev/campaign/huntmuseum -on $(ON) -off $(OFF) $(BUGS); status=$$?; \
	  $(GO) test ./scenarios/museum -run Page -update && exit $$status

fuzz: ## each fuzz target for FUZZTIME
	@set -e; for pkg in $$($(GO) list ./...); do \
	  for target in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do \
	    echo "$$pkg $$target"; $(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$pkg; \
	  done; done

##@ Checks with real brokers, clients and tools

conformance: ## clients that others wrote against real brokers, kgo's suite with its 500,000 records
	cd conformance && $(GO) test -count=1 -timeout 60m -v . -kgo-records 500000

conformance-python: ## clients for Python against real brokers; needs Python 3
	cd conformance && $(GO) vet -tags python . && $(GO) test -tags python -count=1 -timeout 20m -v -run Python .

conformance-jvm: ## Apache Kafka's own tools and clients against real brokers, its answers and its speed beside ours; needs a JDK and Maven
	cd conformance && $(GO) vet -tags jvm . && $(GO) test -tags jvm -count=1 -timeout 90m -v -run 'KafkaTools|Verifiable|MirrorMaker|ConsumerProtocol|ShareGroup|StreamsApplication|Migration|Transactional|DumpLogSegments|LogDirectory|Oracle|OnKafka' .
	$(MAKE) bench B=kafka REPEATS=1 DURATION=3s WARMUP=3s JVM_WARMUP=20s MEMORY_GIB=2

# The frameworks of the services need the Python that examples/testdata/.python-version names.
services-python:
	cd examples/testdata && python3 -m venv $(CURDIR)/bin/services-python
	bin/services-python/bin/pip -q install -r examples/testdata/requirements.txt

examples: services-python ## run each example and each service of examples/testdata EXAMPLE_RUNS times, and its drills DRILL_RUNS times; needs Python 3, Node.js, a JDK, Maven and PostgreSQL
	bin/services-python/bin/pip -q install --upgrade --target bin/examples-old-python confluent-kafka==2.2.0
	npm install --silent --no-save --prefix bin/examples-node kafkajs@1.15.0
	mvn -q -B -f examples/no-transaction/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/examples.classpath
	mvn -q -B -f examples/testdata/streams-count/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/streams.classpath
	mvn -q -B -f examples/testdata/spring/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/spring.classpath
	mvn -q -B -f examples/testdata/camel/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/camel.classpath
	mvn -q -B -f examples/testdata/camel/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/old-camel.classpath \
		-Dcamel.version=3.18.2
	cd examples && $(GO) test -count=1 -timeout 0 -parallel 4 -v . $(ARGS) -runs $(EXAMPLE_RUNS) -jobs 2 \
		-drill-runs $(DRILL_RUNS) -spring-classpath "$$(cat $(CURDIR)/bin/spring.classpath)" \
		-python $(CURDIR)/bin/services-python/bin/python -old-confluent-kafka $(CURDIR)/bin/examples-old-python \
		-node-modules $(CURDIR)/bin/examples-node/node_modules \
		-camel-classpath "$$(cat $(CURDIR)/bin/camel.classpath)" -old-camel-classpath "$$(cat $(CURDIR)/bin/old-camel.classpath)" \
		-classpath "$$(cat $(CURDIR)/bin/examples.classpath)" -streams-classpath "$$(cat $(CURDIR)/bin/streams.classpath)"

virtual-tools: services-python
	[ -d bin/servers ] || micromamba create -q -y -p $(CURDIR)/bin/servers -c conda-forge postgresql redis-server
VIRTUAL_TEST = cd examples && PATH=$$PATH:$(CURDIR)/bin/servers/bin $(GO) test -count=1 -timeout 0 -v . \
	-time virtual -python $(CURDIR)/bin/services-python/bin/python

virtual-examples: virtual-tools ## the Go and Python examples in virtual time, also with PostgreSQL and Redis from conda-forge; needs Python 3 and micromamba
	$(VIRTUAL_TEST) -run 'TestExamples|TestServices|TestVirtual'

library-tools: virtual-tools
	npm install --silent --no-save --prefix bin/libraries-node kafkajs@2.2.4
	mvn -q -B -f examples/no-transaction/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/examples.classpath
	mvn -q -B -f examples/testdata/streams-count/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/streams.classpath
	mvn -q -B -f examples/testdata/libraries/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/boot.classpath
LIBRARIES_TEST = $(VIRTUAL_TEST) -node-modules $(CURDIR)/bin/libraries-node/node_modules -classpath "$$(cat $(CURDIR)/bin/examples.classpath)" \
	-streams-classpath "$$(cat $(CURDIR)/bin/streams.classpath)" -boot-classpath "$$(cat $(CURDIR)/bin/boot.classpath)"

virtual-libraries: library-tools ## each client library and server repeats EXAMPLE_RUNS seeds in virtual time; also needs Node.js, a JDK and Maven
	$(LIBRARIES_TEST) -run TestLibrariesRepeat -runs $(EXAMPLE_RUNS) $(ARGS)

virtual-search: library-tools ## random cases find each example's bug from ten seeds, and each fix passes 100 cases; needs the same
	$(LIBRARIES_TEST) -run TestSearchOfExamples -runs 10 -fixed-cases 100 $(ARGS)

real-cases: ## real runs on brokerd with Kafka's default timeouts, each compared with its simulation
	$(GO) test -tags long -count=1 -timeout 30m -run 'CasesOnBrokerd' ./scenarios/real

against-kafka: ## the tests of simrun --against kafka; needs a JDK and Maven
	$(GO) test -tags jvm -count=1 -timeout 1h -p 1 -run 'OnKafka' ./scenarios/runner ./scenarios/real ./cmd/simrun

rehearse: ## simrun --against kafka://HOST:PORT on brokerd and on Apache Kafka, with twenty interruptions; needs a JDK and Maven
	LONG_TESTS=1 $(GO) test -tags jvm -count=1 -timeout 1h -v -run 'TestRehearsal' ./cmd/simrun -interruptions 20

kill-loop: ## kill -9 of three brokers under load, N times, half of it to preallocated files
	$(GO) test -count=1 -timeout 0 -v -run '^TestKillLoop$$' ./cmd/brokerd -kills $(N) -restart-limit 5s

# The S3 server is SeaweedFS: the weed on the PATH, or else conda-forge's.
WEED      := $(or $(shell command -v weed),bin/seaweedfs/bin/weed)
WITH_WEED := PATH="$$PATH:$(CURDIR)/bin/seaweedfs/bin"
bin/seaweedfs/bin/weed:
	@command -v micromamba >/dev/null || { echo "put SeaweedFS's weed on the PATH, or install micromamba" >&2; exit 1; }
	micromamba create -q -y -p "$(CURDIR)/bin/seaweedfs" -c conda-forge seaweedfs=4.18

s3-server: $(WEED) ## a real S3 server on loopback, and brokerd's properties for it; needs weed or micromamba
	$(WITH_WEED) $(GO) run ./internal/dev/s3server/serve

kill-loop-s3: ROUNDS ?= 50
kill-loop-s3: $(WEED) ## kill -9 of tiering brokers and of that server, ROUNDS times; then Java and librdkafka read all; needs a JDK and Maven
	$(WITH_WEED) $(GO) test -count=1 -run '^TestRealServer$$' ./cmd/brokerd/internal/objectstore/s3 -real-server
	cd conformance && $(WITH_WEED) $(GO) test -tags jvm -count=1 -timeout 1h -v -run '^TestTieredKillLoop$$' . -rounds $(ROUNDS)

at-size: ## 5,000 partitions under a limit of 1,024 open files: write, restart, catch up, delete; needs Linux
	$(GO) test -count=1 -v -run '^TestMorePartitionsThanDescriptors$$' ./cmd/brokerd -partitions 5000 -descriptors 1024

lockstep-runtimes: ## Python, Java, Node.js and PostgreSQL repeat every byte in the lockstep machine; needs Debian's packages of them
	$(GO) test -tags runtimes -count=1 -v -run '^TestRuntimes$$' ./internal/run/lockstep

judge-patches: ## apply the patches of the sample repositories, and give the results to the real tools; a missing tool says how to install it
	$(GO) test -tags judges -count=1 -timeout 30m -v -run '^TestJudges$$' ./advisor

prometheus-real: ## import a known load from a Prometheus that scrapes Apache Kafka; needs the same, a JDK and Maven; RULES: the JMX exporter's
	$(GO) build -o bin/ ./cmd/simrun
	$(GO) run ./internal/dev/scrape -rules '$(RULES)'

slurm-test: ## the Slurm commands of docs/reference/shards.md on a private cluster on loopback; needs Debian's slurmctld, slurmd, slurm-client and munge
	$(GO) test -tags dist,slurm -count=1 -v -run '^TestSlurm$$' ./deploy

##@ Benchmarks and load tests

include bench/benchmarks.mk
bench: bench/$(or $(B),runs) ## the benchmark B; make bench B=list shows them

callgrind: ## instructions per record against bench/instructions.txt
	bench/callgrind.sh

k6: ## k6 with the module k6/x/kafka into bin/
	cd bench/k6 && $(GO) build -o ../../bin/k6 .

k6-smoke: build k6 ## a broker, the smoke script, its report in results/k6-smoke
	bench/k6/smoke.sh

include internal/dev/calibration/calibration.mk

##@ Recorded data

import-records: ## record what the real tools make of the import's samples; needs tofu with the AWS provider, jq, helm, kustomize, docker-compose, a JDK and Maven
	set -e; for script in importer/internal/*/*/testdata/tools/*/record.sh; do $$script; done
	$(GO) test -count=1 ./importer/...

prometheus-records: ## record the responses of a real Prometheus to the queries of the tests; needs prometheus, or its path in PROMETHEUS
	RECORD_PROMETHEUS=1 $(GO) test -count=1 -run '^TestMetrics' ./importer ./cmd/simrun

kafka-sums: ## record the SHA-256 sums of the jars of each Kafka release that simrun fetches; needs a JDK and Maven
	$(GO) test -count=1 -timeout 30m -v -run '^TestEveryReleaseHasSums$$' ./internal/run/real/kafkajvm -update

library-defaults: ## record the defaults of each version of the client libraries, or of ONLY; needs Python 3, Node.js, a JDK and Maven
	importer/internal/library/testdata/record/record.sh

##@ Releases

release-check: fresh-seeds swarm race-real test-seeded upgrade dist-test kubernetes-test cross callgrind advice-check manual-check k6-smoke ## what a release must pass besides .ci/run; needs valgrind

dist: ## this machine's archive, and the wheel and the jar with simrun inside, into dist/
	GO=$(GO) deploy/dist.sh $(DIST)

dist-test: ## unpack that archive elsewhere and use it; also the Compose file, the Action, and the examples of docs/cluster/ci.md and docs/cluster/sweep.md
	$(GO) test -tags dist -count=1 ./deploy

kubernetes-test: ## the manifests of deploy/kubernetes against Kubernetes' API types
	cd deploy/kubernetes && $(GO) test -count=1 .

cross: ## compile and vet for macOS and Windows, and simrun test's runtime for macOS; the tests of brokerd's process are for Unix only
	GOOS=darwin GOARCH=arm64 $(GO) vet ./...
	$(GO) test -count=1 -run '^TestOverlayCompilesForOtherSystem$$' ./internal/run/program/seeded/overlay -compile-for darwin/arm64
	GOOS=windows GOARCH=amd64 $(GO) vet $$($(GO) list ./... | grep -v /cmd/brokerd$$)

upgrade: $(RELEASE_DIR)/brokerd ## three nodes go from the last release to this tree and back under load, and lose nothing; needs git history
	$(MAKE) $(UNTIERED_DIR)/brokerd RELEASE=$(UNTIERED) RELEASE_DIR=$(UNTIERED_DIR)
	cd compat && $(GO) test -count=1 -v -run '^(TestRollingUpgrade|TestReleaseWithoutTiering)$$' . \
		-release $(RELEASE_DIR) -untiered-release $(UNTIERED_DIR)

compat-record: $(RELEASE_DIR)/k6 ## after a release: guard it too, with RELEASE=COMMIT; needs git history
	cd compat && $(GO) test -count=1 . -record $(RELEASE) -release $(RELEASE_DIR)
	grep -qx $(RELEASE) $(RELEASES) || echo $(RELEASE) >>$(RELEASES)

$(RELEASE_DIR)/brokerd:
	mkdir -p $(RELEASE_DIR)/src
	git archive $(RELEASE) | tar -x -C $(RELEASE_DIR)/src
	$(GO) build -C $(RELEASE_DIR)/src -buildvcs=false -o .. ./cmd/...

$(RELEASE_DIR)/k6: $(RELEASE_DIR)/brokerd
	$(GO) build -C $(RELEASE_DIR)/src/bench/k6 -buildvcs=false -o $@ .
