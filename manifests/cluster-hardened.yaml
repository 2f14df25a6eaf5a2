# A Redis Cluster to copy into production: three masters with a replica each, over three zones.
# Each comment names the fault of redis-k8s-chaos that needs the setting. Its manual has the limits, in
# docs/reference/topologies.md. The pods pass Pod Security "restricted". For Valkey, change only the image.
#
#   openssl rand -hex 24 | tr -d '\n' | kubectl create secret generic redis-cluster-auth --from-file=password=/dev/stdin
#   kubectl apply -f cluster-hardened.yaml
#   kubectl rollout status statefulset/redis-cluster --timeout=10m
#
# Then form the cluster, once. A pod may not read its node, so this command tells form.sh the zones:
#
#   kubectl get pods -l app=redis-cluster -o jsonpath='{range .items[*]}{.status.podIP} {.spec.nodeName}{"\n"}{end}' |
#     while read -r ip node; do
#       zone=$(kubectl get node "$node" -o jsonpath='{.metadata.labels.topology\.kubernetes\.io/zone}') &&
#         echo "${zone:-$node} $ip:6379"
#     done | kubectl exec -i redis-cluster-0 -- /conf/form.sh
#
# Clients start from redis-cluster:6379.
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis-cluster
  labels:
    app: redis-cluster
