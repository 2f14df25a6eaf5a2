# Redis Cluster of six behind a password, which forms itself: three masters, a replica each. Passes Pod
# Security "restricted"; runs unchanged on the public images of Redis 6, 7, 8 and Valkey 8 and newer.
#
#   openssl rand -hex 24 | tr -d '\n' | kubectl create secret generic redis-cluster-auth --from-file=password=/dev/stdin
#   kubectl apply -f cluster-auth.yaml
#
# (A run with --topology makes the Secret. To test your copy, add --only-redis, which gives the password a stand-in.)
#
# The password comes from the Secret by the environment and goes into a file in memory: it stands in no
# command line, no ConfigMap and no log. redis-cli, also that of the probes, takes it from REDISCLI_AUTH.
#
# A pod that comes back has a new address and announces it (cluster-announce-ip), so its peers and its
# clients get the present one, whatever an old nodes.conf says.
#
# In your copy, replace the tag redis:8.0, which gets no more updates, with a maintained one such as redis:8.8.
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

    # What only the pod knows: its password and its address. start.sh writes it.
    include /run/redis/own.conf
    # No `bind` line: every version then listens on all addresses of the pod.

    cluster-enabled yes
    # On the claim: the node's id is in it, and a node that loses its id is a stranger to the cluster.
    cluster-config-file nodes.conf
    # A master out of reach for this long is failed over (promotion follows 1 to 5 s later). A pod
    # that is back sooner stays master. In milliseconds.
    cluster-node-timeout 5000
    # While one shard has no master the slots of the others go on answering.
    cluster-require-full-coverage no

    # A master that comes back without its data makes its replica throw away its own copy.
    # The append-only file is the data's second copy; snapshots beside it would only cost forks.
    appendonly yes
    save ""

    # A replica that returns starts its copy at once, straight from memory, instead of waiting (5 s by
    # default) for others to share it: the shard is without a spare for a shorter time.
    repl-diskless-sync yes
    repl-diskless-sync-delay 0
  start.sh: |
    #!/bin/sh
    # Usage: start.sh PROGRAM [ARGUMENT…]
    # Writes what redis.conf includes, then becomes PROGRAM.
    set -eu
    umask 077

    # An empty requirepass is no password at all.
    [ -n "$REDISCLI_AUTH" ] || { echo "start.sh: the password of the Secret is empty" >&2; exit 1; }
    password=$(printf %s "$REDISCLI_AUTH" | sed 's/[\"]/\\&/g')

    # From Redis 7 on, a user has no pub/sub channels by default. Redis 6.0 has no rules for them.
    channels='&*'
    if "$1" --version 2>&1 | grep -q ' v=6\.0\.'; then channels=; fi

    # By printf, which is the shell's own: an argument of another program could be seen in the process list.
    # In a subshell: form.sh opens this shell's output meanwhile, and must not get the file.
    (
      printf 'requirepass "%s"\n' "$password"
      # What a replica says to its master: with another one it never copies anything.
      printf 'masterauth "%s"\n' "$password"
      if [ "$REDIS_USER" != default ]; then
        printf 'user %s on ">%s" ~* %s +@all\n' "$REDIS_USER" "$password" "$channels"
        printf 'masteruser %s\n' "$REDIS_USER"
        # Nobody can log in as it. It keeps its rights: the append-only file is replayed with them.
        printf 'user default off ~* +@all\n'
      fi
      printf 'cluster-announce-ip %s\n' "$POD_IP"
    ) > /run/redis/own.conf

    # Newer Redis 8 does not start with a cluster bus that has no TLS, unless it is told to. Restrict that
    # port with a NetworkPolicy, or use cluster-tls.yaml. Other servers reject the option, so ask:
    # only one that knows it objects to the value. The invalid port keeps it from starting.
    if "$1" --cluster-bus-port-protected-mode ask --port none 2>&1 | grep -q "must be 'yes' or 'no'"; then
      set -- "$@" --cluster-bus-port-protected-mode no
    fi

    exec "$@"
  form.sh: |
    #!/bin/sh
    # The postStart hook: the last pod waits for the others and makes the cluster. It looks first at what
    # there is, so it does no harm when it runs again, after any restart.
    set -u
    # Nobody sees what a hook writes; what the server writes is the pod's log.
    if [ -w /proc/1/fd/1 ]; then exec >> /proc/1/fd/1 2>&1; fi

    tries=300
    # DNS has this pod only once the hook is over.
    host() { if [ "$SET-$1" = "$POD_NAME" ]; then echo localhost; else echo "$SET-$1.$SET-nodes"; fi; }
    cli() { redis-cli --user "$REDIS_USER" "$@"; }
    say() { echo "form.sh: $*"; }
    ordinals() { seq 0 $((REPLICAS - 1)); }

    # How many nodes the server at host $1 knows; itself alone is 1. Nothing: it does not answer us.
    known() { cli -h "$1" cluster info | sed -n 's/^cluster_known_nodes:\([0-9]*\).*/\1/p'; }

    # The address that the server at host $1 announces. A cluster is made by addresses, not by names.
    announced() { cli -h "$1" config get cluster-announce-ip | grep -E '^[0-9a-f]*[.:][0-9a-f.:]+$'; }

    wait_for() {
      n=0
      until [ -n "$(known "$1")" ]; do
        n=$((n + 1))
        if [ $n -ge $tries ]; then say "$1 does not answer: $(cli -h "$1" ping 2>&1)"; exit 1; fi
        sleep 1
      done
    }

    [ "$POD_NAME" = "$SET-$((REPLICAS - 1))" ] || exit 0
    wait_for localhost
    if [ "$(known localhost)" -gt 1 ]; then say 'already in the cluster'; exit 0; fi

    members=
    for ordinal in $(ordinals); do
      peer=$(host "$ordinal")
      wait_for "$peer"
      if [ "$(known "$peer")" -gt 1 ]; then
        say "$peer is in a cluster without this pod, which has lost its node id: add it by hand"
        exit 0
      fi
      members="$members $(announced "$peer"):6379"
    done
    say "making a cluster of$members"
    # The password is in REDISCLI_AUTH. The words of $members are its arguments.
    cli --cluster create $members --cluster-replicas 1 --cluster-yes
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
apiVersion: v1
kind: Service
metadata:
  name: redis-cluster-nodes
  labels:
    app: redis-cluster
