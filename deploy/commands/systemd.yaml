# Faults for machines that run the unit kafka, reached by ssh without a password; see docs/real-clusters/rehearse.md.
# This example has not been run: the project's tests have no systemd. They only check that simrun accepts the file.
#
# ssh passes no variable on, so each remote command is a constant text. Change 9092 and 9093 to your listeners' ports.
node:
  # Without the stop, Restart=on-failure would bring the node back.
  kill: ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo systemctl kill --signal=SIGKILL kafka && sudo systemctl stop kafka'
  stop: ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo systemctl stop kafka'
  start: ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo systemctl start kafka'
  pause: ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo systemctl kill --signal=SIGSTOP kafka'
  resume: ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo systemctl kill --signal=SIGCONT kafka'
  # The rules have a table of their own, and leave ssh alone.
  isolate: |
    ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo nft -f -' <<'RULES'
    table inet windtunnel {
      chain inbound { type filter hook input priority -10; tcp dport { 9092, 9093 } drop; tcp sport { 9092, 9093 } drop; }
      chain outbound { type filter hook output priority -10; tcp dport { 9092, 9093 } drop; tcp sport { 9092, 9093 } drop; }
    }
    RULES
  reconnect: ssh -o BatchMode=yes -- "$NODE_HOST" 'sudo nft add table inet windtunnel && sudo nft delete table inet windtunnel'
timeout: 3m
