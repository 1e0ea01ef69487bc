// Package clusterfile reads the files that describe a Kafka cluster and its clients. It decides the order in which the
// syntaxes and the platforms see those files, and has the table of the platforms.
//
// It reads no environment variable and runs no program. A property's value leaves this package only if the simulator
// implements that property, so no password does, and no error quotes a line.
//
// # Which clusters a check takes
//
// These are taken for development, and only named:
//
//   - a Compose file beside another deployment.
//   - a cluster in a directory such as examples, local, e2e or a top-level test, beside another deployment.
//   - a cluster in such a directory, or a Compose file for tests, beside an application with a client.
//   - an image for tests such as confluent-local.
//   - a single broker in Compose, in such a directory, or in dev or test.
//
// In other cases:
//
//   - With brokers that are scaled to zero, also by Kustomize's replicas for Bitnami's chart, simrun only names them, unless you
//     select the cluster.
//   - With a platform's topics beside Compose, or a topic that names a cluster that no file declares, simrun checks those topics on
//     the standard cluster. Compose is then taken for development, unless it is an installation or named for production.
//   - With a pool, topic or mirror in a directory such as test, e2e, samples or examples, simrun gives it only to a cluster in that
//     directory, which gets none from outside. A test beside prod or dev is an environment.
//   - With a client's configuration in docs, or a saved report of simrun, simrun leaves it out, unless you name the file.
//   - With a deployed application that gets Kafka's address, without its source or its client settings, simrun names it as not
//     checked, and cannot pass.
//   - With another file with Kafka's address, and no producer, simrun names the place in a warning, and assumes the producers' acks.
//   - With only an operator, a Kafka that is switched off, or a deployment file that names Kafka and cannot be read, simrun names the
//     place that tells the most, and cannot decide.
//   - With only a Compose file, whose broker restarts by itself, keeps a volume and serves no program on localhost, simrun checks it
//     as an installation. A port in compose.override.yaml does not count as serving localhost.
//   - With such a broker that also serves localhost, and that a GitHub workflow such as deploy.yaml starts, simrun does the same.
//   - With an image of your own that a service builds from one of Kafka's, or that is named like kafka-broker and has port 9092,
//     simrun takes it for a broker, whose built-in settings are unknown.
//   - With a broken file that you did not name, simrun ignores the file, or notes a gap if the file concerns Kafka.
//
// # Bootstrap addresses and storage
//
// A client gets one_bootstrap if its only bootstrap address is a broker's Compose service or advertised listener, a pod below a
// headless service, or a broker of MSK. Nodes get ephemeral from Strimzi's type: ephemeral, from persistence.enabled: false, or if a
// log directory (log.dirs, log.dir, a controller's metadata.log.dir, or a known image's default) is on no volume that outlives their
// pod.
//
// # Mounted files
//
//   - Bitnami's image reads a server.properties in /bitnami/kafka/config, /opt/bitnami/kafka/config. Its variables then have no
//     effect.
//   - Apache Kafka's image reads a server.properties in /mnt/shared/config. Its variables then win over the file.
//   - Confluent's image writes its own file, so only its variables apply.
//
// A command that runs kafka-server-start by itself skips the variables of every image. The import names each file or variable without
// an effect.
package clusterfile
