# Redis with Sentinel to copy into production: a master and two replicas over three zones, each with a Sentinel.
# Each comment names the fault of redis-k8s-chaos that needs the setting. Its manual has the limits, in
# docs/reference/topologies.md. The pods pass Pod Security "restricted". For Valkey, change only the image.
#
#   openssl rand -hex 24 | tr -d '\n' | kubectl create secret generic redis-sentinel-auth --from-file=password=/dev/stdin
#   kubectl apply -f sentinel-hardened.yaml
#   kubectl rollout status statefulset/redis --timeout=10m
#
# Clients ask the Sentinels at redis-0.redis-nodes:26379, redis-1.redis-nodes:26379 and redis-2.redis-nodes:26379
# for the master "mymaster". The Sentinels have the same password as the servers.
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
    # redis.sh writes the password, the pod's name and its master there.
    include /run/redis/own.conf

    # partition, process-pause: the write fence. A master refuses writes when no replica has answered for 5 s.
    min-replicas-to-write 1
    min-replicas-max-lag 5
    # blackhole: a replication link is dropped after 10 s of silence. The pings keep an idle one alive.
    repl-timeout 10
    repl-ping-replica-period 2

    # process-kill, all-delete: a master that returns with old data, or none, makes its replicas copy that.
    appendonly yes
    # power-loss: the disk lacks at most the last 2 s of writes.
    appendfsync everysec
    # disk-full: snapshots would take more space, and a failed one stops all writes.
    save ""

    # maxmemory: a full server refuses writes. It drops no key, and the kernel does not kill it.
    maxmemory 256mb
    maxmemory-policy noeviction
    # Slow readers are disconnected before their replies fill the container's memory.
    maxmemory-clients 64mb

    # master-delete: a replica that returns gets its copy at once, instead of after 5 s.
    repl-diskless-sync yes
    repl-diskless-sync-delay 0
  sentinel.conf: |
    # sentinel.sh puts in the name from the variable MASTER_NAME.
    # process-kill, node-stop: a master is replaced after this many milliseconds of silence.
    sentinel down-after-milliseconds $MASTER_NAME 5000
    # pair-delete: a failed election is repeated after twice this many milliseconds.
    sentinel failover-timeout $MASTER_NAME 10000
    # successor-delete: all replicas turn to a new master at once. A lost one would hold up the rest, and the writes.
    sentinel parallel-syncs $MASTER_NAME 9
  common.sh: |
    # Sourced by the other scripts.
    set -u
    umask 077
    # Without shareProcessNamespace, this shell is the first process, which ignores SIGTERM by default.
    trap 'exit 0' TERM

    # An empty requirepass is no password at all, and a line break would end the directive.
    if [ -z "$REDISCLI_AUTH" ] || [ "$(printf %s "$REDISCLI_AUTH${OTHER_PASSWORD:-}" | wc -l)" -gt 0 ]; then
      echo 'the password in the Secret is empty or has a line break' >&2
      exit 1
    fi
    quoted=$(printf %s "$REDISCLI_AUTH" | sed 's/[\"]/\\&/g')
    other=$(printf %s "${OTHER_PASSWORD:-}" | sed 's/[\"]/\\&/g')

    # The pod's name in the cluster's DNS, as the kubelet wrote it: redis-0.redis-nodes.NAMESPACE.svc.…
    self=$(sed -n "s/^[^#]*[[:space:]]\($POD_NAME\.[^[:space:]]*\).*/\1/p" /etc/hosts | head -n 1)
    [ -n "$self" ] || { echo "/etc/hosts does not have the name of this pod" >&2; exit 1; }
    ordinal=${POD_NAME##*-}
    # The Sentinels would go on counting an extra one after it has gone, and lose their majority.
    [ "$ordinal" -lt "$REPLICAS" ] || { echo 'to scale, change REPLICAS together with replicas' >&2; exit 1; }
    ordinals() { seq 0 $((REPLICAS - 1)); }
    peer() { echo "${POD_NAME%-*}-$1.${self#*.}"; }
    others=$(for i in $(ordinals); do [ "$i" = "$ordinal" ] || peer "$i"; done)
    say() { echo "$(date +%T) $*"; }
    pause() { sleep 1 & wait $!; }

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
    # all-delete: the file of this pod's Sentinel may be the only record of the last failover.
    # Only the pod's name counts, or a copy of the claim in another namespace would join the original.
    last_view() {
      awk -v domain="${self#*.}" '$2 == "monitor" { split($4, name, ".") } $2 == "config-epoch" { e = $4 }
        END { if (name[1]) print e + 0, name[1] "." domain }' /data/sentinel/sentinel.conf 2>/dev/null
    }
    newest() { { views; last_view; } | sort -rn | head -n 1; }
  redis.sh: |
    #!/bin/sh
    # Usage: redis.sh PROGRAM
    # Starts the server in the role that the Sentinels give it. Silence never makes it the master, because a peer
    # that does not answer may have newer data.
    . /conf/common.sh

    # With appendonly, Redis would ignore this snapshot and start empty.
    if [ -s /data/dump.rdb ] && [ ! -e /data/appendonlydir ] && grep -q '^appendonly yes' /conf/redis.conf; then
      echo 'the claim has only a snapshot from another set-up; install on new claims, and copy the data in' >&2
      exit 1
    fi

    # power-loss: the unsynced end of a file can come back as zeros, which Redis refuses to load.
    for file in /data/appendonlydir/*.incr.aof; do
      if [ -s "$file" ] && [ "$(tail -c 1 "$file" | od -An -tx1)" = ' 00' ]; then
        # The repair cuts the file at its first damage, which may be before the zeros.
        if ! { cp "$file" /data/before-repair.aof && sync /data/before-repair.aof; }; then
          rm -f /data/before-repair.aof
          echo "cannot copy $file before its repair; enlarge the claim" >&2
          exit 1
        fi
        echo y | redis-check-aof --fix "$file"
      fi
    done

    began=$(date +%s)
    waited() { [ $(($(date +%s) - began)) -ge "$1" ]; }
    has_data() { [ ! -e /data/never-synced ] && { [ -e /data/appendonlydir ] || [ -s /data/dump.rdb ]; }; }
    mark_synced() { [ ! -e /data/never-synced ] || { rm /data/never-synced && sync /data/; }; }
    # A server that answers with an error may be one too.
    has_successor() {
      for host in $others; do cli -h "$host" info replication; done | grep -qE '^(role:master|slave_priority:[1-9]|[A-Z]+ )'
    }
    # A server that is still loading answers with an error.
    others_are_empty() {
      for host in $others; do
        [ "$(cli -h "$host" dbsize)" = 0 ] && [ "$(cli -h "$host" info keyspace | tr -d '\r')" = '# Keyspace' ] || return 1
      done
    }
    # A handover needs no vote, so one Sentinel alone may know of it. A majority is enough only after 30 s.
    is_confirmed() {
      votes=$(views | grep -cF " $self")
      [ "$votes" = "$REPLICAS" ] || { waited 30 && [ "$votes" -gt $((REPLICAS / 2)) ]; }
    }
    allow_promotion() { [ "$(cli config set replica-priority 100)" = OK ]; }
    # pair-delete: a Sentinel promotes no replica that lost the master 10 x down-after before it did.
    # So after a long outage only one that saw it begin can fail over, and a new one may win each election.
    urge_failover() {
      for i in $(ordinals); do
        cli -h "$(peer "$i")" -p 26379 sentinel master "$MASTER_NAME" | awk '{ m[key] = $0; key = $0 }
          END { exit !(m["flags"] ~ /o_down/ && m["s-down-time"] > 10 * m["down-after-milliseconds"]) }' || continue
        case $(cli -h "$(peer "$i")" -p 26379 sentinel failover "$MASTER_NAME") in OK | INPROG*) return ;; esac
      done
    }

    said=
    while :; do
      named=$(newest | cut -d ' ' -f 2)
      master=${named:-$(peer 0)}
      if [ "$master" != "$self" ]; then
        # At the first start, pod 0 waits to see that this server is empty.
        if [ -z "$named" ] || [ "$(role_of "$master")" = master ] || waited 30; then break; fi
        awaited="the master $master"
      elif has_successor; then
        # process-kill: the Sentinels name the old master until a failover has ended. Writes that it took
        # meanwhile would be lost.
        if waited 90 && has_data && is_confirmed; then master=; break; fi
        awaited='a replica to take over'
      else
        if { has_data && is_confirmed; } || others_are_empty; then master=; break; fi
        awaited='the other pods to show that they have no newer data'
        # delete-with-claim: this disk is lost. Restarted servers have no offsets by which to compare their copies.
        if ! has_data && for host in $others; do cli -h "$host" info keyspace; done | grep -q '^db'; then
          awaited='an operator to choose the newest copy; see "When a pod waits" in the manual'
        fi
      fi
      [ "$awaited" = "$said" ] || say "waiting for $awaited"
      said=$awaited
      if waited 10; then urge_failover; fi
      pause
    done
    say "starting; the master is ${master:-this server}"

    # printf is built into the shell, so the password is in no argument list.
    {
      printf 'requirepass "%s"\nmasterauth "%s"\n' "$quoted" "$quoted"
      [ -z "$other" ] || printf 'user default on ">%s" ">%s" ~* &* +@all\n' "$quoted" "$other"
      # master-delete: each new address would leave a stale entry in the Sentinels.
      printf 'replica-announce-ip %s\nreplica-announce-port 6379\n' "$self"
      [ -z "$master" ] || printf 'replicaof %s 6379\nreplica-priority 0\n' "$master"
    } > /run/redis/own.conf

    # resync-delete: the data on a disk may be old, so a replica has priority 0 until it has synced.
    # all-delete: its Sentinel must see the master too, or it could vote to replace one that takes writes.
    in_sync() {
      cli info replication | grep -qE '^(role:master|master_link_status:up)' && [ "$(field localhost flags)" = master ]
    }
    if [ -n "$master" ]; then
      # delete-with-claim: Redis creates its files at once, and the next start must not take empty ones for a copy.
      has_data || { touch /data/never-synced && sync /data/; } || exit 1
      until in_sync && mark_synced && allow_promotion; do sleep 1; done &
    else
      mark_synced
    fi
    exec "$1" /conf/redis.conf
  sentinel.sh: |
    #!/bin/sh
    # Usage: sentinel.sh PROGRAM
    . /conf/common.sh
    # start-without-dns: a Sentinel that cannot resolve a new master's name keeps the old one for ever.
    while getent hosts "kubernetes.default.svc.${self#*.svc.}" >/dev/null 2>&1; [ $? = 2 ]; do
      say 'waiting for DNS'
      pause
    done
    # pair-delete: a Sentinel starts even while the master is down, because the others may need its vote.
    while :; do
      view=$(newest); epoch=${view% *}; master=${view#* }
      # Without a Sentinel, the servers say who it is.
      for i in $(ordinals); do
        [ -z "$master" ] && [ "$(role_of "$(peer "$i")")" = master ] && master=$(peer "$i")
      done
      [ -n "$master" ] && break
      pause
    done
    say "watching $master"
    mkdir -p /data/sentinel
    {
      printf 'port 26379\ndir /data/sentinel\n'
      # Without the next two lines, clients reach the Sentinels without a password.
      printf 'requirepass "%s"\nsentinel sentinel-pass "%s"\n' "$quoted" "$quoted"
      [ -z "$other" ] || printf 'user default on ">%s" ">%s" ~* &* +@all\n' "$quoted" "$other"
      # master-delete: with a new id or address, the others would count this Sentinel twice.
      printf 'sentinel myid %s\n' "$(printf %s "$self" | sha1sum | cut -c 1-40)"
      printf 'sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\n'
      printf 'sentinel announce-ip %s\nsentinel announce-port 26379\n' "$self"
      printf 'sentinel monitor %s %s 6379 %s\n' "$MASTER_NAME" "$master" $((REPLICAS / 2 + 1))
      printf 'sentinel auth-pass %s "%s"\n' "$MASTER_NAME" "$quoted"
      printf 'sentinel config-epoch %s %s\n' "$MASTER_NAME" "${epoch:-0}"
      # pair-delete: a master that is down cannot list its replicas, through which the Sentinels find each other.
      for i in $(ordinals); do
        [ "$(peer "$i")" = "$master" ] || printf 'sentinel known-replica %s %s 6379\n' "$MASTER_NAME" "$(peer "$i")"
      done
      # node-stop: two Sentinels that miss the master at the same moment may each vote for itself, and the next
      # election comes much later. So each is up to 250 ms less patient than the one before it.
      awk -v nth=$((ordinal % 3)) -v name="$MASTER_NAME" '
        $3 == "$MASTER_NAME" { $3 = name }
        $2 == "down-after-milliseconds" { $4 -= nth * ($4 < 2000 ? int($4 / 8) : 250) }
        { print }' /conf/sentinel.conf
    } > /data/sentinel/new.conf || exit 1
    # disk-full, power-loss: only a whole file replaces the last one.
    sync /data/sentinel/new.conf && mv /data/sentinel/new.conf /data/sentinel/sentinel.conf || exit 1
    exec "$1" /data/sentinel/sentinel.conf --sentinel
  handover.sh: |
    #!/bin/sh
    # The preStop hook: a master pauses writes, waits until its replicas have all of them, and has a Sentinel
    # promote one. SENTINEL FAILOVER alone loses writes, because the old master goes on accepting them.
    # Takes about 3 s, and at most about 50. When it fails, the pod has a FailedPreStopHook event and stops,
    # and the Sentinels fail over after down-after-milliseconds.
    . /conf/common.sh

    # replication HOST FIELD: that field of INFO replication.
    replication() { cli -h "$1" info replication | tr -d '\r' | sed -n "s/^$2://p"; }
    # Kubernetes discards the output of a hook that succeeds, so write to the server's log.
    pid=$(cli info server | tr -d '\r' | sed -n 's/^process_id://p')
    log() { { echo "handover.sh: $*" >> "/proc/$pid/fd/1"; } 2>/dev/null || :; }
    # late-master: a write that a master took after a failed handover would be on its own disk alone.
    fail() { cli client pause 60000 write > /dev/null; log "$*"; echo "handover.sh: $*" >&2; exit 1; }
    # within SECONDS COMMAND...: repeats the command until it succeeds or the time is up.
    within() {
      deadline=$(($(date +%s) + $1)); shift
      until "$@"; do
        [ "$(date +%s)" -lt "$deadline" ] || return 1
        sleep 0.1
      done
    }

    # ask HOST SUBCOMMAND: SENTINEL SUBCOMMAND for our master name.
    ask() { cli -h "$1" -p 26379 sentinel "$2" "$MASTER_NAME"; }
    master_by() { ask "$1" get-master-addr-by-name | head -n 1; }

    # Whether every replica that $sentinel may promote has our writes. It chooses by offsets that are up to
    # 10 s old, so one replica that has them is not enough.
    caught_up() {
      candidates=$(ask "$sentinel" replicas |
        awk 'key == "ip" { ip = $0 } key == "flags" && $0 == "slave" { print ip } { key = $0 }')
      offset=$(replication 127.0.0.1 master_repl_offset)
      [ -n "$candidates" ] && [ -n "$offset" ] || return 1
      for candidate in $candidates; do
        reached=$(replication "$candidate" slave_repl_offset)
        [ "${reached:--1}" -ge "$offset" ] || return 1
      done
    }
    # rolling-restart: $sentinel may still be busy with the last failover, and it learns only every 10 s that a
    # restarted replica may be promoted.
    can_lead() {
      [ "$(field "$sentinel" flags)" = master ] && ask "$sentinel" replicas | awk '
        key == "flags" { up = $0 == "slave" } key ~ /-priority$/ && up && $0 > 0 { found = 1 } { key = $0 }
        END { exit !found }'
    }
    # Sets `sentinel` to one that can lead the failover. The Sentinel in this pod is stopping too.
    find_sentinel() {
      [ "$(replication 127.0.0.1 connected_slaves)" != 0 ] || fail 'no replica is connected'
      for sentinel in $others; do
        [ "$(master_by "$sentinel")" = "$self" ] && can_lead && caught_up && return 0
      done
      sleep 0.5
      return 1
    }
    start_failover() { caught_up && [ "$(ask "$sentinel" failover)" = OK ]; }
    promoted() { successor=$(master_by "$sentinel"); [ -n "$successor" ] && [ "$successor" != "$self" ]; }
    # Whether no Sentinel sends clients here, and the new master has a replica besides this server, without
    # which it would refuse writes (min-replicas-to-write).
    settled() {
      for host in $others; do [ "$(master_by "$host")" != "$self" ] || return 1; done
      cli -h "$successor" info replication | grep state=online | grep -qvF "ip=$self,"
    }

    # After a full sync, Redis refuses to stop until it has rewritten its append-only file.
    rewritten() { ! cli info persistence | grep -qE '^aof_rewrite_(in_progress|scheduled):1'; }
    within 10 rewritten

    role=$(role_of 127.0.0.1)
    case "$role" in master) ;; slave) exit 0 ;; *) fail "the role is unknown: ${role:-no reply}" ;; esac

    # Before the pause, so that clients do not wait for a replica that is far behind.
    within 15 find_sentinel || fail 'no Sentinel with replicas that have caught up in 15 s'

    # A ping after the promotion would put the other replicas ahead of the new master, and cost them a full sync.
    cli config set repl-ping-replica-period 3600 > /dev/null
    # As long as the grace period: if a later step fails, no write is acknowledged that could be lost.
    reply=$(cli client pause 60000 write)
    [ "$reply" = OK ] || fail "cannot pause writes: ${reply:-no reply}"
    within 3 start_failover || fail "a replica is behind, or $sentinel does not start a failover"
    within 8 promoted || fail "$sentinel has promoted no replica in 8 s"

    # Only a replica may lift the pause: the writes that waited get READONLY, and their clients ask the Sentinels.
    [ "$(cli replicaof "$successor" 6379)" = OK ] && cli client unpause > /dev/null
    # The Sentinel does this too, but not for a replica that it has not seen since that one restarted.
    for host in $others; do
      [ "$host" = "$successor" ] || cli -h "$host" replicaof "$successor" 6379 > /dev/null
    done
    log "$successor is the master"
    within 5 settled || log "stopping before $successor has another replica and all Sentinels name it"
  ready.sh: |
    #!/bin/sh
    # The readiness probe: this server is the master, or a replica that has the data and may be promoted.
    state=$(redis-cli info replication)
    has() { echo "$state" | grep -qE "^$1"; }
    has role:master && exit
    # rolling-restart: Kubernetes 1.37 deletes every unready pod of a rollout at once. So a replica that has synced
    # stays ready for 999 s without its master. The number is -1 until the first sync.
    has '(master_link_status:up|master_link_down_since_seconds:[0-9]{1,3}[^0-9])' && has 'slave_priority:[1-9]' && exit
    echo "$state" | grep -E '^([A-Z]+ |master_link_status|slave_priority)'
    exit 1
---
apiVersion: v1
kind: Service
metadata:
  name: redis-nodes
  labels:
    app: redis
spec:
  # all-delete: pods find each other by names such as redis-0.redis-nodes, before they are ready.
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis
  labels:
    app: redis
spec:
  # node-drain: one pod at a time, so that a master always has a replica to hand over to.
  maxUnavailable: 1
  # A pod that is not ready anyway does not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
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
  # all-delete: if they started in order, a pod that waits for its peers would keep them from starting.
  podManagementPolicy: Parallel
  # A rollout stops at a pod that is ready only for a moment.
  minReadySeconds: 5
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On Alpine, each call of timeout leaves an orphan. The pod's pause process reaps them, and Redis would not.
      shareProcessNamespace: true
      # master-delete: time for the preStop hook, and then for Redis to sync its file.
      terminationGracePeriodSeconds: 60
      # dns: a Sentinel blocks on each lookup, so the peers' full names skip the search list.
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
      # zone-outage: one pod in each zone. The scheduler only prefers this, so that the
      # pods also start on a small cluster. If your nodes have three zones, insist with DoNotSchedule.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: redis
      # node-stop: a node for each pod, also where the nodes have no zones.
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
          # rolling-restart: a replica cannot load the copy of a newer minor version, so no pod may pull one alone.
          image: redis:8.8
          command: [/conf/redis.sh]
          args: [redis-server]
          # master-delete, node-drain, rolling-restart: a master hands over before it stops.
          lifecycle:
            preStop:
              exec:
                command: [/conf/handover.sh]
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
                  name: &secret redis-sentinel-auth
                  key: password
            - name: OTHER_PASSWORD # accepted too, while the password changes
              valueFrom:
                secretKeyRef:
                  name: *secret
                  key: other-password
                  optional: true
          ports:
            - name: redis
              containerPort: 6379
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # maxmemory: twice that setting leaves room for the fork of a rewrite or a sync.
          # stall: there is no CPU limit, because a throttled server looks dead to its peers.
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              memory: 512Mi
          # process-kill: the liveness probe leaves a server ten minutes to start and to load its data.
          startupProbe:
            exec:
              command: [sh, -c, 'redis-cli ping | grep -q PONG']
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          # rolling-restart: the next pod stops only when this one could take over.
          readinessProbe:
            exec:
              command: [/conf/ready.sh]
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          # busy-script, disk-full: an error is an answer too. Only a minute of silence restarts the server.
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
          image: redis:8.8
          command: [/conf/sentinel.sh]
          args: [redis-server]
          env: *env
          ports:
            - name: sentinel
              containerPort: 26379
          securityContext: *locked
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 64Mi
          # rolling-restart: a Sentinel can lead a handover once another has told it the current epoch.
          startupProbe:
            exec:
              command: [sh, -c, 'redis-cli -p 26379 sentinel ckquorum "$MASTER_NAME" | grep -q ^OK']
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          # process-pause: a Sentinel that is silent for a minute is restarted.
          livenessProbe:
            exec:
              command: [redis-cli, -p, '26379', ping]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - name: conf
              mountPath: /conf
              readOnly: true
            - name: data
              mountPath: /data
      volumes:
        - name: own
          emptyDir:
            medium: Memory
        - name: conf
          configMap:
            name: redis
            defaultMode: 0555
  # all-delete: the data and each pod's view of the others outlive the pods.
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app: redis
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # disk-full: room for the append-only file and its rewrite at maxmemory.
            storage: 2Gi
