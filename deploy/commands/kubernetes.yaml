# Faults for a StatefulSet whose pod kafka-N has the node id N; see docs/real-clusters/rehearse.md.
# This example has not been run: the project's tests have no Kubernetes. They only check that simrun accepts the file.
#
# Each command names its context, so that a later simrun heal cannot reach another cluster.
# Kubernetes replaces a deleted pod at once. So stop suits restart and rolling_restart, and there is no kill that lasts.
node:
  stop: kubectl --context staging --namespace kafka delete pod "kafka-$NODE_ID"
  start: "true"
  # This needs a network plugin that applies a new policy to open connections, and no other policy that allows the pod's traffic.
  isolate: |
    kubectl --context staging --namespace kafka apply -f - <<POLICY
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: windtunnel-$NODE_ID }
    spec:
      podSelector: { matchLabels: { statefulset.kubernetes.io/pod-name: kafka-$NODE_ID } }
      policyTypes: [Ingress, Egress]
    POLICY
  reconnect: kubectl --context staging --namespace kafka delete networkpolicy "windtunnel-$NODE_ID" --ignore-not-found
timeout: 3m
