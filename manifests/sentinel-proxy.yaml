# A proxy in front of sentinel.yaml: one address, redis-proxy:6379, for clients that know nothing of Sentinels.
#
#   kubectl apply -f sentinel.yaml -f sentinel-proxy.yaml
#
# It leads a connection to the server that more than half of the Sentinels name and that says itself that it is the
# master, and closes the connections to one that no longer is. A proxy that asks only the servers (ROLE, as most
# examples for HAProxy do) sends half of its clients to a master that was demoted and does not know it yet.
# The password is for its own questions: clients still have to give theirs.
apiVersion: v1
kind: Service
metadata:
  name: redis-proxy
  labels:
    app: redis-proxy
spec:
  type: LoadBalancer
  selector:
    app: redis-proxy
  ports:
    - name: redis
      port: 6379
      targetPort: redis
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: redis-proxy
  labels:
    app: redis-proxy
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: redis-proxy
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-proxy
  labels:
    app: redis-proxy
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
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 10
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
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
                    app: redis-proxy
      containers:
        - name: proxy
          image: node:26-slim
          command: [node, /app/pod.cjs, proxy]
          env:
            # All there are: two of three must agree, also when one is gone.
            - name: REDIS_SENTINELS
              value: redis-0.redis-nodes:26379,redis-1.redis-nodes:26379,redis-2.redis-nodes:26379
            - name: REDIS_MASTER_NAME
              value: mymaster
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: redis-sentinel-auth
                  key: password
          ports:
            - name: redis
              containerPort: 6379
            - name: health
              containerPort: 8080
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 20m
              memory: 48Mi
          # The Sentinels agree on somebody, dead or alive: between two masters for a second they may not, and a
          # proxy that left the Service for that would be back too late.
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 5
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          volumeMounts:
            - name: app
              mountPath: /app
              readOnly: true
      volumes:
        - name: app
          configMap:
            name: hit-counter-app
