# The app: a page that says "I have been hit N times since deployment." and counts in Redis.
#
# Its program is pod.cjs, one file without dependencies, mounted from the ConfigMap hit-counter-app.
# redis-k8s-chaos adds that ConfigMap when it applies this; by hand:
#
#   kubectl create configmap hit-counter-app --from-file=pod.cjs=dist/pod.cjs
#   kubectl apply -f hit-counter.yaml
#
# Applied by hand it has no token, and serves only GET / (the key hits) and GET /healthz.
apiVersion: v1
kind: Service
metadata:
  name: hit-counter-lb
  labels:
    app: myapp
spec:
  type: LoadBalancer
  selector:
    app: myapp
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hit-counter
  labels:
    app: myapp
spec:
  replicas: 2
  selector:
    matchLabels:
      app: myapp
  template:
    metadata:
      labels:
        app: myapp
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
                    app: myapp
      containers:
        - name: hit-counter
          image: node:26-slim
          command: [node, /app/pod.cjs, hit-counter]
          env:
            - name: PORT
              value: '5000'
            - name: REDIS_HOST
              value: redis-cluster
            - name: REDIS_PORT
              value: '6379'
            - name: REDIS_MODE
              value: cluster
          ports:
            - name: http
              containerPort: 5000
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          # Says that the process serves, not that Redis does: an app that left the Service whenever
          # Redis is down would turn a counted error into a refused connection.
          readinessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          volumeMounts:
            - name: app
              mountPath: /app
              readOnly: true
      volumes:
        - name: app
          configMap:
            name: hit-counter-app
