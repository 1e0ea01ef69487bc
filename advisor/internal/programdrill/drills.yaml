# The drills for a user's program, in the order of the table and in the format of the drills of simrun check.
# drills.go, handler.go and dependency.go have the words that begin with $. broker-1 leads the results, and broker-2 the input.
drills:
  # The drill finds: early commits, skipped records, crashes.
  - name: no-fault
    title: no fault
    duration: 8s

  # The drill finds: lost and repeated work, lost state.
  # The load of each kill drill outlasts the default of auto.commit.interval.ms.
  - name: kill-after-fetch
    title: the program is killed after a fetch
    duration: 7s
    timeline:
      - { at: $at, when: $after_fetch, fault: kill, target: program, restart_after: 500ms }

  # The drill finds: lost and repeated work, lost state.
  - name: kill-before-produce
    title: the program is killed before a write
    duration: 7s
    timeline:
      - { at: $at, when: $before_produce, fault: kill, target: program, restart_after: 500ms }

  # The drill finds: lost and repeated work, lost state.
  - name: kill-after-produce
    title: the program is killed after a write
    duration: 7s
    timeline:
      - { at: $at, when: $after_produce, fault: kill, target: program, restart_after: 500ms }

  # The drill finds: lost and repeated work, lost state.
  - name: kill-before-commit
    title: the program is killed before a commit
    duration: 7s
    timeline:
      - { at: $at, when: $before_commit, fault: kill, target: program, restart_after: 500ms }

  # The drill finds: lost and repeated work, lost state.
  - name: kill-after-commit
    title: the program is killed after a commit
    duration: 7s
    timeline:
      - { at: $at, when: $after_commit, fault: kill, target: program, restart_after: 500ms }

  # Its writes are held for 6 s, and then it is killed. They never arrive. The drill finds: auto-commit that runs ahead, ignored
  # timeouts.
  - name: held-writes
    title: its writes hang, then it is killed
    duration: 10s
    needs: $before_produce
    timeline:
      - { at: $at, for: 7s, fault: hold_rpc, api: Produce, from: { clients: program }, to: brokers }
      - { at: $later, fault: kill, target: program, restart_after: 1500ms }

  # It gets SIGTERM, and is restarted. The drill finds: work that a shutdown drops.
  - name: restart
    title: the program is restarted with SIGTERM
    duration: 6s
    timeline:
      - { at: $at, operator: restart, target: program, down_for: 500ms }

  # One of two instances is paused before a commit, and loses its partitions. The drill finds: zombies that nothing fences.
  - name: pause
    title: an instance is paused past its session
    duration: 14s
    needs: [$input, $two_instances]
    timeline:
      - { at: $at, when: $late_moment, for: $pause, fault: pause, target: program }

  # A second instance joins the group. The drill finds: ignored revocations, state that does not move.
  - name: add-instance
    title: an instance is added
    duration: 12s
    needs: [$input, $two_instances]

  # The output's leader stores a write, and crashes before it responds. The drill finds: retries without idempotence.
  - name: lost-response
    title: a leader crashes before it responds
    duration: 8s
    needs: $output
    timeline:
      - { at: $at, when: $after_produce, fault: kill, target: { node: broker-1 }, restart_after: 5s }

  # The followers of the output's leader stop fetching, and the leader crashes 3 s later. The drill finds: acks=0, acks=1.
  # Replication stops first. Otherwise acks=1 would lose a record only if one were in flight in that millisecond.
  # Only the fetches from this leader stop, so that input and commits keep flowing.
  - name: output-leader
    title: a leader crashes before it replicates
    duration: 10s
    needs: $output
    timeline:
      - { at: $at, for: 3500ms, fault: hold_rpc, api: Fetch, from: brokers, to: { node: broker-1 } }
      - { at: $next, fault: kill, target: { node: broker-1 }, restart_after: 5s }

  # The input's leader crashes. The drill finds: consumers that do not recover.
  - name: input-leader
    title: the input's leader crashes
    duration: 9s
    needs: $input
    timeline:
      - { at: $at, fault: kill, target: { node: broker-2 }, restart_after: 5s }

  # The input's leader restarts, and then the program does. The drill finds: commits that stop after a leader change.
  - name: leader-then-restart
    title: a leader restarts, then the program
    duration: 14s
    needs: $input
    timeline:
      - { at: $at, operator: restart, target: { node: broker-2 }, down_for: 1s }
      - { at: 5s, operator: restart, target: program, down_for: 500ms }

  # One write to each output gets an error that no client retries. A program that stops there without a loss only gets a warning. The
  # drill finds: ignored send errors.
  # No restart follows: a replay from an older position would replace the result that the program has dropped.
  - name: refused-write
    title: a write is refused for good
    duration: 7s
    needs: [$output, $after_produce]
    timeline:
      - { at: $at, when: before_produce, for: 1s, fault: refuse_write, topic: $each_output }

  # One record in a batch is neither JSON nor in the schema's format. It needs no result. The drill finds: dropped batches, poison
  # pills.
  # Fetches wait at first, so that the malformed record comes in one batch with others.
  - name: malformed-record
    title: a record is malformed
    duration: 6s
    needs: [$input, $malformed]
    timeline:
      - { at: 0s, for: 2s, fault: hold_rpc, api: Fetch, from: { clients: program }, to: brokers }

  # A dependency or a write hangs, and the program loses its place in the group. The drill waits for a max.poll.interval.ms of up to
  # 20 s, and cuts a longer one short. The drill finds: consumers that do not rejoin, work lost after a failed commit.
  # The handler waits for a dependency, or else for its write.
  - name: slow-handler
    title: the handler outlasts max.poll.interval.ms
    duration: 12s
    needs: [$input, $slow_handler]
    timeline:
      - { at: $at, for: $handler_time, fault: dependency, name: $slow_dependency, effect: hang, optional: true }
      - { at: $at, for: $handler_time, fault: hold_rpc, api: Produce, from: { clients: $slow_writer }, to: brokers, optional: true }
      - { at: $eviction, fault: expel, target: program }

  # The drill finds: swallowed errors, retries that give up.
  # Several dependencies fail in turn, because a failed call can keep the program from its next call.
  - name: dependency-refuse
    title: a dependency refuses connections
    duration: 8s
    timeline:
      - { at: $turn, for: 3s, fault: dependency, name: $each_dependency, effect: refuse }

  # The drill finds: swallowed errors, retries that give up.
  - name: dependency-hang
    title: a dependency hangs
    duration: 10s
    timeline:
      - { at: $turn, for: 6s, fault: dependency, name: $each_dependency, effect: hang }

  # A dependency hangs for longer than the program's commit interval, and then the program is killed. The drill finds: commits or
  # responses for work that waits in memory.
  # A call takes so little time that the other kills find a queue in memory empty. The hang outlasts a commit.
  - name: dependency-hang-kill
    title: its calls hang, then it is killed
    duration: 11s
    timeline:
      - { at: $turn, for: $hang_time, fault: dependency, name: $each_dependency, effect: hang }
      - { at: $kill_in_hang, fault: kill, target: program, restart_after: 1500ms }

  # The drill finds: swallowed errors, retries that give up, and blind retries of a transaction that has been committed.
  - name: dependency-cut
    title: a dependency's responses are cut off
    duration: 8s
    timeline:
      - { at: $turn, for: 3s, fault: dependency, name: $each_dependency, effect: cut, each_exchange: true }

  # The drill finds: swallowed errors, retries that give up.
  - name: dependency-503
    title: a dependency responds with 503
    duration: 8s
    timeline:
      - { at: $turn, for: 3s, fault: dependency, name: $each_dependency, effect: http_503 }
