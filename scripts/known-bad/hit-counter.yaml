# The user's own app: a page that counts its visitors in Redis, with a client of a few lines as people
# write them. It starts from the Service, follows MOVED, remembers the owner and forgets it after an
# error. It sends no command twice: an INCR without an answer may have been counted.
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

    async function hit() {
      const reply = await send('INCR hits');
      return Number(reply.slice(1));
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