spec:
  # Names for the pods: redis-cluster-0.redis-cluster-nodes. Also of those that are not ready yet.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: redis-cluster
  ports:
    - name: client
      port: 6379
    - name: gossip
      port: 16379
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-cluster
  labels:
    app: redis-cluster
spec:
  # A drain takes one pod at a time: two of a shard together are that shard's data.
  maxUnavailable: 1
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
  serviceName: redis-cluster-nodes
  replicas: 6
  # In order, a pod that waits for its peers would keep them from starting.
  podManagementPolicy: Parallel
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
      # Longer than Redis waits on SIGTERM for lagging replicas (shutdown-timeout, 10 s from 7.0 on).
      terminationGracePeriodSeconds: 30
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
                    app: redis-cluster
      containers:
        - name: redis
          image: redis:8.0
          command: [/conf/start.sh]
          args: [redis-server, /conf/redis.conf]
          env:
            - name: SET
              value: redis-cluster
            - name: REPLICAS # as above
              value: '6'
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: REDIS_USER # any other name: an ACL user, and the default one is off
              value: default
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: redis-cluster-auth
                  key: password
          lifecycle:
            postStart:
              exec:
                command: [/conf/form.sh]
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
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          # Ready is "answers commands": exactly PONG, so not while LOADING. Never the cluster's state:
          # it is bad while there is no cluster yet, and while the pods of one all come back.
          startupProbe:
            exec:
              command: [sh, -c, '[ "$(redis-cli --user "$REDIS_USER" ping)" = PONG ]']
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 600
          readinessProbe:
            exec:
              command: [sh, -c, '[ "$(redis-cli --user "$REDIS_USER" ping)" = PONG ]']
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Any answer will do, also an error: killing a server because it is busy makes two problems of
          # one. Only one that is silent for a minute is started anew.
          livenessProbe:
            exec:
              command: [sh, -c, 'redis-cli --user "$REDIS_USER" ping']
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
  volumeClaimTemplates:
    # No storageClassName: the cluster's default. Name one in `spec` where that is not what Redis should
    # write to (`storageClassName: fast`; in a run: --storage-class fast).
    - metadata:
        name: data
        labels:
          app: redis-cluster
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
