# KNOWN BAD: do not use. A set-up that looks right, to try a chaos test on.
# What is wrong: The liveness probe dials the server by the name of its Service.
# How it comes about: A client’s redis-cli -h line, copied into the probe.
# What hides it: The probe passes for as long as DNS answers.
# Shown by: run --fault dns; the check topology-converged must fail.
# Control: ../standalone.yaml.
# Made by `npm run known-bad` (scripts/known-bad) of manifests/standalone.yaml; do not edit.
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
              command: [redis-cli, -h, redis, ping]
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
            initialDelaySeconds: 5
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
