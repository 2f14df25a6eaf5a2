# Two more Sentinels, in pods of their own. Each derives its id from its pod's name.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: arbiter
spec:
  replicas: 2
  selector:
    matchLabels:
      app: arbiter
  template:
    metadata:
      labels:
        app: arbiter
    spec:
      containers:
        - name: sentinel
          image: redis:8.0
          command:
            - sh
            - -c
            - |
              until
                master=$(timeout 2 redis-cli -h redis-sentinel -p 26379 sentinel get-master-addr-by-name mymaster | head -n 1)
                [ -n "$master" ] && getent hosts "$master"
              do sleep 1; done
              cat > /data/sentinel.conf <<EOF
              requirepass $REDISCLI_AUTH
              sentinel myid $(printf %s "$HOSTNAME" | sha1sum | cut -c 1-40)
              sentinel resolve-hostnames yes
              sentinel announce-hostnames yes
              sentinel monitor mymaster $master 6379 2
              sentinel auth-pass mymaster $REDISCLI_AUTH
              sentinel down-after-milliseconds mymaster 2000
              sentinel failover-timeout mymaster 10000
              EOF
              exec redis-server /data/sentinel.conf --sentinel
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: redis-sentinel-auth
                  key: password
          ports:
            - containerPort: 26379
          readinessProbe:
            tcpSocket:
              port: 26379
            periodSeconds: 2
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          emptyDir: {}
