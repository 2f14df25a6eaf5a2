name: Redis on Kubernetes chaos check
author: redis-k8s-chaos
description: Deletes the master of Redis or Valkey (Cluster or Sentinel) on Kubernetes, and checks failover, recovery and lost writes
branding:
  icon: activity
  color: red
# generated from src/action/input-table.ts and outputs.ts by scripts/generate-docs.ts:
inputs:
  # Common inputs
  plan:
    description: 'file with the settings of the run; other inputs override it. A step that names no set-up takes the repository''s only plan, such as the .github/redis-chaos.yaml that init writes'
    required: false
  manifests:
    description: 'the manifests to test: a file, a folder, a glob or a kustomization; one per line (default: the shipped ones)'
    required: false
  chart:
    description: 'a Helm chart: a folder, an archive, oci://…, REPO/NAME, a name in the input repo, or the file of a Flux, Argo CD or Helmfile release (needs helm on PATH)'
    required: false
  values:
    description: 'a values file for the chart; one per line'
    required: false
  only-redis:
    description: 'deploy only Redis and what it depends on, and leave out the rest of the application (default: false)'
    required: false
  confine:
    description: 'refuse every connection from a pod to an address outside the test cluster, or on your cluster outside the run; false allows them (default: true on kind, and for your files on your cluster; a restore drill is always confined)'
    required: false
  crash:
    description: 'end the default faults by killing the master, so that it cannot save or hand over; true also lets a lone server return from a named kill to its last snapshot (default: the default faults end with a crash)'
    required: false
  base:
    description: 'HEAD^1 for the base of a pull request, or a folder with a checkout of the base branch: pass without a run if Redis is unchanged; otherwise lint, run, and upgrade from the base'
    required: false
  suite:
    description: 'run the standard faults, each on a new deployment, and report one table'
    required: false
    default: 'false'
  fault:
    description: 'the fault to inject under load, in place of the default deletions and crash: master-delete, replica-delete, proxy-delete, sentinel-delete, all-sentinels-delete, long-outage, shard-delete, all-delete, late-master, reused-address, all-delete-with-claims, pod-zero, start-without-dns, two-masters, delete-with-claim, rolling-restart, image-upgrade, upgrade, process-kill, container-restart, process-pause, stall, blackhole, partition, partition-reset, bus-partition, node-stop, node-drain, zone-outage, all-reboot, loss, dns, delay, maxmemory, busy-script, disk-full, disk-stall, power-loss, reshard, failover, scale, operator-away, noop, none (default: master-delete, then a crash)'
    required: false
  provider:
    description: 'the Kubernetes to run on (auto: embedded if this machine can run it, otherwise kind): auto, embedded, kind, kubeconfig (default: kind)'
    required: false
  outage-budget:
    description: 'longest time without an acknowledged write that still passes, as a duration such as 30s (default: the longest predicted outage + 3s)'
    required: false
  loss:
    description: 'which acknowledged writes may be lost (window: those that Redis may lose by design in the fault; strict: none; any: all, as in a cache): window, strict, any (default: window)'
    required: false
  fail-on:
    description: 'what fails the step: failure (a failed check), error (also an error that lint finds, with base only a new one; needs the input lint or base) or warning (also a warning of a run or of lint, or an untested part of a change) (default: error with lint, otherwise failure)'
    required: false
  # The Redis to test
  topology:
    description: 'the Redis topology to test: cluster, cluster-auth, cluster-dns, cluster-handover, cluster-hardened, cluster-tls, standalone, sentinel, sentinel-claims, sentinel-handover, sentinel-hardened, sentinel-proxy (default: cluster; with manifests, read from the servers)'
    required: false
  run-render:
    description: 'start the command of the plan''s setup.render (not in a plan file) (default: false; true for run and suite)'
    required: false
  repo:
    description: 'the repository that has the chart, as URL'
    required: false
  chart-version:
    description: 'version of a remote chart, or a range (default: the latest)'
    required: false
  set:
    description: 'one value of the chart, as KEY=VALUE; one per line'
    required: false
  set-string:
    description: 'one value of the chart that stays a string, as KEY=VALUE; one per line'
    required: false
  set-file:
    description: 'one value of the chart, read from a file, as KEY=FILE; one per line'
    required: false
  release-name:
    description: 'name of the chart''s release; chooses among the releases of a file (default: the last part of chart)'
    required: false
  site:
    description: 'the Flux cluster''s root or the overlay for which a release is read, from the repository''s root (default: the release''s only site)'
    required: false
  run-helmfile:
    description: 'start helmfile for a templated Helmfile, which can run the repository''s commands (not in a plan file) (default: false; true for run and suite)'
    required: false
  helmfile-environment:
    description: 'the environment for which a Helmfile is read (default: helmfile''s own)'
    required: false
  include:
    description: 'with the input only-redis, also deploy this object and what it depends on, as KIND/NAME; one per line'
    required: false
  exclude:
    description: 'leave out this workload, which the result names as not tested, as KIND/NAME; one per line'
    required: false
  images:
    description: 'replace an image of the manifests, on the left, with another, as NAME=NAME; one per line'
    required: false
  node-timeout:
    description: 'node timeout of the shipped manifests (Sentinel: down-after), as a duration such as 30s; your own manifests keep theirs (default: 5s)'
    required: false
  storage-class:
    description: 'StorageClass of the shipped manifests'' claims (default: the cluster''s default)'
    required: false
  form:
    description: 'who joins the servers into a Redis Cluster (tool: this Action; self: your manifests): auto, tool, self (default: auto)'
    required: false
  cluster-replicas:
    description: 'replicas of each master when the tool forms the cluster (default: as many as leave three masters)'
    required: false
  auth:
    description: 'where the password is: env:VARIABLE or secret:NAME/KEY'
    required: false
  auth-user:
    description: 'the ACL user to log in as; the shipped cluster-auth gets it in place of the default user (default: the default user)'
    required: false
  sentinel-auth:
    description: 'where the Sentinels'' password is, if it differs from the servers'': env:VARIABLE or secret:NAME/KEY'
    required: false
  tls:
    description: 'connect with TLS, and take the servers'' CA from secret:NAME/KEY, from file:PATH or, with auto, from a Secret that they mount'
    required: false
  tls-client:
    description: 'the client certificate, if the servers ask for one: secret:NAME or file:CERTIFICATE,KEY'
    required: false
  selector:
    description: 'label selector of the Redis pods (default: what answers on its Redis port)'
    required: false
  container:
    description: 'container of the Redis pods that runs the server (default: the one that starts a server)'
    required: false
  port:
    description: 'port of the Redis servers (default: the one at which it answers)'
    required: false
  existing:
    description: 'test what already runs in the input namespace on your own cluster, instead of deploying it (default: false; true with assert-only on your own cluster)'
    required: false
  # Where it runs
  nodes:
    description: 'nodes of the kind cluster or of embedded; the first of several is the control plane (default: one more than zones; without zones 1, or on a new kind cluster the fewest that fit the pods)'
    required: false
  zones:
    description: 'availability zones of the kind cluster or of embedded; the workers get their labels in turn (default: none)'
    required: false
  not-ready-after:
    description: 'with the provider embedded: how long a lost node is silent before it is NotReady, as a duration such as 30s (default: 50s, as on a real cluster)'
    required: false
  evict-after:
    description: 'with the provider embedded: how long a lost node is NotReady before its pods are deleted, as a duration such as 30s (default: 5m, as on a real cluster)'
    required: false
  node-image:
    description: 'node image of the kind cluster (default: kind''s own)'
    required: false
  kind-version:
    description: 'version of kind to use (default: the one on PATH)'
    required: false
  reuse-cluster:
    description: 'kind cluster to create once and keep for later runs, each in a fresh namespace; `clean` removes it'
    required: false
  kubeconfig:
    description: 'kubeconfig file of the cluster to use (default: kubectl''s)'
    required: false
  context:
    description: 'context in the kubeconfig (default: the current one)'
    required: false
  allow-context:
    description: 'the context in which faults may be injected; required with kubeconfig'
    required: false
  namespace:
    description: 'the one namespace to work in'
    required: false
  load-images:
    description: 'local image to load into the kind nodes; one per line'
    required: false
  pod-patch:
    description: 'YAML file to merge into the pods that this Action adds: resources, tolerations, pull secrets, labels, annotations'
    required: false
  source-ranges:
    description: 'with the provider kubeconfig: addresses that the LoadBalancers we add admit, as CIDR; one per line (default: every address)'
    required: false
  service-annotations:
    description: 'with the provider kubeconfig: annotation for the LoadBalancers we add, as KEY=VALUE; one per line'
    required: false
  expose:
    description: 'with the provider kubeconfig: app sends the load through a LoadBalancer and opens the built-in page; redis lets every other Service be a LoadBalancer or NodePort; hosts deploys Ingresses, routes, externalIPs and external DNS names; one per line: app, redis, hosts'
    required: false
  # Faults
  hold:
    description: 'whether a deleted pod is kept down until its replica is promoted, and a while longer: auto, none (default: auto)'
    required: false
  away:
    description: 'how much longer a deleted master is kept down once its replica is promoted, as a duration such as 30s (default: 5s, or the node timeout where that is longer)'
    required: false
  grace:
    description: 'grace period of a deleted pod, in seconds; 0 forces the delete (default: the pod''s own)'
    required: false
  failovers:
    description: 'number of faults to inject in sequence (default: 1; 3 with Sentinels)'
    required: false
  target:
    description: 'the target server, resolved just before the fault: master-of:KEY, master-of-slot:N, replica-of:KEY, replica-of-slot:N, any-master, each-master, any-replica, random, sentinel, pod:NAME (default: the fault''s own; with several faults, the master of the next shard each time)'
    required: false
  beside:
    description: 'another fault after the first one, on the same set-up, to compare how long writes stop (process-kill: without a shutdown): master-delete, replica-delete, proxy-delete, sentinel-delete, all-sentinels-delete, long-outage, shard-delete, all-delete, late-master, reused-address, all-delete-with-claims, pod-zero, start-without-dns, two-masters, delete-with-claim, rolling-restart, image-upgrade, upgrade, process-kill, container-restart, process-pause, stall, blackhole, partition, partition-reset, bus-partition, node-stop, node-drain, zone-outage, all-reboot, loss, dns, delay, maxmemory, busy-script, disk-full, disk-stall, power-loss, reshard, failover, scale, operator-away, noop, none'
    required: false
  operator:
    description: 'Deployment of the operator that operator-away scales down (default: the one whose service account may create pods)'
    required: false
  to-images:
    description: 'the image that image-upgrade upgrades the servers to, as NAME=NAME; one per line'
    required: false
  to-manifests:
    description: 'the manifests that the fault upgrade rolls out; one per line'
    required: false
  to-chart:
    description: 'the Helm chart that the fault upgrade rolls out (default: the same chart)'
    required: false
  to-chart-version:
    description: 'version of the remote chart that the fault upgrade rolls out (default: the same; of another chart, the latest)'
    required: false
  to-values:
    description: 'the values files after the upgrade, in place of the first ones; one per line (default: the same values)'
    required: false
  to-set:
    description: 'one value of the chart that the upgrade adds or changes, as KEY=VALUE; one per line'
    required: false
  repetitions:
    description: 'how often the steps of a plan file are repeated (default: 1)'
    required: false
  minutes:
    description: 'keep injecting faults for this many minutes of load'
    required: false
  jitter:
    description: 'longest random wait before each fault but the first, as a duration such as 30s; the seed draws it (default: 1s)'
    required: false
  attempts:
    description: 'most attempts at a fault whose timing a stall or a failed election left undecided (default: 3; 1 with existing)'
    required: false
  keep-going:
    description: 'continue with the next fault even after a consistency violation or a failed recovery (default: false)'
    required: false
  assert-only:
    description: 'check the set-up with an observer pod, without load or faults (default: false)'
    required: false
  claims:
    description: 'the classes of fault that the set-up should survive (a list; no class includes another); another fault may cause an outage and lose the data whose storage it destroys, but never cause a duplicate or two owners: one-pod, majority, shard, all (default: one-pod; in a suite also all if every server saves to a claim; for cluster-dns, cluster-handover and sentinel-claims also all; for the hardened topologies every class)'
    required: false
  # The suite
  budget:
    description: 'with suite, run only the most telling faults that fit into this time, such as 10m'
    required: false
  jobs:
    description: 'with suite or base, make this many runs side by side; by default, as many as the runner carries'
    required: false
  only:
    description: 'with suite, run only these rows of its table, such as held-delete,partition'
    required: false
  part:
    description: 'one of N shares, as I/N: with suite of the faults, whose reports the command `merge` joins; with base of the wanted runs, for a later job'
    required: false
  # The load and your app
  workload:
    description: 'what each request does: count, add a job to a queue, or publish a message: counter, queue, bullmq, pubsub (default: counter)'
    required: false
  rate:
    description: 'requests per second over all keys (default: 200)'
    required: false
  request-timeout:
    description: 'timeout of one request, as a duration such as 30s (default: 1s)'
    required: false
  max-in-flight:
    description: 'highest number of requests in flight; when it is reached, the generator falls behind (default: 10000)'
    required: false
  generators:
    description: 'send the load from this many pods in the cluster; they share the rate and the requests in flight (default: 1 on kubeconfig without expose app; otherwise this process sends the load)'
    required: false
  through:
    description: 'the built-in app connects only to this Service, such as redis-master, and not to the Sentinels (default: the proxy, else the Sentinels, else a Service of the servers)'
    required: false
  wait-replicas:
    description: 'the built-in app acknowledges a write only when this many replicas have it (WAIT)'
    required: false
  load-pods:
    description: 'number of pods of the built-in app (default: 2)'
    required: false
  clients:
    description: 'a client library to test beside the app, as NAME[:tuned][@VERSION], all, all:tuned or none; one per line (default: in a default run, ioredis:tuned for information)'
    required: false
  probes:
    description: 'a URL of a Service, or ''KIND/NAME: COMMAND'' in your container, to try through the faults; one per line'
    required: false
  data:
    description: 'data to write before the load and to verify after each fault, over all shards, such as 64Mi or 4Gi; 0 for none (default: up to 10Mi; none with existing)'
    required: false
  data-churn:
    description: 'keys of the test data to rewrite per second during the run, about 1 KiB each'
    required: false
  service:
    description: 'the Service of your own app, which takes the load in place of the built-in app (default: hit-counter-lb)'
    required: false
  pattern:
    description: 'regular expression whose first group is the counter on your own app''s page (default: our own app''s)'
    required: false
  service-port:
    description: 'the port of your own app''s Service that has the page, by name or number (default: the one whose page counts)'
    required: false
  path:
    description: 'path of your own app''s page; ''POST /PATH'' where only a POST counts (default: /)'
    required: false
  key:
    description: 'the key that your own app counts under (in a hash: ''HGET KEY FIELD''): its master is the fault''s target (default: the one that grows with the hits)'
    required: false
  # What passes
  green-within:
    description: 'how long the set-up may take to become healthy, at the start and after each fault, as a duration such as 30s (default: 60s and what the pods'' probes allow)'
    required: false
  must-fail:
    description: 'checks that are expected to fail (a list); the run passes only if they do: topology-formed, promotion, ip-rewrite, identity-kept, topology-converged, slots-covered, replication-restored, one-owner, counter-continuity, no-duplicates, linearizable, outage-within-budget, data-kept, auth-enforced, replica-eligible, single-master, sentinels-agree, no-ghosts, endpoint-follows-master, app-consumers-resume, subscribers-resume, jobs-processed, consumers-resume, metrics, upgrade-accepted, client-survives, app-survives, routes-kept, probe-recovers, work-resumes, jobs-done, locks-exclusive, backup-restored'
    required: false
  subscribers:
    description: 'channels on which your app must subscribe again after a fault (a list of names or PREFIX*), or none (default: inconclusive if one is gone)'
    required: false
  project-to:
    description: 'size of the production data; warns of limits that the measured rates would pass at that size'
    required: false
  # Reports, lint and the result of the step
  seed:
    description: 'seed of the random choices, such as targets and waits; give that of an earlier run to repeat it (default: random, printed)'
    required: false
  report-dir:
    description: 'folder of the report (default: report)'
    required: false
  compress:
    description: 'store the history of requests with gzip, as history.ndjson.gz (default: false)'
    required: false
  keep:
    description: 'when to keep the set-up afterwards: always, on-failure, never (default: never)'
    required: false
  find-base:
    description: 'only set the output base-commit, for a checkout of the base that needs submodules or LFS files'
    required: false
  baseline:
    description: 'report folder, or a folder of several, to compare this run with; the step fails if it got worse'
    required: false
  verify-fix:
    description: 'if the run fails and writes fix.patch, run again on a patched copy and report whether the fix works'
    required: false
    default: 'false'
  parts:
    description: 'with base, a folder of earlier jobs'' reports, whose runs this step takes over'
    required: false
  count-parts:
    description: 'with base, only set the outputs parts and base-commit, for a matrix that makes the wanted runs'
    required: false
  lint:
    description: 'only lint the manifests or the chart, and deploy nothing'
    required: false
    default: 'false'
  sarif:
    description: 'with lint, the file to write the findings to, as SARIF 2.1.0'
    required: false
  trend:
    description: 'only show the trend of the reports in these folders, one per line, and deploy nothing'
    required: false
  history-token:
    description: 'with trend, a token with actions: read; the step adds the suites in those folders to the artifact redis-chaos-history of earlier nights, and shows the trend of all'
    required: false
  fail-on-inconclusive:
    description: 'fail the step when there was not enough evidence for a verdict'
    required: false
    default: 'true'
