# Faults for the cluster of deploy/compose.yaml; see docs/real-clusters/rehearse.md.
# This example has not been run: the project's tests have no Docker engine. They only check that simrun accepts the file.
#
# That cluster has one service for each zone. A network partition would also cut simrun's published ports, so pause stands for it.
node:
  kill: docker compose -f ../compose.yaml kill "zone-$ZONE"
  stop: docker compose -f ../compose.yaml stop "zone-$ZONE"
  start: docker compose -f ../compose.yaml start "zone-$ZONE"
  pause: docker compose -f ../compose.yaml pause "zone-$ZONE"
  resume: docker compose -f ../compose.yaml unpause "zone-$ZONE"
timeout: 2m
