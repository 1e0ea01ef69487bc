# The standard drills, in the order of the table. make docs writes this file into docs/appendix/drills.md.
#
# Placeholders:
#
# - `$broker`: the broker that the drills target.
# - `$machine`: that broker, and its controller if the node has both roles.
# - `$broker_with_disks`: that broker if it has several disks, or else the first broker that has.
# - `$first_machine`: broker-1, and its controller if the node has both roles.
# - `$other_brokers`, `$three_brokers`, `$nine_machines`, `$all_brokers`, `$all_machines`, `$all_nodes`: lists of nodes.
# - `$zone_nodes`, `$outside_zone`: the nodes of the targeted zone; all other nodes and all clients.
# - `$ephemeral_nodes`, `$one_bootstrap_clients`: nodes with ephemeral storage; clients with a single bootstrap server.
# - `$source`, `$standby`: in a drill of the kind `region`, the two clusters of the first mirror whose source has producers.
# - `$source_producers`, `$source_consumers`: the clients of that source cluster.
# - `$short_lived_topics`, `$latest_topics`: topics with a short retention; topics that are read with `auto.offset.reset=latest` or `none`.
# - `$needed_topic`, `$more_partitions`: the first topic that `needs` selects; a higher partition count for that topic.
# - `$producers`, `$consumers`, `$first_consumers`: all producers; all consumers; one instance of each consumer application.
# - `$each_consumer_entry`: each consumer application, with a separate event for each application.
# - `$group`, `$wait_for`: the largest consumer group; the condition that your rolling restarts wait for.
#
# simrun skips a drill if a placeholder in the drill, such as `$group`, matches nothing in your cluster. To skip only the event with
# that placeholder, add `optional: true` to the event.
#
# Optional keys of a drill:
#
# - `load: { at: 8s, for: 20s, times: 3 }`: The load triples for 20 s.
# - `slowdown: { at: 8s, for: 20s, times: 3 }`: Each `processing_time` triples for at least 20 s.
# - `needs: $ephemeral_nodes`: The drill runs only if this placeholder matches something in your original files. If you give a
#   list of placeholders, each of them must match.
# - `per_restart: 10s`: The drill lasts 10 s longer for each process in a rolling restart.
# - `outlasts_lag: true`: simrun lengthens the first fault if your `replica.lag.time.max.ms` is above 30 s.
drills:
  - name: broker-crash
    title: a broker crashes for 30 s
    kind: outage
    duration: 45s
    timeline:
      - { at: 8s, for: 30s, fault: kill, target: { nodes: $machine } }

  - name: broker-freeze
    title: a broker freezes for 50 s
    kind: outage
    duration: 62s
    timeline:
      - { at: 8s, for: 50s, fault: pause, target: { nodes: $machine } }

  # The broker sends heartbeats, but responds to no client.
  - name: broker-hang
    title: a broker hangs for 15 s
    kind: extreme
    duration: 27s
    timeline:
      - { at: 8s, for: 15s, fault: hang, target: { nodes: $broker } }

  - name: slow-disk
    title: a broker's disk is very slow
    duration: 27s
    timeline:
      - { at: 8s, for: 15s, fault: disk, target: { nodes: $machine }, latency: 200ms }

  # The drill runs only if a broker has several disks. The broker goes on with its other disks, and restarts when the disk is repaired.
  - name: disk-fails
    title: one of a broker's disks fails for 30 s
    kind: outage
    duration: 55s
    needs: $broker_with_disks
    timeline:
      - { at: 8s, for: 30s, fault: disk, target: { nodes: $broker_with_disks, disk: 1 }, error: 100%, restart: true }

  # The broker is cut off from the other brokers for 3 s, and then loses its disk. Records that it accepts with acks=1 in those 3 s are on
  # no other broker. Without the cut, such a loss would depend on the exact millisecond of the crash.
  - name: broker-replaced
    title: a broker is replaced with an empty one
    kind: outage
    duration: 45s
    timeline:
      - { at: 5s, for: 3s, fault: partition, between: [$broker, $other_brokers], optional: true }
      - { at: 8s, for: 30s, fault: kill, target: { nodes: $machine } }
      - { at: 9s, fault: disk, target: { nodes: $broker }, lose: true }

  # If the cluster has only one zone, every node fails. A Compose file needs broker.rack or `--given zones` for this drill.
  - name: zone-power-loss
    title: a zone loses power for 60 s
    kind: outage
    duration: 75s
    timeline:
      - { at: 8s, for: 60s, fault: power_loss, target: { nodes: $zone_nodes } }

  # All clients stay on the side of the other zones, because no configuration can help a client that is itself cut off.
  - name: zone-cut-off
    title: a zone is cut off for 60 s
    kind: outage
    duration: 72s
    timeline:
      - { at: 8s, for: 60s, fault: partition, between: [$zone_nodes, $outside_zone] }

  - name: controller-crash
    title: the active controller crashes
    kind: outage
    duration: 32s
    timeline:
      - { at: 8s, for: 20s, fault: kill, target: active_controller }

  - name: coordinator-crash
    title: a group's coordinator crashes
    kind: outage
    duration: 37s
    timeline:
      - { at: 8s, for: 25s, fault: kill, target: { coordinator_of: $group } }

  # The drill restarts up to nine brokers, and waits for each broker to rejoin the ISR before it restarts the next. If a StatefulSet or
  # Compose manages the brokers (`cluster.managed_by`), the drill waits only until each broker is ready.
  - name: rolling-restart
    title: the brokers restart one by one
    duration: 10s
    per_restart: 11s
    timeline:
      - { at: 8s, operator: rolling_restart, target: { nodes: $nine_machines }, wait_for: $wait_for }

  # Three brokers restart, one after another.
  - name: new-addresses
    title: brokers return with new addresses
    duration: 10s
    per_restart: 25s
    timeline:
      - { at: 8s, operator: rolling_restart, target: { nodes: $three_brokers }, wait_for: $wait_for, change_ip: true }

  # For 5 s, the brokers' responses do not reach the producers, and then the connections break. So every producer has a write whose outcome
  # it does not know. The drill exposes producers that have retries or idempotence turned off.
  - name: connections-break
    title: the producers' connections break
    duration: 18s
    timeline:
      - { at: 8s, for: 5s, fault: partition, between: [$all_brokers, $producers], direction: from }
      - { at: 12900ms, fault: reset_connections, target: { clients: $producers } }

  # A broker is cut off from the other brokers until it has dropped its followers from the ISR, which takes at most 1.5 times
  # replica.lag.time.max.ms. The broker then loses power. The drill exposes the risk of min.insync.replicas=1.
  - name: lone-leader
    title: a leader loses its followers, then power
    kind: extreme
    duration: 65s
    outlasts_lag: true
    timeline:
      - { at: 2s, for: 56s, fault: partition, between: [$broker, $other_brokers] }
      - { at: 58s, for: 2s, fault: power_loss, target: { nodes: $machine } }

  # One broker is down and falls behind. Just before it returns, all other brokers crash. The controllers stay up, so that they can elect
  # the stale broker as leader. The drill exposes the risk of unclean leader elections.
  - name: stale-broker
    title: only a stale broker is left
    kind: extreme
    duration: 45s
    timeline:
      - { at: 5s, operator: restart, target: { nodes: $broker }, down_for: 14s }
      - { at: 18s, for: 22s, fault: kill, target: { nodes: $other_brokers } }

  # The drill runs only if nodes have ephemeral storage.
  - name: pods-deleted
    title: all pods are deleted at once
    kind: extreme
    duration: 35s
    needs: $ephemeral_nodes
    timeline:
      - { at: 8s, for: 2s, fault: kill, target: { nodes: $all_nodes } }
      - { at: 9s, fault: disk, target: { nodes: $ephemeral_nodes }, lose: true, optional: true }

  - name: consumer-crash
    title: a consumer of each group crashes
    duration: 25s
    timeline:
      - { at: 8s, for: 10s, fault: kill, target: { clients: $first_consumers } }

  # Producers restart together, consumers one by one.
  - name: deploy
    title: the applications are deployed
    duration: 15s
    per_restart: 3s
    timeline:
      - { at: 8s, operator: restart, target: { clients: $producers } }
      - { at: 8s, operator: rolling_restart, target: { clients: $each_consumer_entry }, optional: true }

  # The drill runs only if a client has a single broker in bootstrap.servers. That broker stays down for longer than the default
  # max.block.ms. So a producer that cannot connect reports an error, even if another producer keeps the topic busy.
  - name: bootstrap-down
    title: clients start while a broker is down
    kind: outage
    duration: 85s
    needs: $one_bootstrap_clients
    timeline:
      - { at: 6s, operator: restart, target: { clients: $producers }, down_for: 3s }
      - { at: 6s, operator: restart, target: { clients: $consumers }, down_for: 3s, optional: true }
      - { at: 8s, for: 70s, fault: kill, target: { nodes: $first_machine } }

  # The drill runs only if a topic's retention is at most 10 minutes and a group has auto.offset.reset=earliest. The consumers stop, so that
  # records expire before they are read. The producers stop too, because a segment expires only when its newest record does. The stop is
  # long because brokers look for expired segments only every 5 minutes.
  - name: applications-down
    title: the applications stop for 16 minutes
    kind: extreme
    duration: 980s
    needs: $short_lived_topics
    timeline:
      - { at: 5s, operator: restart, target: { clients: $consumers }, down_for: 16m }
      - { at: 10s, operator: restart, target: { clients: $producers }, down_for: 16m }

  # The drill runs only if a consumer sets auto.offset.reset=latest, or if an imported consumer has that default. Such a consumer
  # skips all that a producer writes to a new partition before the consumer notices that partition, which can take 5 minutes. The drill
  # brings that about at once: it stops the consumers, adds the partitions, and restarts the producers before the consumers return.
  # The drill also runs for a consumer with auto.offset.reset=none, which stops at a new partition.
  - name: partitions-added
    title: a topic gets more partitions
    duration: 30s
    needs: $latest_topics
    timeline:
      - { at: 5s, operator: restart, target: { clients: $consumers }, down_for: 12s }
      - { at: 6s, operator: add_partitions, topic: $needed_topic, partitions: $more_partitions }
      - { at: 8s, operator: restart, target: { clients: $producers } }

  # The drill runs only if simrun knows your load.
  - name: triple-load
    title: the load triples for 20 s
    duration: 35s
    load: { at: 8s, for: 20s, times: 3 }

  # The drill runs only if a consumer has a `processing_time`. The slowdown normally lasts 20 s. If a slowed consumer would need longer than
  # max.poll.interval.ms for a full poll, the slowdown lasts five such intervals, but at most 30 minutes.
  - name: slow-applications
    title: the applications are 3 times as slow
    kind: noise
    duration: 35s
    slowdown: { at: 8s, for: 20s, times: 3 }

  # The active controller pauses for 1 s. Then a broker and one consumer of each group pause for 2 s. If the broker's node is also a
  # controller, that controller keeps running: a pause of 2 s would reach the timeout of the controller quorum.
  - name: noise-pauses
    title: "noise: pauses of 2 s"
    kind: noise
    duration: 20s
    timeline:
      - { at: 7s, for: 1s, fault: pause, target: active_controller }
      - { at: 10s, for: 2s, fault: pause, target: { nodes: $broker } }
      - { at: 15s, for: 2s, fault: pause, target: { clients: $first_consumers }, optional: true }

  # One broker's latency to the other brokers rises by 20 to 40 ms.
  - name: noise-link
    title: "noise: a slow link"
    kind: noise
    duration: 20s
    timeline:
      - { at: 10s, for: 8s, fault: link, between: [$broker, $other_brokers], latency: 20ms, jitter: 20ms }

  - name: noise-disk
    title: "noise: a slow disk"
    kind: noise
    duration: 20s
    timeline:
      - { at: 10s, for: 8s, fault: disk, target: { nodes: $machine }, latency: 10ms }

  # The mirror's source cluster loses power for good. By then, the mirror has had time to sync the groups' offsets at its default intervals.
  # The consumer groups move to the standby 10 s after the loss, and the producers 20 s after it. The groups move first, so that a group
  # with auto.offset.reset=latest misses nothing that the producers write to the standby.
  - name: region-lost
    title: the region is lost
    kind: region
    duration: 165s
    timeline:
      - { at: 130s, fault: power_loss, target: { cluster: $source } }
      - { at: 140s, operator: fail_over, target: { clients: $source_consumers }, to: $standby, optional: true }
      - { at: 150s, operator: fail_over, target: { clients: $source_producers }, to: $standby }

  # The cut lasts 45 s. The mirror must catch up afterwards.
  - name: regions-cut-off
    title: the link between regions is cut
    kind: region
    duration: 90s
    timeline:
      - { at: 8s, for: 45s, fault: partition, between: [[$source], [$standby]] }
