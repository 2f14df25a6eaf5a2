# Redis Cluster of six that speaks TLS only: clients, replication and the cluster's bus, each with a certificate.
# Passes Pod Security "restricted"; runs unchanged on the public images of Redis 6, 7, 8 and Valkey 8 and newer.
#
# The Secret has the CA, and a certificate that is for servers and clients (extendedKeyUsage, or none):
#
#   kubectl create secret generic redis-cluster-tls --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
#   kubectl apply -f cluster-tls.yaml
#   kubectl exec redis-cluster-0 -- sh -c 'redis-cli --tls --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key \
#     $(redis-cli --help 2>&1 | grep -oe --no-verify-hostname) "$@"' sh \
#     --cluster create --cluster-yes --cluster-replicas 1 \
#     $(kubectl get pods -l app=redis-cluster -o jsonpath='{range .items[*]}{.status.podIP}:6379 {end}')
#
# (redis-k8s-chaos does that by itself, with certificates that it makes for each run.)
#
# A pod that comes back has a new address. Its peers learn that by themselves; the pod itself does not:
# Redis keeps the own address it once wrote to nodes.conf and hands it to clients. update-node.sh is
# the cure: it rewrites that one address before the server starts.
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
    # No port in plain. Whoever comes shows a certificate that our CA has signed: that is the login.
    port 0
    tls-port 6379
    tls-cert-file /tls/tls.crt
    tls-key-file /tls/tls.key
    tls-ca-cert-file /tls/ca.crt
    tls-auth-clients yes
    # What the servers say among themselves: left out, it goes in plain.
    tls-cluster yes
    tls-replication yes
    dir /data

    # Other pods connect by address and there is no password: protected mode would refuse them.
    # No `bind` line: every version then listens on all addresses of the pod.
    protected-mode no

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
  update-node.sh: |
    #!/bin/sh
    # Usage: update-node.sh PROGRAM [ARGUMENT…]
    # Puts this pod's present address into its own line of nodes.conf, then becomes PROGRAM.
    # Only the line flagged `myself`: writing our address into a peer's line splits the cluster.
    # A first start has no file, or an empty one, and nothing to rewrite.
    file="${NODES_CONF:-/data/nodes.conf}"

    case "$POD_IP" in
      '' | *[!0-9A-Fa-f.:]*)
        echo "update-node.sh: POD_IP is '$POD_IP', not an address: set it from status.podIP" >&2
        exit 1
        ;;
    esac

    # ID ADDRESS:PORT@BUS[,host…] FLAGS … : the address may be empty (`:0@0`), IPv4 or IPv6, and ends at
    # the last colon before the port. `noaddr` says that it was unknown; now it is not.
    if [ -s "$file" ]; then
      if sed -E "/^[^ ]+ [^ ]+ ([^ ]+,)?myself[, ]/{
          s/^([^ ]+) [^ ,]*:([0-9]+)/\1 $POD_IP:\2/
          s/^([^ ]+ [^ ]+ [^ ]*),noaddr/\1/
        }" "$file" > "$file.new" && mv "$file.new" "$file"; then
        echo "update-node.sh: own address in $file is $POD_IP"
      else
        echo "update-node.sh: cannot rewrite $file" >&2
        exit 1
      fi
    fi

    exec "$@"
  ping.sh: |
    #!/bin/sh
    # Usage: ping.sh [ANSWER]
    # Asks this pod's server by TLS. With ANSWER: whether it is that.
    # Since 8.12, redis-cli also wants the dialled address in the certificate. It gets the option
    # that limits the check to the chain if its help lists it, because other releases refuse it.
    answer=$(redis-cli --tls --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key $(redis-cli --help 2>&1 | grep -oe --no-verify-hostname) ping) || exit 1
    [ $# -eq 0 ] || [ "$answer" = "$1" ]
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
    - name: gossip
      port: 16379
      targetPort: gossip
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
  serviceName: redis-cluster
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
          command: [/conf/update-node.sh]
          args: [redis-server, /conf/redis.conf]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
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
          # at a first start no pod would be ready, and the cluster is formed from ready pods.
          startupProbe:
            exec:
              command: [/conf/ping.sh, PONG]
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 600
          readinessProbe:
            exec:
              command: [/conf/ping.sh, PONG]
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Any answer will do, also an error: killing a server because it is busy makes two problems of
          # one. Only one that is silent for a minute is started anew.
          livenessProbe:
            exec:
              command: [/conf/ping.sh]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - name: data
              mountPath: /data
            - name: conf
              mountPath: /conf
              readOnly: true
            - name: tls
              mountPath: /tls
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: redis-cluster-tls
            defaultMode: 0440
        - name: conf
          configMap:
            name: redis-cluster
            defaultMode: 0555
  volumeClaimTemplates:
    # No storageClassName: the cluster's default.
    - metadata:
        name: data
        labels:
          app: redis-cluster
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
