// Package source finds the producers and consumers that source code makes, and reads the settings that are literals.
//
// It looks names up, and follows no value through a parameter. It evaluates no condition, and runs nothing. A setting that is
// computed or conditional is an assumption, and a client whose settings come from elsewhere is a gap.
//
// A wrapper with no word about Kafka in its name or its package can still be missed, if the repository has other producers. That
// happens if no file of its project has Kafka's address, or if the project also has a known client and the call does not show that
// address.
//
// # Applications without source
//
// A gap names each deployed application that connects to Kafka and whose clients are in no file. An application connects if its
// container:
//
//   - has a broker's address in a variable or in its command;
//   - has a variable such as KAFKA_BROKERS or BOOTSTRAP_SERVERS, also from a Secret or a ConfigMap;
//   - takes all variables of a Secret that is named after Kafka, or depends_on a broker.
//
// An address in another manifest or in a chart's values counts too. User interfaces, exporters and jobs that create topics do not.
// simrun takes a container to have its source if Compose builds it from a client's directory or mounts a client's file, or if the
// container or its image has the name of a client, of its project or of one of its directories. The container's name does not count
// if its image names another program: checkout may run acme/shop-checkout, acme/backend, python or ${IMAGE}, but not vendor/shipper.
//
// A file of client properties with an empty bootstrap.servers is a client only if you name it. Otherwise it is a gap if it has a
// setting that simrun simulates, and a warning if it has none. A JSON schema or form that only describes Kafka's settings is no
// client.
//
// # Topics that a program creates
//
// simrun reads the name, the partitions and the replication factor in NewTopic, Spring's TopicBuilder, sarama's TopicDetail,
// kafka-go's TopicConfig, TopicSpecification, kadm's CreateTopic, and createTopics in JavaScript. The topic's properties are a gap. A
// topic whose name is computed is called created-by-FILE. A call that creates topics in any other form is a gap, such as a wrapper's
// CreateTopicIfNotExist, or JavaScript's createTopics without a replicationFactor. So is a call that also gets topics from a file of
// data or from a library. Outside JavaScript, topics that a framework or a Go loop supplies count as read if the repository describes
// any.
//
// If a file declares the same topic, that file wins, and a lower replication factor in the program is a gap. The replication factor
// is an assumption if the code runs only under a profile or a condition of its framework, or if the name is computed and your files
// declare topics too.
//
// # Where the defaults come from
//
// make library-defaults asks each real library for its defaults, in the versions on both sides of each change, and writes
// importer/internal/library/defaults. A version between two records that agree has their defaults, and a newer version those of the
// last record.
package source
