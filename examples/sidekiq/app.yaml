apiVersion: apps/v1
kind: Deployment
metadata: {name: producer}
spec:
  selector: {matchLabels: {app: producer}}
  template:
    metadata: {labels: {app: producer}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: producer
          image: example-sidekiq:1
          command: [ruby, app.rb]
          # Ready after its first event line, so that the fault cannot come before it.
          startupProbe: {exec: {command: [test, -e, /tmp/ready]}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 90}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 2
      # The worker exits if it finds no master when it starts.
      initContainers:
        - name: wait-for-redis
          image: redis:8
          command: [sh, -c, 'until redis-cli -h redis-2.redis info | grep -q link_status:up; do sleep 1; done']
      containers:
        - name: worker
          image: example-sidekiq:1
          command: [ruby, -S, sidekiq, --require, ./app.rb]