outputs:
  verdict:
    description: 'pass, fail, inconclusive or error'
  seed:
    description: 'the seed; the same seed makes the same choices'
  report-dir:
    description: 'absolute path of the report folder'
  lost:
    description: 'acknowledged writes that are gone, or a lower bound (see lost-exact); blank when that could not be judged'
  lost-exact:
    description: 'true when lost is exact; false when it is a lower bound or blank'
  promotion-ms:
    description: 'ms from the container''s exit to the promotion, the longest of all faults; negative if a handover came before the exit, blank when nothing was promoted'
  outage-ms:
    description: 'longest time without an acknowledged write at the LoadBalancer, ms; blank without load'
  summary-file:
    description: 'absolute path of the summary, report-dir/summary.md'
  comment-file:
    description: 'absolute path of the step''s result as a pull request''s comment: report-dir/comment.md, or a temporary file when the step wrote no report'
  changed:
    description: 'with base: false when Redis is unchanged and nothing ran, otherwise true'
  comparison:
    description: 'with base: better, same or worse than the base, or not-shown for a failure that was not shown to be the change''s; blank without an answer'
  upgrade-verdict:
    description: 'with base: the verdict of the upgrade, or skipped'
  base-commit:
    description: 'with find-base or count-parts: the commit of the base'
  parts:
    description: 'with count-parts: a JSON list with the index and the count of each wanted run; blank without any'
  history-dir:
    description: 'with history-token: the folder to upload as the new history; blank after an error'
  history-days:
    description: 'with history-token: the retention-days for that upload'
# end of the generated part
runs:
  using: node24
  main: dist/action.cjs
  post: dist/post.cjs
