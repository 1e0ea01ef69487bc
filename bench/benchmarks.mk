# The benchmarks of make bench B=NAME. The Makefile at the root includes this file.

BENCHMARKS := runs scale recording release growth memory check capacity size import console kafkatest virtual serve k6 packages peers kafka cluster generator
.PHONY: $(addprefix bench/,list $(BENCHMARKS))

bench/list:
	@sed -nE 's|^bench/([a-z]+):.*## |\1\t|p' bench/benchmarks.mk | expand -t 12

bench/runs: ## speed, memory and allocations of whole runs, a minute or two
	$(GO) test -run '^$$' -bench '^Benchmark(Smoke|Idle|Batches|Singles|Memory|Allocations)$$' -benchtime 1x ./bench

bench/scale: ## 1/20 scale models beside the full runs of three capacity-bound scenarios
	$(GO) test -run '^$$' -bench ScaleModels -benchtime 1x ./scenarios/runner

bench/recording: ## CPU time with and without the recorder of causes, as a ratio, and the memory that it holds
	$(GO) test -run '^$$' -bench Recording -benchtime 1x ./scenarios/runner

bench/release: $(RELEASE_DIR)/brokerd ## the simulator's CPU time and memory beside those of commit RELEASE, half an hour; needs Linux and git history
	$(GO) test -run '^$$' -bench '^BenchmarkAgainstRelease$$' -benchtime 1x -timeout 0 ./bench -release $(RELEASE_DIR)

bench/growth: ## what ten times the partitions, brokers, topics, members or groups add, and the cost of a scale model, ten minutes
	$(GO) test -run '^$$' -bench '^Benchmark(Growth|ScaleModel)$$' -benchtime 1x -timeout 0 ./bench

bench/memory: ## peak memory of the longest runs against their limits, 30 to 90 minutes
	$(GO) test -run '^$$' -bench '^BenchmarkPeak$$' -benchtime 1x -timeout 0 ./bench

bench/check: $(RELEASE_DIR)/brokerd ## simrun check beside commit RELEASE, with its cache, on 100,000 files and on the production shape; needs Linux
	$(GO) test -v -run '^$$' -bench '^BenchmarkCheck' -benchtime 1x -timeout 0 ./bench -release $(RELEASE_DIR)

bench/size: ## simrun size at 20 MB/s, 200 MB/s and 2 GB/s; ten minutes, needs Linux
	$(GO) test -v -run '^$$' -bench '^BenchmarkSize$$' -benchtime 1x -timeout 0 ./bench

bench/capacity: ## simrun check on a cluster with 21 MB/s and 700 GB, and with ten times the data on disk; needs Linux
	$(GO) test -v -run '^$$' -bench '^BenchmarkCapacity$$' -benchtime 1x -timeout 0 ./bench

bench/import: ## the time of an import of 1,000 and of 10,000 topics, in each format that has topics
	$(GO) test -run '^$$' -bench Growth -benchtime 3x ./importer/internal/model

bench/logs: ## the speed and the live heap of an import of logs of 64 MiB and 1 GiB
	$(GO) test -run '^$$' -bench Log -benchtime 1x ./importer/internal/platform/kafkalog

bench/console: ## the console's pages with 1,000 topics, 10,000 partitions and 200 groups
	$(GO) test -run '^$$' -bench Pages -benchtime 10x ./cmd/brokerctl/internal/console

bench/kafkatest: ## the start of a cluster inside a test, beside kfake's, and ten virtual minutes with a zone outage
	$(GO) test -run '^$$' -bench . -benchtime 5x ./scenarios/kafkatest

bench/seeded: build ## simrun test: the processor time and memory of two and of twenty virtual minutes, for each Go client
	for rounds in 1 10; do \
		(cd examples && ../bin/simrun test -v ./testdata/gotest/libraries -rounds $$rounds) || exit; \
	done

bench/virtual: library-tools ## simrun exec: each client library's speed as a multiple of real time, on one core; needs what virtual-libraries needs
	$(LIBRARIES_TEST) -run TestLibrariesSpeed -speed $(ARGS)

bench/serve: ## simrun serve from its launch to three ready brokers, and to the first acknowledged record
	$(GO) test -run '^$$' -bench '^BenchmarkServe$$' -benchtime 20x ./cmd/simrun

bench/k6: ## k6 with and without its checks, its memory with ten times the records, and ten tries of the regression gate; five minutes
	cd bench/k6 && $(GO) test -run '^$$' -bench 'Checks|Memory' -benchtime 3x -timeout 0 . && $(GO) test -run '^$$' -bench Gate -benchtime 10x -timeout 0 .

bench/packages: ## what single packages cost
	$(GO) test -run '^$$' -bench . -benchmem $$($(GO) list ./... | grep -v /bench$$)

bench/peers: build ## brokerd against kfake and NATS JetStream on this machine, interleaved
	PEERS="kfake jetstream" OUT=results/bench-peers bench/peers/compare.sh

bench/kafka: build ## brokerd against Apache Kafka on this machine, interleaved; needs a JDK and Maven
	PEERS=kafka OUT=results/bench-kafka bench/peers/compare.sh

.PHONY: bin/bench-cluster
bin/bench-cluster: build
	cd bench/peers && $(GO) build -o ../../$@ ./cluster
	mvn -q -B -f conformance/jvm/pom.xml dependency:build-classpath -Dmdep.outputFile=$(CURDIR)/bin/kafka.classpath

bench/cluster: bin/bench-cluster ## three nodes of brokerd and of Apache Kafka, replicated, and a restart with 10,000 partitions; needs Linux, a JDK and Maven
	bin/bench-cluster --kafka-classpath bin/kafka.classpath $(ARGS)

bench/generator: bin/bench-cluster $(RELEASE_DIR)/brokerd ## bench beside that of commit RELEASE and beside Kafka's performance tools, and its memory; needs the same
	bin/bench-cluster --kafka-classpath bin/kafka.classpath --generator bench=bin/bench --generator $(RELEASE)=$(RELEASE_DIR)/bench \
		--repeats 3 --duration 4s $(ARGS)
