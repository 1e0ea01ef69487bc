// Package check runs the drills on a scenario, decides which results are risks, and finds each risk's weakness by
// experiment. It writes no file and knows no flag.
//
// # Topics that no file lists
//
//   - __consumer_offsets is tested by every group.
//   - an automatically created topic is tested as auto-created, if auto.create.topics.enable is on, and the brokers' defaults are not
//     3 replicas with min.insync.replicas=2.
//   - __transaction_state is tested by your transactional producers, or by one that simrun adds if a file gives the topic fewer than
//     3 replicas, or a min.isr that needs all of them. No drill tests transaction.state.log.min.isr=1, which is a warning, or a gap
//     beside transactional producers.
//
// # The limit of work
//
// With a known load, the search for cures gets the usual limit, or five times the work of the table's first seeds. The limit and the
// cache cover neither the import nor the patch.
//
//   - If the limit cuts off a drill, one of its seeds, or an assumption's alternative, the check leaves the drill undecided, so the
//     check cannot pass.
//   - If the limit cuts off the search for the assumptions that decide a drill, the check names each assumption that it has not ruled
//     out.
//   - If the limit cuts off the search for the causes, the check gives a finding for each standard change that your files lack, if
//     the drills have tested those changes together. The patch has them all.
//   - If the limit cuts off the test of the cure, the check reports the risk with its likely cure, which is not in the patch.
//   - If the limit cuts off the test of the cluster with the patch alone, the check prints the cures, and puts no edit into the
//     patch.
package check