data:
  redis.conf: |
    port 6379
    dir /data
    # start.sh writes the password and the pod's address there.
    include /run/redis/own.conf

    cluster-enabled yes
    # master-delete: this file has the node's id, so it is on the claim.
    cluster-config-file nodes.conf
    # node-stop, partition: after this many milliseconds a silent master is replaced, and an isolated one
    # refuses writes. That is the write fence. min-replicas-to-write would stop a shard whenever one pod is down.
    cluster-node-timeout 5000
    # shard-delete: the other shards keep serving.
    cluster-require-full-coverage no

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
  start.sh: |
    #!/bin/sh
    # Usage: start.sh PROGRAM [ARGUMENT...]
    set -eu
    umask 077
    # Without shareProcessNamespace, this shell is the first process, which ignores SIGTERM by default.
    trap 'exit 0' TERM

    # An empty requirepass is no password at all, and a line break would end the directive.
    if [ -z "$REDISCLI_AUTH" ] || [ "$(printf %s "$REDISCLI_AUTH${OTHER_PASSWORD:-}" | wc -l)" -gt 0 ]; then
      echo 'the password in the Secret is empty or has a line break' >&2
      exit 1
    fi
    # confirm.sh could not lift its fence, and a restarted master would refuse writes for ever.
    if grep -qiE '^[[:space:]]*rename-command[^a-z]+config' /conf/redis.conf; then
      echo 'these scripts need CONFIG; deny it to your clients with an ACL user instead' >&2
      exit 1
    fi
    quoted=$(printf %s "$REDISCLI_AUTH" | sed 's/[\"]/\\&/g')
    other=$(printf %s "${OTHER_PASSWORD:-}" | sed 's/[\"]/\\&/g')

    # printf is built into the shell, so the password is in no argument list.
    {
      printf 'requirepass "%s"\nmasterauth "%s"\n' "$quoted" "$quoted"
      [ -z "$other" ] || printf 'user default on ">%s" ">%s" ~* &* +@all\n' "$quoted" "$other"
      # reused-address: no server knows this user until login.sh has checked that server's id.
      printf 'masteruser %s\n' "$POD_NAME"
      # master-delete: a new pod has a new address, and nodes.conf has the old one.
      printf 'cluster-announce-ip %s\n' "$POD_IP"
    } > /run/redis/own.conf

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

    # Only a master's line has a ninth field: its slots.
    id=$(awk '$3 ~ /myself/ && NF > 8 { print $1 }' /data/nodes.conf 2>/dev/null) || :
    if [ -n "$id" ]; then
      /conf/yield.sh "$id" & wait $!
      # late-master: this server may have been replaced, or be about to be. So it refuses writes until confirm.sh ends.
      echo 'min-replicas-to-write 99' >> /run/redis/own.conf
      /conf/confirm.sh "$id" &
    fi
    if [ -s /data/nodes.conf ]; then /conf/introduce.sh & fi
    /conf/login.sh &

    # Newer Redis 8 needs this option for a cluster bus without TLS, which the NetworkPolicy guards instead.
    # Only a server that knows the option objects to the value. The invalid port keeps it from starting.
    if "$1" --cluster-bus-port-protected-mode ask --port none 2>&1 | grep -q "must be 'yes' or 'no'"; then
      set -- "$@" --cluster-bus-port-protected-mode no
    fi

    exec "$@"
  yield.sh: |
    #!/bin/sh
    # Usage: yield.sh ID, before a former master starts.
    # process-kill: on a slow disk, the file lacks writes that the replica has. The replica would copy that file,
    # so it takes over first.
    id=$1
    ask() { timeout 2 redis-cli -h "$replica" "$@" 2>/dev/null | tr -d '\r'; }
    since() { echo $(($(date +%s) - $1)); }
    written=$(stat -c %Y /data/appendonlydir/*.aof 2>/dev/null | sort -n | tail -n 1)

    for replica in $(sed -n "s/^[^ ]* \([^ ,]*\):[0-9]*@[^ ]* [^ ]* $id .*/\1/p" /data/nodes.conf); do
      began=$(date +%s)
      while :; do
        state=$(ask cluster nodes; ask info replication)
        case "$state" in
          *"myself,slave $id "*role:slave*)
            down=$(echo "$state" | sed -n 's/^master_link_down_since_seconds://p')
            # A replica has no newer data if it has not synced since its start, or left well before the last write.
            if [ "$down" = -1 ] || [ "${down:-0}" -gt $(($(since "${written:-0}") + 10)) ]; then break; fi
            # two-masters: there may be too few voters. No vote is needed while the only rival waits here.
            how=force; [ "$(since "$began")" -lt 10 ] || how=takeover
            echo "yield.sh: asked $replica to take over: $(ask cluster failover $how)" ;;
          *myself*role:*) break ;;
          # all-delete: the address may be an old one.
          *) [ "$(since "$began")" -lt 4 ] || { echo "yield.sh: starting without $replica: ${state:-no reply}"; break; } ;;
        esac
        sleep 1
      done
    done
  confirm.sh: |
    #!/bin/sh
    # Usage: confirm.sh ID. Lets a former master take writes once no election can replace it: a majority of the
    # nodes hears it as a master, and none that it reaches says otherwise. An error is no confirmation.
    id=$1
    nodes() { timeout 2 redis-cli -h "$1" cluster nodes 2>/dev/null; }
    is_settled() {
      own=$(nodes 127.0.0.1)
      case "$own" in *myself*) ;; *) return 1 ;; esac
      echo "$own" | awk '$3 ~ /myself/ && NF == 8 { replaced = 1 } END { exit !replaced }' && return 0
      votes=1
      for peer in $(echo "$own" | awk '$3 == "master" || $3 == "slave" { sub(/:[0-9]*@.*/, "", $2); print $2 }'); do
        # The 0 says that no ping is unanswered.
        nodes "$peer" | grep -q "^$id $POD_IP:[^ ]* master - 0 .* connected [0-9]" || return 1
        votes=$((votes + 1))
      done
      [ $((2 * votes)) -gt "$(echo "$own" | grep -cv handshake)" ]
    }
    echo 'confirm.sh: refusing writes until the peers confirm the role; if they cannot, see "When a pod waits" in the manual'
    fence=$(sed -n 's/^min-replicas-to-write //p' /conf/redis.conf)
    until is_settled && [ "$(timeout 2 redis-cli config set min-replicas-to-write "${fence:-0}")" = OK ]; do sleep 0.5; done
    echo 'confirm.sh: the role is settled'
  login.sh: |
    #!/bin/sh
    # reused-address: a replica copies whichever server has its master's last address, even one of another shard.
    # So it logs in as a user of its own, which this script creates there only if that server has the master's id.
    # A server forgets such users when it stops, and so never takes them to another address.
    ask() { host=$1; shift; timeout 2 redis-cli -h "$host" "$@" 2>/dev/null; }
    allow() { [ "$(printf '>%s' "$REDISCLI_AUTH" | ask "$1" -x acl setuser "$2" on +ping +replconf +psync +sync)" = OK ]; }

    allowed=
    while sleep 1; do
      link=$(ask 127.0.0.1 info replication)
      case "$link" in
        *master_link_status:down*) ;;
        *master_link_status:up*) [ -z "$allowed" ] || continue ;;
        *) continue ;;
      esac
      address=$(echo "$link" | tr -d '\r' | sed -n 's/^master_host://p')
      master=$(ask 127.0.0.1 cluster nodes | awk '$3 ~ /myself/ { print $4 }')
      [ -n "$master" ] && [ "$(ask "$address" cluster myid)" = "$master" ] || continue
      # failover: both servers know both users, so that they can swap roles at once.
      allowed=yes
      for user in $(ask "$address" config get masteruser | sed 1d) "$POD_NAME"; do
        allow 127.0.0.1 "$user" && allow "$address" "$user" || allowed=
      done
    done
  form.sh: |
    #!/bin/sh
    # Forms the cluster from six lines of "ZONE ADDRESS:PORT". redis-cli refuses a node that has keys or peers.
    # zone-outage: each zone gets one master, and the replica of another. redis-cli alone knows no zones.
    set -eu
    nodes=$(sort -s -k 1,1)
    set -- $(echo "$nodes" | awk '{ print $2 }')
    [ $# = 6 ] || { echo "form.sh: expected six lines of ZONE ADDRESS:PORT, got $#" >&2; exit 1; }

    ask() { node=$1; shift; timeout 5 redis-cli -h "${node%:*}" -p "${node##*:}" "$@"; }
    # follow REPLICA MASTER
    follow() {
      # redis-cli adds no node until the others agree about the last one.
      tries=0
      until timeout 60 redis-cli --cluster add-node "$1" "$2"; do
        [ $((tries += 1)) -lt 15 ] || exit 1
        sleep 1
      done
      for _ in $(seq 30); do
        reply=$(ask "$1" cluster replicate "$(ask "$2" cluster myid)") || :
        [ "$reply" != OK ] || return 0
        sleep 1
      done
      echo "form.sh: $1 does not follow $2: $reply" >&2
      exit 1
    }

    timeout 120 redis-cli --cluster create "$1" "$3" "$5" --cluster-yes
    follow "$4" "$1"
    follow "$6" "$3"
    follow "$2" "$5"
    echo "$nodes" | awk '++pods[$1] == 3 { print "form.sh: warning: the cluster may not survive the loss of " $1 }' >&2
  introduce.sh: |
    #!/bin/sh
    # all-delete: every node knows only old addresses. So this script finds the peers by name, and asks each to
    # meet this pod. A peer that does not know this node's id is left alone, so two clusters are never joined.
    ask() { host=$1; shift; timeout 2 redis-cli -h "$host" "$@" 2>/dev/null; }

    # shard-delete: a replica that hears its master's new address from a third node keeps dialling the old one,
    # until it is told again whom to copy.
    in_step() {
      link=$(ask 127.0.0.1 info replication | tr -d '\r')
      case "$link" in *role:master* | *master_link_status:up*) return 0 ;; esac
      nodes=$(ask 127.0.0.1 cluster nodes)
      master=$(echo "$nodes" | sed -n 's/^[^ ]* [^ ]* [^ ]*myself[^ ]* \([0-9a-f]*\) .*/\1/p')
      # late-master: Redis elects no replica that has not synced since its start, because its copy may be old.
      if [ -z "${said:-}" ] && echo "$nodes" | grep -q "^$master [^ ]* master,fail"; then
        said='waiting for the master; if it is gone for good, see "When a pod waits" in the manual'
        echo "introduce.sh: $said"
      fi
      address=$(echo "$nodes" | sed -n "s/^$master \([^ ,]*\):[0-9]*@.*/\1/p")
      case "$address" in
        '' | "$(echo "$link" | sed -n 's/^master_host://p')") ;;
        *) ask 127.0.0.1 cluster replicate "$master" >/dev/null ;;
      esac
      return 1
    }

    # The names follow from this pod's own, as the kubelet wrote it, so a renamed copy finds its own peers.
    domain=$(sed -n "s/^[^#]*[[:space:]]$POD_NAME\.\([^[:space:]]*\).*/\1/p" /etc/hosts | head -n 1)
    peers=$(for i in $(seq 0 $((REPLICAS - 1))); do echo "${POD_NAME%-*}-$i.$domain"; done)

    told=' '
    left=$peers
    until in_step && [ "$left" = ' ' ]; do
      sleep 1
      id=$(ask 127.0.0.1 cluster myid) || continue
      left=' '
      for peer in $peers; do
        case "$told" in *" $peer "*) continue ;; esac
        line=$(ask "$peer" cluster nodes | grep "^$id ")
        case "$line" in
          "$id $POD_IP:"*) told="$told$peer "; continue ;;
          "$id "*) ask "$peer" cluster meet "$POD_IP" 6379 >/dev/null ;;
        esac
        left="$left$peer "
      done
    done
    echo "introduce.sh: every peer knows $POD_IP"
  handover.sh: |
    #!/bin/sh
    # The preStop hook: a master makes its replica the master before it stops. CLUSTER FAILOVER pauses
    # writes until the replica has all of them, so none is lost. Takes about 2 s, and at most about 40.
    # When it fails, the pod has a FailedPreStopHook event and stops with its writes paused.
    set -u

    cli() { timeout 2 redis-cli --raw "$@" 2>/dev/null | tr -d '\r'; }
    # replication HOST FIELD: that field of INFO replication.
    replication() { cli -h "$1" info replication | sed -n "s/^$2://p"; }
    # Kubernetes discards the output of a hook that succeeds, so write to the server's log.
    pid=$(cli info server | sed -n 's/^process_id://p')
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

    # Sets `successor` to a replica that is not behind, which keeps the pause short.
    find_successor() {
      info=$(cli info replication)
      case "$info" in *connected_slaves:0*) fail 'no replica is connected' ;; esac
      offset=$(echo "$info" | sed -n 's/^master_repl_offset://p')
      for successor in $(echo "$info" | sed -n 's/^slave[0-9]*:ip=\([^,]*\),.*state=online.*/\1/p'); do
        reached=$(replication "$successor" slave_repl_offset)
        [ "${reached:--1}" -ge "$offset" ] && return 0
      done
      return 1
    }
    demoted() { [ "$(replication 127.0.0.1 role)" = slave ]; }

    # After a full sync, Redis refuses to stop until it has rewritten its append-only file.
    rewritten() { ! cli info persistence | grep -qE '^aof_rewrite_(in_progress|scheduled):1'; }
    within 10 rewritten

    # Only a master's line in CLUSTER NODES has a ninth field: its slots.
    nodes=$(cli cluster nodes)
    case "$nodes" in *myself*) ;; *) fail "the role is unknown: ${nodes:-no reply}" ;; esac
    [ -n "$(echo "$nodes" | awk '$3 ~ /myself/ { print $9 }')" ] || exit 0

    within 10 find_successor || fail 'no replica has caught up in 10 s'
    # all-delete: the replica may win and stop before this server hears of it. Redis's own pause would then end,
    # and later writes would be lost.
    reply=$(cli client pause 60000 write)
    [ "$reply" = OK ] || fail "cannot pause writes: ${reply:-no reply}"
    reply=$(cli -h "$successor" cluster failover)
    [ "$reply" = OK ] || fail "$successor does not take over: ${reply:-no reply}"
    # Redis abandons a manual failover after 5 s.
    within 6 demoted || fail "$successor was not elected: is a majority of the masters up?"
    cli client unpause > /dev/null
    log "$successor is the master"

    # Clients that still come here get MOVED, which is faster for them than a refused connection.
    sleep 2
  ready.sh: |
    #!/bin/sh
    # The readiness probe: the cluster works, and this server is a master or a replica that has the data.
    state=$(printf 'info persistence\ninfo replication\ncluster info\ncluster nodes\n' | redis-cli --raw)
    has() { case "$state" in *"$1"*) ;; *) return 1 ;; esac; }

    echo "$state" | grep -m 1 '^[A-Z][A-Z]* ' && exit 1 # an error reply
    has loading:1 && exit 1
    [ "$(redis-cli --raw config get min-replicas-to-write | tail -n 1)" != 99 ] || { echo 'the role is not confirmed'; exit 1; }
    # delete-with-claim: a node outside the cluster is ready only until there is one. It would mislead clients.
    if has cluster_slots_assigned:0; then
      # The clients' Service has the StatefulSet's name.
      ! timeout 1 redis-cli -h "${POD_NAME%-*}" cluster info 2>/dev/null | grep -q '^cluster_slots_assigned:[1-9]'
      exit
    fi
    has cluster_state:ok || exit 1
    # rolling-restart: Kubernetes 1.37 deletes every unready pod of a rollout at once. So a replica that has synced
    # stays ready for 999 s without its master. The number is -1 until the first sync.
    has ' myself,master' || has master_link_status:up ||
      echo "$state" | grep -qE '^master_link_down_since_seconds:[0-9]{1,3}[^0-9]'
