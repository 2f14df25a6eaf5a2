# Commits of public charts and manifests for `npm run measure -- fixes`. The fixes are their maintainers' work.
# `defect` is our reading of their words, and `signs` are the blocks that would be for that defect:
# a regression's kind or rule, a failed check or a cause. Both are model-labelled, and were written
# before any run, except for the signs with a comment. `crash: false` is for a base that fails the crash.
# That a commit is harmless is our reading of its diff. That, `change` and `baseDefect` are model-labelled too.
charts:
  bitnami-redis: {clone: bitnami, path: bitnami/redis}
  bitnami-valkey: {clone: bitnami, path: bitnami/valkey}
  cagriekin-redis: {clone: cagriekin, path: redis} # cagriekin/charts
  cloudpirates-redis: {clone: cloudpirates, path: charts/redis}
  cloudpirates-valkey: {clone: cloudpirates, path: charts/valkey}
  dandydeveloper-redis-ha: {clone: dandydeveloper, path: charts/redis-ha}
  groundhog2k-redis: {clone: groundhog2k, path: charts/redis} # groundhog2k/helm-charts
  groundhog2k-valkey: {clone: groundhog2k, path: charts/valkey}
  helmforge-redis: {clone: helmforge, path: charts/redis}
  helmforge-valkey: {clone: helmforge, path: charts/valkey}
  valkey-io-valkey: {clone: valkey-io, path: valkey} # valkey-io/valkey-helm

manifests:
  bcgov-educ: {clone: bcgov, path: openshift/redis/redis-ha.dc.yaml} # bcgov/EDUC-INFRA-COMMON
  dbca-prs: {clone: dbca-wa, path: kustomize/overlays/prod} # dbca-wa/prs
  whispr: {clone: whispr, path: k8s/whispr/prod/infra/redis.yaml} # whispr-messenger/infrastructure

values:
  - &sentinel {architecture: replication, replicaCount: 3, sentinel: {enabled: true}}
  # The timeouts of 60 s would make each check take half an hour.
  - &bitnami {architecture: replication, sentinel: {enabled: true, downAfterMilliseconds: 5000}}
  - &helmforge {architecture: sentinel, sentinel: {downAfterMilliseconds: 5000}}
  - &groundhog2k {haMode: {enabled: true, downAfterMilliseconds: 5000}}
  - &groundhog2k-names {haMode: {enabled: true, downAfterMilliseconds: 5000, useDnsNames: true}, metrics: {enabled: true}}
  - &valkey-io {replica: {enabled: true, persistence: {size: 1Gi}}}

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
    guided: true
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
  - commit: 3e7c2a2c
    chart: cloudpirates-redis
    values: *sentinel
    crash: false
    defect: A starting pod waits minutes for a peer that does not answer.
    signs: [topology-converged, ip-rewrite, replication-restored]
  - commit: 61aca75
    chart: dandydeveloper-redis-ha
    values: {replicas: 3}
    crash: false
    defect: The split-brain sidecar restarts a server on one disagreement, also in the middle of a failover.
    signs: [topology-converged]
  - commit: 740b7b4f
    chart: helmforge-valkey
    values: *helmforge
    crash: false
    defect: A master stops without a failover, may start again as a master during one, and Sentinels have no stable identity.
    signs: [handover-gone, returned-during-election, restarted-as-master, stale-sentinel-entries, no-ghosts]
  - commit: e89cc57c
    chart: groundhog2k-redis
    values: {haMode: {enabled: true, downAfterMilliseconds: 5000, failoverWait: 10}, storage: {requestedSize: 1Gi}}
    crash: false
    guided: true
    defect: A pod that starts while DNS fails finds no master and becomes a second one.
    signs: [single-master, restarted-as-master, old-master-not-demoted, sentinels-agree]
  - commit: 0abe808
    chart: valkey-io-valkey
    values:
      replica: {enabled: true, persistence: {size: 1Gi}}
      auth:
        enabled: true
        usersExistingSecret: valkey-users
        aclUsers: {default: {permissions: "~* &* +@all", passwordKey: default-pw}}
    template: {apiVersion: v1, kind: Secret, metadata: {name: valkey-users}, stringData: {default-pw: only-for-tests}}
    crash: false
    defect: A replica looks for its password under the user's name, not under passwordKey.
    signs: [topology-formed, replica-cannot-sync]
  - commit: 18f113584f
    chart: bitnami-redis
    values: *bitnami
    guided: true
    defect: Containers that restart while no Sentinel answers forget the last master, and each takes itself for the master.
    signs: [single-master, restarted-as-master, old-master-not-demoted, sentinels-agree]
  - commit: 1d3ed00f28
    chart: bitnami-valkey
    values: *bitnami
    defect: The hook never recognises the master, so it starts no failover.
    signs: [handover-gone]
  - commit: 31c5da8
    chart: dandydeveloper-redis-ha
    values: {replicas: 3}
    crash: false
    guided: true
    defect: The split-brain sidecar ignores SIGTERM, so a deleted pod stays for its whole grace period.
    signs: [grace-used-up]

