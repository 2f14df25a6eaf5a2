# One Redis with its data on a claim. Nobody takes over when it is gone: it is away until its pod is back, and must
# come back with everything that it acknowledged. Passes Pod Security "restricted"; runs unchanged on the public
# images of Redis 6, 7, 8 and Valkey 8 and newer.
#
#   kubectl apply -f standalone.yaml
#
# In your copy, replace the tag redis:8.0, which gets no more updates, with a maintained one such as redis:8.8.
apiVersion: v1
kind: ConfigMap
metadata:
  name: redis
  labels:
    app: redis
data:
  redis.conf: |
    port 6379
    # Other pods connect and there is no password: protected mode would refuse them.
    protected-mode no
    # On the claim.
    dir /data
    # Every write is in the file before its answer: there is no other copy. With `everysec` the machine's own
    # death (not the pod's) costs up to a second.
    appendonly yes
    appendfsync always
    save ""
---
apiVersion: v1
kind: Service
metadata:
  name: redis
  labels:
    app: redis
spec:
  type: ClusterIP
  selector:
    app: redis
  ports:
    - name: redis
      port: 6379
      targetPort: redis
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
  labels:
    app: redis
spec:
  serviceName: redis
  replicas: 1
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
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis
          image: redis:8.0
          args: [redis-server, /conf/redis.conf]
          ports:
            - name: redis
              containerPort: 6379
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          # Loading a large file takes its time, and is no reason to start anew.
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
            name: redis
  volumeClaimTemplates:
    # No storageClassName: the cluster's default.
    - metadata:
        name: data
        labels:
          app: redis
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
