# Reads every Redis of one namespace each minute, and serves Prometheus metrics. It changes nothing.
# First add the ACL user rkc-live to the servers and Sentinels:
# https://github.com/org/redis-k8s-chaos/blob/v1/docs/reference/live.md#the-least-acl-user
#
#   kubectl -n shop create secret generic redis-k8s-chaos-live --from-file=password
#   kubectl -n shop apply -f monitor.yaml
#
# The file `password` holds that user's password, without a final newline.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: redis-k8s-chaos-live
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: redis-k8s-chaos-live
rules:
  - apiGroups: [""]
    resources: [pods, services, configmaps, persistentvolumeclaims]
    verbs: [list]
  - apiGroups: [apps]
    resources: [statefulsets, deployments, replicasets, daemonsets]
    verbs: [list]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  # This reaches every pod of the namespace, despite any NetworkPolicy.
  # If the Redis and Sentinel pods have fixed names, list them as resourceNames.
  - apiGroups: [""]
    resources: [pods/portforward]
    verbs: [get, create]
  # For TLS, add the Secret with the servers' certificates. An empty list would allow every Secret.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [redis-k8s-chaos-live]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: redis-k8s-chaos-live
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: redis-k8s-chaos-live
subjects:
  - kind: ServiceAccount
    name: redis-k8s-chaos-live
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis-k8s-chaos-live
spec:
  replicas: 1
  # A wrong flag or a missing Secret ends the first reading, which must stop the rollout.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: redis-k8s-chaos-live
  template:
    metadata:
      labels:
        app.kubernetes.io/name: redis-k8s-chaos-live
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
    spec:
      serviceAccountName: redis-k8s-chaos-live
      enableServiceLinks: false
      # The image is built for this platform alone.
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: monitor
          image: ghcr.io/org/redis-k8s-chaos:1.10.0
          args:
            - lint
            - --live
            - --state-only
            - --serve=0.0.0.0:8080 # in an IPv6 cluster, [::]:8080
            - --namespace=$(NAMESPACE)
            - --auth-user=rkc-live
            - --auth=secret:redis-k8s-chaos-live/password
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet: {path: /metrics, port: metrics}
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /metrics, port: metrics}
            timeoutSeconds: 10
            periodSeconds: 30
            failureThreshold: 4
          resources:
            requests: {cpu: 50m, memory: 192Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
