# Commits of public charts for `npm run measure -- fixes`. The fixes are their maintainers' work.
# `defect` is our reading of their words, and `signs` are the blocks that would be for that defect:
# a regression's kind or rule, a failed check or a cause. Both are model-labelled, and were written
# before any run, except for the signs with a comment. `crash: false` is for a base that fails the crash.
charts:
  bitnami-redis: {clone: bitnami, path: bitnami/redis}
  cloudpirates-redis: {clone: cloudpirates, path: charts/redis}
  cloudpirates-valkey: {clone: cloudpirates, path: charts/valkey}
  dandydeveloper-redis-ha: {clone: dandydeveloper, path: charts/redis-ha}
  helmforge-redis: {clone: helmforge, path: charts/redis}
  helmforge-valkey: {clone: helmforge, path: charts/valkey}

values:
  - &sentinel {architecture: replication, replicaCount: 3, sentinel: {enabled: true}}
  # The timeouts of 60 s would make each check take half an hour.
  - &bitnami {architecture: replication, sentinel: {enabled: true, downAfterMilliseconds: 5000}}
  - &helmforge {architecture: sentinel, sentinel: {downAfterMilliseconds: 5000}}

fixes:
  - commit: 6213866c
    chart: helmforge-valkey
    values: {architecture: cluster, networkPolicy: {enabled: true}}
    guided: true
    defect: The NetworkPolicy blocks the cluster bus.
    signs: [topology-formed]
  - commit: 75c2a2cdf9
    chart: bitnami-redis
    values: *bitnami
    guided: true
    defect: The hook starts no failover at a graceful stop.
    signs: [handover-gone]
  - commit: 8e51903d
    chart: cloudpirates-valkey
    values: *sentinel
    crash: false
    guided: true
    defect: The hook needs Bash, which the Alpine image lacks.
    signs: [handover-gone]
  - commit: 4e456b21
    chart: cloudpirates-valkey
    values: *sentinel
    crash: false
    guided: true
    defect: The shell swallows SIGTERM.
    signs: [grace-used-up]
  - commit: 0a0357b9
    chart: cloudpirates-redis
    values: *sentinel
    crash: false
    guided: true
    defect: Replaced pods leave stale addresses in the Sentinels.
    signs: [further-symptom, stale-sentinel-entries]
  - commit: a8b07f48
    chart: cloudpirates-redis
    values: *sentinel
    crash: false
    guided: true
    defect: The first master lacks masterauth.
    signs: [masterauth-missing]
  - commit: "6e245582"
    chart: cloudpirates-valkey
    values: *sentinel
    crash: false
    defect: The first master lacks masterauth.
    # The second sign follows from the run's logs: NOAUTH on the first master, and a base that passes.
    signs: [masterauth-missing, replica-cannot-sync]
  - commit: e38e0f43
    chart: cloudpirates-valkey
    values:
      architecture: replication
      replicaCount: 3
      sentinel: {enabled: true}
      tls: {enabled: true, existingSecret: valkey-tls, authClients: false}
      extraObjects:
        - apiVersion: cert-manager.io/v1
          kind: Certificate
          metadata: {name: valkey-tls}
          spec:
            secretName: valkey-tls
            dnsNames: [valkey, localhost, "*.valkey-headless.default.svc.cluster.local"]
            issuerRef: {name: own}
    crash: false
    defect: With TLS, replicas and Sentinels dial the plain port.
    # The fix does not form either, so topology-formed alone is no sign.
    signs: [sentinel-cannot-reach-master, replica-cannot-sync]
  - commit: "32119084"
    chart: cloudpirates-redis
    values: *sentinel
    crash: false
    defect: With Sentinels, a pod that is not ready has no name.
    signs: [pod-name-unresolved, topology-formed, topology-converged]
  - commit: 4c109183
    chart: cloudpirates-redis
    values: *sentinel
    crash: false
    defect: The hook misses its Sentinel, and takes the failover for finished.
    # The second sign follows from the runs: only the fix hands over, and its outage is within the budget.
    signs: [handover-gone, slow-prestop-hook]
  - commit: fba3b95b
    chart: cloudpirates-redis
    values: {architecture: cluster, replicaCount: 6, clusterReplicaCount: 1}
    defect: In a Cluster, a pod that is not ready has no name.
    signs: [pod-name-unresolved, topology-formed, topology-converged]
  - commit: 73c0f5cc
    chart: helmforge-redis
    values: *helmforge
    crash: false
    defect: The fixed primary returns as a master.
    signs: [returned-during-election, restarted-as-master, old-master-not-demoted, masterauth-missing]
  - commit: 97c6f507
    chart: helmforge-valkey
    values: *helmforge
    crash: false
    defect: A restarted Sentinel watches a replica as its master.
    signs: [sentinels-agree]
  - commit: 7a1843b
    chart: dandydeveloper-redis-ha
    values: {replicas: 3}
    crash: false
    defect: The split-brain sidecar stops a newly promoted master.
    signs: [topology-converged]
  - commit: b2c51d6ba5
    chart: bitnami-redis
    values: *bitnami
    defect: The handover loses writes.
    signs: [handover-without-write-pause]

# Each changes the servers' pods, and is taken as it was.
harmless:
  - {commit: 12631e3b, chart: cloudpirates-redis, values: *sentinel, crash: false, change: The scripts pass the password in a variable.}
  - {commit: "765e8452", chart: cloudpirates-redis, values: *sentinel, crash: false, change: The probes name the port.}
  - {commit: 7be05561, chart: cloudpirates-redis, values: *sentinel, crash: false, change: The start script ends with exec.}
  - {commit: ac882502, chart: cloudpirates-valkey, values: *sentinel, crash: false, change: The start scripts allow for IPv6.}
  - {commit: cfe2165016, chart: bitnami-redis, values: *bitnami, change: Probes and hooks run in Bash.}
  - {commit: 0975a0d, chart: dandydeveloper-redis-ha, values: {replicas: 3}, crash: false, change: The scripts need neither hostname nor pidof.}
