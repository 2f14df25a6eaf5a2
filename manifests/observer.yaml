# The observer: looks at every Redis pod from inside the cluster, each 100 ms, and streams what changed.
# It is told its targets over HTTP, so it needs no access to the API. redis-k8s-chaos adds this (with
# the ConfigMap hit-counter-app, whose pod.cjs it runs, and a Secret with the token that every request
# needs) and removes it. On your own cluster it is a single pod without the Service and the node
# affinity, reached by port-forward.
apiVersion: v1
kind: Service
metadata:
  name: rkc-observer
  labels:
    app: rkc-observer
spec:
  type: LoadBalancer
  selector:
    app: rkc-observer
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rkc-observer
  labels:
    app: rkc-observer
spec:
  replicas: 1
  # Two observers at once would each know half of the targets.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: rkc-observer
  template:
    metadata:
      labels:
        app: rkc-observer
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 2
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      # Away from the pods it watches: a fault of their node should not blind it.
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions:
                  - key: node-role.kubernetes.io/control-plane
                    operator: Exists
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchExpressions:
                    - key: app
                      operator: In
                      values: [redis-cluster, redis]
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
      containers:
        - name: observer
          image: node:26-slim
          command: [node, /app/pod.cjs, observer]
          env:
            - name: PORT
              value: '8080'
          ports:
            - name: http
              containerPort: 8080
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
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
