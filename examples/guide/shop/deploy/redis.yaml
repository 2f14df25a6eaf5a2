apiVersion: v1
kind: ConfigMap
metadata:
  name: redis
data:
  redis.conf: |
    dir /data
    appendonly yes
    cluster-enabled yes
    cluster-node-timeout 3000
    cluster-require-full-coverage no
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  clusterIP: None
  selector:
    app: redis
  ports:
    - name: redis
      port: 6379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
spec:
  serviceName: redis
  replicas: 6
  podManagementPolicy: Parallel
  minReadySeconds: 3
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      containers:
        - name: redis
          image: redis:8.0
          args:
            - redis-server
            - /conf/redis.conf
            - --requirepass
            - $(REDISCLI_AUTH)
            - --masterauth
            - $(REDISCLI_AUTH)
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: redis
                  key: password
          ports:
            - containerPort: 6379
          readinessProbe:
            exec:
              command: [sh, -c, 'redis-cli role | grep -qE "^(master|connected)$"']
            periodSeconds: 2
            timeoutSeconds: 2
          volumeMounts:
            - name: data
              mountPath: /data
            - name: conf
              mountPath: /conf
      securityContext:
        runAsUser: 999
        fsGroup: 999
      volumes:
        - name: conf
          configMap:
            name: redis
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
