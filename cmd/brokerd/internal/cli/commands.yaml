# The faults of brokerd dev-cluster, for simrun FILE --against kafka://HOST:PORT --commands THIS-FILE.
# Each node's directory has the id of its process in the file pid. A node stays down while the file hold is there.
node:
  kill: cd "node-$NODE_ID"; touch hold; kill -KILL "$(cat pid)"
  stop: cd "node-$NODE_ID"; touch hold; kill -TERM "$(cat pid)"; while [ -e pid ]; do sleep 0.1; done
  start: cd "node-$NODE_ID"; rm -f hold
  pause: cd "node-$NODE_ID"; kill -STOP "$(cat pid)"
  resume: cd "node-$NODE_ID"; kill -CONT "$(cat pid)"
