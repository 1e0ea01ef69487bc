# Joins the shards of shards.yaml. Its log is the summary, and it fails unless every run passed.
apiVersion: batch/v1
kind: Job
metadata:
  name: simrun-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, fsGroup: 10001 }
      containers:
        - name: simrun
          image: windtunnel:local
          command: [simrun, merge, /results, --out, /results, --quiet]
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: simrun-results }