# Each changes the servers' pods, and is taken as it was.
harmless:
  - {commit: 12631e3b, chart: cloudpirates-redis, values: *sentinel, crash: false, change: The scripts pass the password in a variable.}
  - {commit: "765e8452", chart: cloudpirates-redis, values: *sentinel, crash: false, change: The probes name the port.}
  - {commit: 7be05561, chart: cloudpirates-redis, values: *sentinel, crash: false, change: The start script ends with exec.}
  - {commit: ac882502, chart: cloudpirates-valkey, values: *sentinel, crash: false, change: The start scripts allow for IPv6.}
  - {commit: cfe2165016, chart: bitnami-redis, values: *bitnami, change: Probes and hooks run in Bash.}
  - {commit: e3296a8314, chart: bitnami-redis, values: *bitnami, change: A new release of the chart corrects a probe for TLS.}
  - {commit: 0975a0d, chart: dandydeveloper-redis-ha, values: {replicas: 3}, crash: false, change: The scripts need neither hostname nor pidof.}

# Harmless commits for `--held-out`, from sources that supply none of those above.
# Do not tune the check on them; only b9b2394 has guided a repair. Each changes the pod template of its servers,
# and keeps the whole plan that `init` writes, even where its base fails the crash.
# `baseDefect` is a defect of the parent that the commit leaves as it is, and says how that is known.
heldOut:
  - commit: 0b871b7f
    chart: groundhog2k-redis
    values: *groundhog2k
    change: A new logo raises the chart's version, and with it a checksum in the pods' annotations.
    baseDefect: &stale-entries A replaced pod leaves a stale entry in the Sentinels, as docs/reference/charts.md records for chart 2.4.4, which has the same scripts.
  - commit: 254f8f02
    chart: groundhog2k-redis
    values: *groundhog2k
    change: Redis goes from 8.4.0 to 8.4.1.
    baseDefect: *stale-entries
  - commit: "12164370"
    chart: groundhog2k-redis
    values: *groundhog2k-names
    change: Redis goes from 8.2.0 to 8.2.1, and the exporter from 1.74.0 to 1.75.0.
    baseDefect: &no-names Replicas and Sentinels do not announce their DNS names, which the later commit c473afa4 fixes.
  - commit: 83d078f4
    chart: groundhog2k-redis
    values: *groundhog2k-names
    change: The exporter goes from 1.54.0 to 1.55.0.
    baseDefect: *no-names
  - commit: 23340e7b
    chart: groundhog2k-valkey
    values: *groundhog2k-names
    change: Valkey goes from 8.1.3 to 8.1.4.
    baseDefect: *no-names
  - commit: 57d02cfb
    chart: groundhog2k-valkey
    values: *groundhog2k-names
    change: The init script runs in sh in place of Bash.
    baseDefect: *no-names
  - commit: 4fdecc1
    chart: valkey-io-valkey
    values: *valkey-io
    change: Valkey goes from 9.1.0 to 9.1.1.
    baseDefect: &no-aof Without an append-only file, a killed master loses writes, as docs/reference/charts.md records for chart 0.11.0, which writes the same configuration.
  - commit: 72c64c9
    chart: valkey-io-valkey
    values: *valkey-io
    change: The probes call valkey-cli without a shell.
    baseDefect: *no-aof
  - commit: 96dbc25
    chart: valkey-io-valkey
    values: *valkey-io
    change: The variable for the log level has another name.
    baseDefect: *no-aof
  - commit: f40b01c
    chart: valkey-io-valkey
    values: *valkey-io
    change: The pods get a seccomp profile, and may not escalate privileges.
    baseDefect: *no-aof
  - commit: b9b2394
    chart: cagriekin-redis
    values: {architecture: replication}
    change: Servers and Sentinels go from Redis 8.6.2 to 8.8.1.
  - commit: 46783d4
    chart: cagriekin-redis
    values: {architecture: replication}
    change: An option to keep the claims raises the chart's version, and with it a checksum in the pods' annotations.
  - commit: 21eab89
    chart: cagriekin-redis
    values: {architecture: standalone}
    change: The single server gets a startup probe.
  - commit: be7cf367
    chart: helmforge-redis
    values: *helmforge
    change: Redis goes from 8.8.0 to 8.8.1.
    baseDefect: The fixed primary returns as a master, which the later commit 73c0f5cc fixes.
  - commit: "98624840"
    chart: helmforge-redis
    values: {architecture: cluster}
    change: Redis goes from 8.6.2 to 8.6.3.
  - commit: 3c0944ec
    chart: helmforge-valkey
    values: *helmforge
    change: Valkey goes from 9.1.0 to 9.1.1.
    baseDefect: The handover loses writes, as docs/reference/charts.md records for chart 2.0.3, which has the same templates.
  - commit: dc1034e5
    chart: helmforge-valkey
    values: {architecture: cluster, metrics: {enabled: true}}
    change: The exporter and the Job that forms the Cluster get security contexts.
  - commit: 321dcb6
    manifests: bcgov-educ
    change: The Cluster's pods no longer name a pull secret.
  - commit: 7dffb96
    manifests: dbca-prs
    change: The single server gets a node affinity that every node meets.
  - commit: 8ff69d8f
    manifests: whispr
    change: The single server gets requests and limits.
