# KNOWN BAD: do not use. A set-up that looks right, to try a chaos test on.
# What is wrong: The app retries writes that may still be applied, so hits are counted more than
# once.
# How it comes about: A client library’s offline queue (ioredis’s default) under a handler with a
# retry of its own.
# What hides it: Redis is healthy, and no client sees a lasting error.
# Shown by: run --fault master-delete; the check no-duplicates must fail.
# Control: healthy-hit-counter.yaml.
# Made by `npm run known-bad` (scripts/known-bad) of manifests/cluster.yaml; do not edit.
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

    # Other pods connect by address and there is no password: protected mode would refuse them.
    # No `bind` line: every version then listens on all addresses of the pod.
    protected-mode no

    cluster-enabled yes
    # On the claim: the node's id is in it, and a node that loses its id is a stranger to the cluster.
    cluster-config-file nodes.conf
    # A master out of reach for this long is failed over (promotion follows 1 to 5 s later). A pod
    # that is back sooner stays master. In milliseconds.
    cluster-node-timeout 2000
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

    # Newer Redis 8 does not start with a cluster bus that has no TLS, unless it is told to. Restrict that
    # port with a NetworkPolicy, or use cluster-tls.yaml. Other servers reject the option, so ask:
    # only one that knows it objects to the value. The invalid port keeps it from starting.
    if "$1" --cluster-bus-port-protected-mode ask --port none 2>&1 | grep -q "must be 'yes' or 'no'"; then
      set -- "$@" --cluster-bus-port-protected-mode no
    fi

    exec "$@"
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
              command: [sh, -c, '[ "$(redis-cli ping)" = PONG ]']
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 600
          readinessProbe:
            exec:
              command: [sh, -c, '[ "$(redis-cli ping)" = PONG ]']
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Any answer will do, also an error: killing a server because it is busy makes two problems of
          # one. Only one that is silent for a minute is started anew.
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
      volumes:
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
---
# The user's own app: a page that counts its visitors in Redis, with a client of a few lines as people
# write them. It starts from the Service, follows MOVED, remembers the owner and forgets it after an
# error.
apiVersion: v1
kind: ConfigMap
metadata:
  name: hit-counter-source
data:
  app.cjs: |
    const http = require('node:http');
    const net = require('node:net');

    const service = `${process.env.REDIS_HOST}:6379`;
    const links = new Map();
    let owner = service;

    function link(address) {
      const known = links.get(address);
      if (known) return known;
      const [host, port] = address.split(':');
      const socket = net.connect({ host, port: Number(port), noDelay: true });
      const made = { socket, waiting: [], text: '' };
      links.set(address, made);
      made.end = (error) => {
        if (links.get(address) === made) links.delete(address);
        socket.destroy();
        for (const { reject } of made.waiting.splice(0)) reject(error ?? new Error('closed'));
      };
      socket.on('error', made.end).on('close', () => made.end());
      socket.setEncoding('latin1').on('data', (chunk) => {
        made.text += chunk;
        for (let reply = take(made); reply !== null; reply = take(made)) {
          made.waiting.shift()?.resolve(reply);
        }
      });
      return made;
    }

    // One whole reply off the front of what has come: `:42`, `+OK`, `-MOVED …`, or `$5` and five bytes.
    function take(from) {
      const end = from.text.indexOf('\r\n');
      if (end < 0) return null;
      const line = from.text.slice(0, end);
      const size = line.startsWith('$') ? Number(line.slice(1)) : -1;
      const length = size < 0 ? end + 2 : end + 2 + size + 2;
      if (from.text.length < length) return null;
      const reply = size < 0 ? line : from.text.slice(end + 2, end + 2 + size);
      from.text = from.text.slice(length);
      return reply;
    }

    function ask(address, command) {
      return new Promise((resolve, reject) => {
        const to = link(address);
        const timer = setTimeout(() => to.end(new Error(`${address} is silent`)), 800);
        const done = (settle) => (value) => {
          clearTimeout(timer);
          settle(value);
        };
        to.waiting.push({ resolve: done(resolve), reject: done(reject) });
        to.socket.write(`${command}\r\n`);
      });
    }

    // Asks the owner of the key, wherever it is now. One attempt: a redirect means that nothing was done.
    async function send(command) {
      for (let hops = 0; hops < 5; hops++) {
        const at = owner;
        const reply = await ask(at, command).catch((error) => {
          if (owner === at) owner = service;
          throw error;
        });
        if (!reply.startsWith('-')) return reply;
        const moved = /^-MOVED \d+ (\S+)/.exec(reply);
        if (!moved) {
          if (owner === at) owner = service;
          throw new Error(reply);
        }
        owner = moved[1];
      }
      throw new Error('sent from one node to the next');
    }

    const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

    // What many client libraries do by default: a command that cannot be sent now waits for Redis.
    async function count() {
      for (;;) {
        try {
          const reply = await send('INCR hits');
          return Number(reply.slice(1));
        } catch {
          await sleep(500);
        }
      }
    }

    // And the page has no patience: it tries again. What it gave up is still waiting, to be counted later.
    async function hit() {
      const late = (ms) => sleep(ms).then(() => Promise.reject(new Error("late")));
      return Promise.race([count(), late(400)]).catch(() => Promise.race([count(), late(400)]));
    }

    http
      .createServer((_request, response) => {
        hit().then(
          (count) => response.end(`I have been hit ${count} times since deployment.\n`),
          (error) => response.writeHead(500).end(`${error.message}\n`),
        );
      })
      .listen(5000);
---
apiVersion: v1
kind: Service
metadata:
  name: hit-counter-lb
spec:
  type: LoadBalancer
  selector:
    app: myapp
  ports:
    - port: 80
      targetPort: 5000
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hit-counter
spec:
  replicas: 1
  selector:
    matchLabels:
      app: myapp
  template:
    metadata:
      labels:
        app: myapp
    spec:
      containers:
        - name: myapp
          image: node:26
          command: [node, /src/app.cjs]
          env:
            - name: REDIS_HOST
              value: redis-cluster
          ports:
            - containerPort: 5000
          readinessProbe:
            tcpSocket:
              port: 5000
            periodSeconds: 1
          volumeMounts:
            - name: source
              mountPath: /src
      volumes:
        - name: source
          configMap:
            name: hit-counter-source
