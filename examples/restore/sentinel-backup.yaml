# A master, two replicas and three Sentinels. A CronJob saves a snapshot, and an init container restores it.
# For tests only: it has no password, and its store is a claim that all pods share on one node.
apiVersion: v1
kind: Service
metadata: {name: redis}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: redis}
  ports: [{name: redis, port: 6379}]
---
apiVersion: v1
kind: Service
metadata: {name: sentinel}
spec:
  clusterIP: None
  selector: {app: sentinel}
  ports: [{name: sentinel, port: 26379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      initContainers:
        - name: restore
          image: redis:8
          command: [sh, -ec]
          args:
            - |
              # An empty disk gets the last backup. With appendonly, Redis would ignore a dump.rdb.
              [ ! -d /data/appendonlydir ] && [ -f /backup/latest.rdb ] || exit 0
              mkdir -p /data/restored
              cp /backup/latest.rdb /data/restored/appendonly.aof.1.base.rdb
              echo 'file appendonly.aof.1.base.rdb seq 1 type b' > /data/restored/appendonly.aof.manifest
              mv /data/restored /data/appendonlydir
          volumeMounts: [{name: data, mountPath: /data}, {name: backup, mountPath: /backup}]
      volumes: [{name: backup, persistentVolumeClaim: {claimName: backup}}]
      containers:
        - name: redis
          image: redis:8
          command: [sh, -c]
          args:
            - |
              self=$HOSTNAME.redis
              has_data() { ls /data/appendonly* >/dev/null 2>&1; }
              # A master that returns waits up to 20 s for the failover, which would discard its new writes.
              for try in $(seq 40); do
                until master=$(redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name mymaster); do
                  sleep 0.5
                done
                set -- $master
                [ "$1" = "$self" ] && has_data || break
                for n in 0 1 2; do timeout 2 redis-cli -h redis-$n.redis info replication; done 2>/dev/null |
                  grep -qE '^(role:master|slave_priority:100)' || break
                sleep 0.5
              done
              if [ "$1" = "$self" ]; then set --; else set -- --replicaof "$1" 6379; fi
              # The data on a replica's disk may be old, so it cannot be promoted until it has synced.
              if [ $# != 0 ] && has_data; then
                set -- "$@" --replica-priority 0
                until redis-cli info replication | grep -qE '^(role:master|master_link_status:up)' &&
                  redis-cli config set replica-priority 100; do sleep 0.2; done >/dev/null 2>&1 &
              fi
              exec redis-server --dir /data --appendonly yes --protected-mode no \
                --repl-diskless-sync-delay 0 --replica-announce-ip "$self" "$@"
          ports: [{name: redis, containerPort: 6379}]
          # A replica that has synced stays ready for 999 s without its master, or a rollout would delete it too.
          readinessProbe:
            exec:
              command: [sh, -c, 'redis-cli info replication | grep -qE "^(role:master|master_link_status:up|master_link_down_since_seconds:[0-9]{1,3}[^0-9])"']
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts: [{name: data, mountPath: /data}]
          resources: {requests: {memory: 64Mi}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sentinel}
spec:
  serviceName: sentinel
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: sentinel}}
  template:
    metadata: {labels: {app: sentinel}}
    spec:
      containers:
        - name: sentinel
          image: redis:8
          command: [sh, -c]
          args:
            - |
              until getent hosts redis-0.redis; do sleep 0.5; done
              # Sentinel keeps its state in its configuration file. Only that state is carried over,
              # so that a changed setting arrives at the next start.
              master=$(grep -s '^sentinel monitor ' /data/sentinel.conf | cut -d ' ' -f 4)
              cat > /data/new.conf <<EOF
              sentinel resolve-hostnames yes
              sentinel announce-hostnames yes
              sentinel monitor mymaster ${master:-redis-0.redis} 6379 2
              sentinel down-after-milliseconds mymaster 2000
              sentinel failover-timeout mymaster 5000
              EOF
              grep -sE '^sentinel (myid|known-|[a-z]+-epoch)' /data/sentinel.conf >> /data/new.conf
              mv /data/new.conf /data/sentinel.conf
              exec redis-server /data/sentinel.conf --sentinel
          ports: [{name: sentinel, containerPort: 26379}]
          readinessProbe:
            tcpSocket: {port: sentinel}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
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
                  set -- $(redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name mymaster)
                  redis-cli -h "$1" --rdb /backup/next.rdb
                  mv /backup/next.rdb /backup/latest.rdb
              volumeMounts: [{name: backup, mountPath: /backup}]
          volumes: [{name: backup, persistentVolumeClaim: {claimName: backup}}]
