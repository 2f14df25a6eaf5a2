# Prometheus rules for monitor.yaml. Name this file in rule_files, or make it the spec of a PrometheusRule.
# The rules drop the labels of the monitor's pod, so that a new pod does not restart their wait.
# If a label other than `cluster` tells your clusters apart, put it in each `by`.
groups:
  - name: redis-k8s-chaos
    rules:
      # The wait outlasts a rollout, and the 30 s of a Sentinel's TILT mode.
      # A Redis that is unread or missing for a while has not recovered, so the wait goes on.
      - alert: RedisStateError
        expr: |
          max by (cluster, namespace, redis_namespace, redis) (
            max_over_time(redis_k8s_chaos_findings{scope="state", severity="error"}[10m])
          )
          unless max by (cluster, namespace, redis_namespace, redis) (
            redis_k8s_chaos_failover_answer{answer!="unread"} == 1
            unless ignoring (answer, rule, scope, severity)
            redis_k8s_chaos_findings{scope="state", severity="error"}
          )
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.redis }} in {{ $labels.redis_namespace }} is down, cannot fail over or has another error."
          description: The log of Deployment redis-k8s-chaos-live gives the reason.

      - alert: RedisStateUnread
        expr: |
          max by (cluster, namespace, redis_namespace, redis) (
            max_over_time(redis_k8s_chaos_failover_answer{answer="unread"}[10m]) == 1
          )
          unless max by (cluster, namespace, redis_namespace, redis) (
            redis_k8s_chaos_failover_answer{answer!~"no|unread"} == 1
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "It is not known whether {{ $labels.redis }} in {{ $labels.redis_namespace }} can fail over."
          description: The log of Deployment redis-k8s-chaos-live gives the reason.

      # The last clause leaves a monitor that is gone to the next rule.
      - alert: RedisDisappeared
        expr: |
          max by (cluster, namespace, redis_namespace, redis) (max_over_time(redis_k8s_chaos_failover_answer[1d]))
          unless max by (cluster, namespace, redis_namespace, redis) (redis_k8s_chaos_failover_answer)
          and ignoring (redis_namespace, redis)
          max by (cluster, namespace) (redis_k8s_chaos_last_complete_reading_timestamp_seconds)
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.redis }} in {{ $labels.redis_namespace }} is no longer found."
          description: If it was removed on purpose, silence this alert for a day.

      # Critical, because a reading also fails when the namespace's last Redis is gone.
      - alert: RedisReadingsStopped
        expr: |
          time() - max by (cluster, namespace, redis_namespace) (
            max_over_time(redis_k8s_chaos_last_complete_reading_timestamp_seconds[1d])
          ) > 120
          or absent_over_time(redis_k8s_chaos_last_complete_reading_timestamp_seconds[1d])
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No complete reading of Redis arrives.
          description: Check that Deployment redis-k8s-chaos-live runs and is scraped, and read its log.
