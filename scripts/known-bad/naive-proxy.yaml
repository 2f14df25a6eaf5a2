# A proxy as most examples have it (for HAProxy: `tcp-check expect string role:master`): it asks each server twice a
# second whether it is a master, and leads connections to those that say so, in turn.
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis-proxy
data:
  proxy.cjs: |
    const net = require('node:net');

    const servers = process.env.REDIS_SERVERS.split(',');
    const masters = new Set();
    const port = 6379;

    // ROLE's first word is master, slave or sentinel.
    function look(host) {
      const socket = net.connect({ host, port });
      let text = '';
      const says = (isMaster) => {
        if (isMaster) masters.add(host);
        else masters.delete(host);
        socket.destroy();
      };
      socket.setTimeout(400, () => says(false)).on('error', () => says(false));
      socket.on('data', (chunk) => {
        text += chunk;
        if (/^(master|slave)\r$/m.test(text)) says(/^master\r$/m.test(text));
      });
      socket.write(`AUTH ${process.env.REDIS_PASSWORD}\r\nROLE\r\n`);
    }
    setInterval(() => servers.forEach(look), 500);

    let turn = 0;
    const proxy = net.createServer((client) => {
      const all = [...masters];
      if (all.length === 0) return client.destroy();
      const server = net.connect({ host: all[turn++ % all.length], port });
      client.on('error', () => {}).on('close', () => server.destroy());
      server.on('error', () => {}).on('close', () => client.destroy());
      client.pipe(server).pipe(client);
    });
    proxy.listen(port);
    process.on('SIGTERM', () => process.exit(0));
---
apiVersion: v1
kind: Service
metadata:
  name: redis-proxy
spec:
  selector:
    app: redis-proxy
  ports:
    - name: redis
      port: 6379
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-proxy
spec:
  replicas: 2
  selector:
    matchLabels:
      app: redis-proxy
  template:
    metadata:
      labels:
        app: redis-proxy
    spec:
      containers:
        - name: proxy
          image: node:26
          command: [node, /app/proxy.cjs]
          env:
            - name: REDIS_SERVERS
              value: redis-0.redis-nodes,redis-1.redis-nodes,redis-2.redis-nodes
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: redis-sentinel-auth
                  key: password
          ports:
            - name: redis
              containerPort: 6379
          readinessProbe:
            tcpSocket:
              port: redis
            periodSeconds: 1
          volumeMounts:
            - name: app
              mountPath: /app
      volumes:
        - name: app
          configMap:
            name: redis-proxy
