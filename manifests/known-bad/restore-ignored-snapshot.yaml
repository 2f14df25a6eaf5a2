# KNOWN BAD: do not use. A set-up that looks right, to try a chaos test on.
# What is wrong: The restore copies dump.rdb to a server that has appendonly yes.
# How it comes about: appendonly was turned on after the restore was written.
# What hides it: The backup and the restore both succeed, and every server becomes ready.
# Shown by: run scripts/known-bad/restore.yaml; the check data-kept must fail.
# Control: examples/restore/cluster-backup.yaml.
# Made by `npm run known-bad` (scripts/known-bad) of examples/restore/cluster-backup.yaml; do not
# edit.
apiVersion: v1
kind: ConfigMap
metadata: {name: redis}
data:
  start.sh: |
    set -e
    n=${HOSTNAME##*-}
    id_of() { echo "redis-$1" | sha1sum | cut -c1-40; }
    slots_of() { echo 0-5460 5461-10922 10923-16383 | cut -d ' ' -f $(($1 % 3 + 1)); }
    slots=$(slots_of "$n")
    if [ ! -d /data/appendonlydir ] && [ -f "/backup/${slots%-*}.rdb" ]; then
      cp "/backup/$(echo "$slots" | cut -d - -f 1).rdb" /data/dump.rdb
    fi
    # An empty disk gets a fixed layout, so the cluster forms again without help.
    if [ ! -f /data/nodes.conf ]; then
      for i in 0 1 2 3 4 5; do
        role="master - 0 0 $((i + 1)) connected $(slots_of $i)"
        [ $i -lt 3 ] || role="slave $(id_of $((i - 3))) 0 0 $((i - 2)) connected"
        [ $i != "$n" ] || role="myself,$role"
        echo "$(id_of $i) 0.0.0.0:6379@16379 $role"
      done > /data/nodes.conf
      echo 'vars currentEpoch 3 lastVoteEpoch 0' >> /data/nodes.conf
    fi
    for i in 0 1 2 3 4 5; do
      until ip=$(getent hosts "redis-$i.redis" | cut -d ' ' -f 1); [ -n "$ip" ]; do sleep 0.5; done
      [ $i != "$n" ] || ip=$POD_IP
      sed -i "s/^$(id_of $i) [0-9.]*:/$(id_of $i) $ip:/" /data/nodes.conf
    done
    set -- redis-server --dir /data --appendonly yes --protected-mode no --repl-diskless-sync-delay 0 \
      --cluster-enabled yes --cluster-node-timeout 2000 --cluster-announce-ip "$POD_IP"
    # Newer Redis 8 needs this option for a cluster bus without TLS, and other servers reject it.
    if "$1" --cluster-bus-port-protected-mode ask --port none 2>&1 | grep -q "must be 'yes' or 'no'"; then
      set -- "$@" --cluster-bus-port-protected-mode no
    fi

    exec "$@"
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: redis}
  ports: [{name: redis, port: 6379}, {name: bus, port: 16379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  replicas: 6
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      containers:
        - name: redis
          image: redis:8
          command: [sh, /scripts/start.sh]
          env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
          ports: [{name: redis, containerPort: 6379}, {name: bus, containerPort: 16379}]
          readinessProbe:
            exec: {command: [sh, -c, 'redis-cli ping | grep -q PONG']}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: scripts, mountPath: /scripts}
            - {name: backup, mountPath: /backup}
          resources: {requests: {memory: 64Mi}}
      volumes:
        - {name: scripts, configMap: {name: redis}}
        - {name: backup, persistentVolumeClaim: {claimName: backup}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backup}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: '*/30 * * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: backup
              image: redis:8
              command: [sh, -ec]
              args:
                - |
                  redis-cli -h redis cluster nodes | grep ' connected [0-9]' > /backup/masters
                  while read -r _ address _ _ _ _ _ _ slots; do
                    redis-cli -h "${address%%:*}" --rdb /backup/next.rdb
                    mv /backup/next.rdb "/backup/${slots%-*}.rdb"
                  done < /backup/masters
              volumeMounts: [{name: backup, mountPath: /backup}]
          volumes: [{name: backup, persistentVolumeClaim: {claimName: backup}}]