---
apiVersion: v1
kind: Service
metadata:
  name: redis-cluster-peers
  labels:
    app: redis-cluster
spec:
  # all-delete: pods find each other by names such as redis-cluster-0.redis-cluster-peers, before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: redis-cluster
  ports:
    - name: client
      port: 6379
      targetPort: client
---
apiVersion: v1
kind: Service
metadata:
  name: redis-cluster
  labels:
    app: redis-cluster
spec:
  # One stable address for clients to start from; from there they are sent to the slot's owner.
  type: ClusterIP
  selector:
    app: redis-cluster
  ports:
    - name: client
      port: 6379
      targetPort: client
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: redis-cluster
  labels:
    app: redis-cluster
spec:
  podSelector:
    matchLabels:
      app: redis-cluster
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 6379
    # The cluster bus asks for no password, so only the servers may reach it.
    - from:
        - podSelector:
            matchLabels:
              app: redis-cluster
      ports:
        - port: 16379
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-cluster
  labels:
    app: redis-cluster
spec:
  # node-drain: one pod at a time, so that a master always has a replica to hand over to.
  maxUnavailable: 1
  # A pod that is not ready anyway does not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: redis-cluster
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis-cluster
  labels:
    app: redis-cluster
spec:
  serviceName: redis-cluster-peers
  replicas: 6
  # all-delete: if they started in order, a pod that waits for its peers would keep them from starting.
  podManagementPolicy: Parallel
  # A rollout stops at a pod that is ready only for a moment.
  minReadySeconds: 5
  selector:
    matchLabels:
      app: redis-cluster
  template:
    metadata:
      labels:
        app: redis-cluster
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On Alpine, each call of timeout leaves an orphan. The pod's pause process reaps them, and Redis would not.
      shareProcessNamespace: true
      # master-delete: time for the preStop hook, and then for Redis to sync its file.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile:
          type: RuntimeDefault
      # zone-outage: two pods in each zone. The scheduler only prefers this, so that the
      # pods also start on a small cluster. If your nodes have three zones, insist with DoNotSchedule.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: redis-cluster
      # node-stop: a node for each pod, also where the nodes have no zones.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: redis-cluster
      containers:
        - name: redis
          # rolling-restart: a replica cannot load the copy of a newer minor version, so no pod may pull one alone.
          image: redis:8.8
          command: [/conf/start.sh]
          args: [redis-server, /conf/redis.conf]
          # master-delete, node-drain, rolling-restart: a master hands over before it stops.
          lifecycle:
            preStop:
              exec:
                command: [/conf/handover.sh]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: &secret redis-cluster-auth
                  key: password
            - name: OTHER_PASSWORD # accepted too, while the password changes
              valueFrom:
                secretKeyRef:
                  name: *secret
                  key: other-password
                  optional: true
            - name: REPLICAS # as above
              value: '6'
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: client
              containerPort: 6379
            - name: gossip
              containerPort: 16379
          securityContext:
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
              command: [sh, -c, '[ "$(redis-cli ping)" = PONG ]']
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
      volumes:
        - name: own
          emptyDir:
            medium: Memory
        - name: conf
          configMap:
            name: redis-cluster
            defaultMode: 0555
  # all-delete: the data and each pod's view of the others outlive the pods.
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app: redis-cluster
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # disk-full: room for the append-only file and its rewrite at maxmemory.
            storage: 2Gi
