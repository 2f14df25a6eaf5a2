# KNOWN BAD: do not use. A set-up that looks right, to try a chaos test on.
# What is wrong: A replica is ready only while its link is up, and the pods are Parallel: a rollout
# deletes it with its master.
# How it comes about: The shipped sentinel.yaml up to 1.9.0, on Kubernetes 1.37.
# What hides it: Every failover passes, and so does a rollout that begins with a replica.
# Shown by: run --fault rolling-restart --failovers 1 --auth secret:redis-sentinel-auth/password;
# the check counter-continuity must fail.
# Control: ../sentinel.yaml.
# Made by `npm run known-bad` (scripts/known-bad) of manifests/sentinel.yaml; do not edit.
apiVersion: v1
kind: Secret
metadata:
  name: redis-sentinel-auth
stringData:
  password: only-for-tests
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis
  labels:
    app: redis
data:
  redis.conf: |
    port 6379
    dir /data

    # What only the pod knows: its password, its name, whom it follows. redis.sh writes it.
    include /run/redis/own.conf

    # A copy in memory on three pods; on the disk there is none that could be loaded too late.
    appendonly no
    save ""

    # A master that nobody copies takes no writes: that is how one that is cut off, or was demoted without
    # knowing it, stops losing them. In seconds.
    min-replicas-to-write 1
    min-replicas-max-lag 5

    # A replica that returns starts its copy at once, straight from memory.
    repl-diskless-sync yes
    repl-diskless-sync-delay 0
    # A link on which nothing comes for so long is dead; pings go three times as often. In seconds.
    repl-timeout 10
    repl-ping-replica-period 2
  sentinel.conf: |
    # A master out of reach for this long is failed over: writes go on 1 to 4 s later. In milliseconds.
    sentinel down-after-milliseconds mymaster 5000
    # An election that fails is tried again after twice this time. In milliseconds.
    sentinel failover-timeout mymaster 10000
    # All replicas turn to a new master at once. In turns, a lost one would hold up the rest, and so the writes.
    sentinel parallel-syncs mymaster 9
  common.sh: |
    # Sourced by both scripts.
    set -u
    umask 077
    # A shell as the first process of a container ignores SIGTERM unless it says otherwise.
    trap 'exit 0' TERM

    [ -n "$REDISCLI_AUTH" ] || { echo "the password of the Secret is empty" >&2; exit 1; }
    quoted=$(printf %s "$REDISCLI_AUTH" | sed 's/[\"]/\\&/g')

    # The pod's name in the cluster's DNS, as the kubelet wrote it: redis-0.redis-nodes.NAMESPACE.svc.…
    self=$(sed -n "s/^[^#]*[[:space:]]\($POD_NAME\.[^[:space:]]*\).*/\1/p" /etc/hosts | head -n 1)
    [ -n "$self" ] || { echo "/etc/hosts does not have the name of this pod" >&2; exit 1; }
    ordinal=${POD_NAME##*-}
    ordinals() { seq 0 $((REPLICAS - 1)); }
    peer() { echo "${POD_NAME%-*}-$1.${self#*.}"; }
    say() { echo "$(date +%T) $*"; }
    pause() { sleep 0.5 & wait $!; }
    # Without DNS no peer answers, as on the first start, and a Sentinel cannot follow a new master's name.
    await_dns() {
      while getent hosts "kubernetes.default.svc.${self#*.svc.}" >/dev/null 2>&1; [ $? = 2 ]; do
        say 'waiting for DNS'
        pause
      done
    }

    cli() { timeout 2 redis-cli --raw "$@" 2>/dev/null; }
    role_of() { cli -h "$1" role | head -n 1; }

    # field HOST NAME: that field of the Sentinel's entry for the master.
    field() { cli -h "$1" -p 26379 sentinel master "$MASTER_NAME" | sed -n "/^$2\$/{n;p;}"; }
    # "EPOCH MASTER" from each Sentinel that answers.
    views() {
      for i in $(ordinals); do
        host=$(peer "$i"); [ "$i" = "$ordinal" ] && host=localhost
        epoch=$(field "$host" config-epoch)
        # Not the entry's own address, which is the old one until the failover has ended.
        [ -z "$epoch" ] || cli -h "$host" -p 26379 sentinel get-master-addr-by-name "$MASTER_NAME" | sed -n "1s/^/$epoch /p"
      done
    }
    newest() { views | sort -rn | head -n 1; }
    named() { newest | cut -d ' ' -f 2; }
    peer_answers() {
      for i in $(ordinals); do
        [ "$i" = "$ordinal" ] || [ "$(cli -h "$(peer "$i")" ping)" != PONG ] || return 0
      done
      return 1
    }
    # Every pod is there and runs no server. Silence would not prove that.
    no_copy_left() {
      for i in $(ordinals); do
        timeout 2 redis-cli -h "$(peer "$i")" ping 2>&1 | grep -q 'Connection refused' || return 1
      done
    }
    # A Sentinel promotes no replica that lost the master 10 x down-after before it did. So after a long outage
    # only one that saw it begin can fail over, and a new one may win each election.
    urge_failover() {
      for i in $(ordinals); do
        cli -h "$(peer "$i")" -p 26379 sentinel master "$MASTER_NAME" | awk '{ m[key] = $0; key = $0 }
          END { exit !(m["flags"] ~ /o_down/ && m["s-down-time"] > 10 * m["down-after-milliseconds"]) }' || continue
        case $(cli -h "$(peer "$i")" -p 26379 sentinel failover "$MASTER_NAME") in OK | INPROG*) return ;; esac
      done
    }
  redis.sh: |
    #!/bin/sh
    # Usage: redis.sh PROGRAM
    . /conf/common.sh
    await_dns
    # A full copy leaves a dump.rdb behind even with `save ""`. A master whose container starts anew would load
    # that old one, and its replicas would throw away what they have.
    rm -rf /data/dump.rdb /data/appendonlydir

    tries=0
    while :; do
      master=$(named)
      if [ -n "$master" ] && [ "$master" != "$self" ]; then
        # Only one that answers: an empty replica of a dead master could be promoted.
        if [ "$(cli -h "$master" ping)" = PONG ]; then say "the Sentinels name $master: its replica"; break; fi
      elif [ -n "$master" ]; then
        # I am named and have no data: as the master I would empty the replicas. They fail over first.
        if no_copy_left; then say 'named master, and no pod has data: master'; master=; break; fi
        if [ $tries -ge 120 ] && ! peer_answers; then say 'named master, nobody else is there: master'; master=; break; fi
        [ $((tries % 20)) = 0 ] && say 'named master, but without data: waiting for the failover'
      elif [ "$ordinal" != 0 ]; then
        if [ "$(role_of "$(peer 0)")" = master ]; then master=$(peer 0); say "$master is the first master"; break; fi
      elif [ $tries -ge 3 ] && ! peer_answers; then
        say 'no Sentinel and no other server answers: the first master'; break
      fi
      tries=$((tries + 1))
      [ -z "$master" ] || [ $((tries % 4)) != 0 ] || urge_failover
      pause
    done
    # By printf, which is the shell's own: an argument of another program could be seen in the process list.
    {
      printf 'requirepass "%s"\nmasterauth "%s"\n' "$quoted" "$quoted"
      printf 'replica-announce-ip %s\nreplica-announce-port 6379\n' "$self"
      [ -z "$master" ] || printf 'replicaof %s 6379\n' "$master"
    } > /run/redis/own.conf
    exec "$1" /conf/redis.conf
  sentinel.sh: |
    #!/bin/sh
    # Usage: sentinel.sh PROGRAM
    . /conf/common.sh
    await_dns
    # Also on a master that is down: the others may need this vote to replace it.
    while :; do
      view=$(newest); epoch=${view% *}; master=${view#* }
      # Without a Sentinel, the servers say who it is.
      for i in $(ordinals); do
        [ -z "$master" ] && [ "$(role_of "$(peer "$i")")" = master ] && master=$(peer "$i")
      done
      [ -n "$master" ] || master=$(cli info replication | tr -d '\r' | sed -n 's/^master_host://p')
      [ -n "$master" ] && break
      pause
    done
    say "watching $master"
    {
      printf 'port 26379\ndir /run/redis\n'
      printf 'requirepass "%s"\nsentinel sentinel-pass "%s"\n' "$quoted" "$quoted"
      # The same id after every restart, or the others count a Sentinel that is no more.
      printf 'sentinel myid %s\n' "$(printf %s "$self" | sha1sum | cut -c 1-40)"
      printf 'sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\n'
      printf 'sentinel announce-ip %s\nsentinel announce-port 26379\n' "$self"
      printf 'sentinel monitor %s %s 6379 %s\n' "$MASTER_NAME" "$master" $((REPLICAS / 2 + 1))
      printf 'sentinel auth-pass %s "%s"\n' "$MASTER_NAME" "$quoted"
      printf 'sentinel config-epoch %s %s\n' "$MASTER_NAME" "${epoch:-0}"
      # A master that is down cannot list its replicas, through which the Sentinels also find each other.
      for i in $(ordinals); do
        [ "$(peer "$i")" = "$master" ] || printf 'sentinel known-replica %s %s 6379\n' "$MASTER_NAME" "$(peer "$i")"
      done
      # Two Sentinels that miss the master at the same moment may each vote for itself, and the next
      # election comes much later. So each is up to 250 ms less patient than the one before it.
      awk -v nth=$((ordinal % 3)) '
        $2 == "down-after-milliseconds" { $4 -= nth * ($4 < 2000 ? int($4 / 8) : 250) }
        { print }' /conf/sentinel.conf
    } > /run/redis/sentinel.conf
    exec "$1" /run/redis/sentinel.conf --sentinel
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis
  labels:
    app: redis
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-role-labeller
  labels:
    app: redis
rules:
  - apiGroups: ['']
    resources: [pods]
    resourceNames: [redis-0, redis-1, redis-2]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-role-labeller
  labels:
    app: redis
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-role-labeller
subjects:
  - kind: ServiceAccount
    name: redis
---
apiVersion: v1
kind: Service
metadata:
  name: redis-nodes
  labels:
    app: redis
spec:
  # Names for the pods: redis-0.redis-nodes. Also of those that are not ready yet.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: redis
  ports:
    - name: redis
      port: 6379
    - name: sentinel
      port: 26379
---
apiVersion: v1
kind: Service
metadata:
  name: redis-sentinel
  labels:
    app: redis
spec:
  type: LoadBalancer
  selector:
    app: redis
  ports:
    - name: sentinel
      port: 26379
      targetPort: sentinel
---
apiVersion: v1
kind: Service
metadata:
  name: redis-master
  labels:
    app: redis
spec:
  type: LoadBalancer
  selector:
    app: redis
    redis-role: master
  ports:
    - name: redis
      port: 6379
      targetPort: redis
---
apiVersion: v1
kind: Service
metadata:
  name: redis-replicas
  labels:
    app: redis
spec:
  type: LoadBalancer
  selector:
    app: redis
    redis-role: replica
  ports:
    - name: redis
      port: 6379
      targetPort: redis
---
apiVersion: v1
kind: Service
metadata:
  name: redis-metrics
  labels:
    app: redis
spec:
  selector:
    app: redis
  ports:
    - name: metrics
      port: 9121
      targetPort: metrics
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis
  labels:
    app: redis
spec:
  # A drain takes one pod at a time: two Sentinels are the majority.
  maxUnavailable: 1
  selector:
    matchLabels:
      app: redis
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
  labels:
    app: redis
spec:
  serviceName: redis-nodes
  replicas: 3
  # In order, a pod that waits for its peers would keep them from starting.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      serviceAccountName: redis
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      # The peers' names have more dots than that: one question each, not six.
      dnsConfig:
        options:
          - name: ndots
            value: '2'
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: redis
      containers:
        - name: redis
          image: redis:8.0
          command: [/conf/redis.sh]
          args: [redis-server]
          env: &env
            - name: REPLICAS # as above
              value: '3'
            - name: MASTER_NAME
              value: mymaster
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: redis-sentinel-auth
                  key: password
          ports:
            - name: redis
              containerPort: 6379
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          # redis.sh may wait for a failover before there is a server.
          startupProbe:
            exec:
              command: [sh, -c, 'redis-cli ping | grep -q PONG']
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 600
          # Ready is "has the data": a rolling restart goes on only when the copy is complete.
          readinessProbe:
            exec:
              command: [sh, -c, 'redis-cli info replication | grep -qE "^(role:master|master_link_status:up)"']
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            exec:
              command: [redis-cli, ping]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - name: data
              mountPath: /data
            - name: conf
              mountPath: /conf
              readOnly: true
            - name: own
              mountPath: /run/redis
        - name: sentinel
          image: redis:8.0
          command: [/conf/sentinel.sh]
          args: [redis-server]
          env: *env
          ports:
            - name: sentinel
              containerPort: 26379
          securityContext: *locked
          resources:
            requests:
              cpu: 20m
              memory: 32Mi
          startupProbe:
            exec:
              command: [sh, -c, 'redis-cli -p 26379 ping | grep -q PONG']
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 600
          readinessProbe:
            exec:
              command: [sh, -c, 'redis-cli -p 26379 ping | grep -q PONG']
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          volumeMounts:
            - name: conf
              mountPath: /conf
              readOnly: true
            - name: own-sentinel
              mountPath: /run/redis
        - name: role-labeller
          image: node:26-slim
          command: [node, /app/pod.cjs, role-labeller]
          env: &own
            - name: REDIS_MASTER_NAME
              value: mymaster
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: redis-sentinel-auth
                  key: password
          securityContext: *locked
          resources: &small
            requests:
              cpu: 10m
              memory: 48Mi
          volumeMounts: &app
            - name: app
              mountPath: /app
              readOnly: true
        - name: exporter
          image: node:26-slim
          command: [node, /app/pod.cjs, exporter]
          env: *own
          ports:
            - name: metrics
              containerPort: 9121
          securityContext: *locked
          resources: *small
          volumeMounts: *app
      volumes:
        - name: data
          emptyDir: {}
        - name: own
          emptyDir:
            medium: Memory
        - name: own-sentinel
          emptyDir:
            medium: Memory
        - name: conf
          configMap:
            name: redis
            defaultMode: 0555
        - name: app
          configMap:
            name: hit-counter-app
