/**
 * What each check, warning and lint rule can miss or misjudge. `explain` prints these limits,
 * and `npm run docs` writes them into the reference, so they use no Markdown but backticks.
 */

import type { warningCatalogue } from '../checker/warnings/catalogue.ts';
import type { LimitsById } from '../fault/limits.ts';
import type { CheckId } from '../model/verdict/checks.ts';
import { directiveTable } from '../redis/versions.ts';

export const checkLimits: LimitsById<CheckId> = {
  'topology-formed': [
    "A NetworkPolicy is named as the cause only if it is among your manifests. Policies of other API groups, such as Calico's, are not read.",
    'A set-up whose readiness probe chooses the master cannot be tested, because its replicas are never ready. The run is inconclusive.',
    'A failover during the start is missed if it ends before the run first reaches the servers.',
    "A run can give up too early on a server that cannot start: it does not expect a Job to rewrite the server's ConfigMap.",
    "Redis 6.2 counts a refusal inside a script, such as `OOM`, as `ERR`. The run sees that refusal only if the app's answers name it.",
  ],
  promotion: [
    'Without Sentinels or cluster mode, the run does not wait for a promotion. It holds the master for 10 s. If your operator needs longer, use `run` with `--away`.',
  ],
  'topology-converged': [
    "A liveness probe that kills healthy servers during a failover gives only a note if its initial delay outlasts the fault. Set the `pause` of the plan's first step to that delay.",
    "The kubelet drops a pod's Events after 25. The run then reads the kubelet's probe counters, and so it does if it may not list Events. Without the right to those, it waits as long as a failing liveness probe needs to have the container killed. Except in `disk-full`, a probe that needs over 90 seconds gives only a note.",
  ],
  'counter-continuity': [
    'A CronJob that resets the counter is missed if it is not due during the load. Run for longer than its period with `--minutes`.',
  ],
  'no-duplicates': [
    "If your own app keeps no ledger, a few duplicates look like other clients' requests, and the check is inconclusive. Add the ledger, and keep readiness probes and other traffic off the counted page.",
  ],
  'outage-within-budget': [
    'A set-up that cannot fail over has no default budget. An app that exits when its connection drops, and then waits in restart back-off, can pass with a note. Set `--outage-budget`.',
  ],
  'data-kept': [
    'The default data set lies in about 80 slots of a Redis Cluster, so the loss of a few slots can miss it. A larger `--data` covers more.',
    '`--data-churn` does not follow slots that move. Your own keys on a shard that was removed are not judged.',
    "A queue's finished jobs can make the check inconclusive if their ids have no digit, or if jobs wait for longer than the run watches.",
    'If a fault wipes only short-lived keys and your app refills them, they are listed as not judged. A run without their worker shows whether they are kept.',
  ],
  'app-consumers-resume': [
    "A short random id in a channel's name may not be recognised as one. The check is then inconclusive; `--subscribers` decides.",
    "When an upgrade scales down a client of Redis, the run expects fewer subscribers on every channel. That can hide the loss of some of a channel's subscribers, but not of all.",
    'Redis does not say which workload owns a channel or a consumer group. If several workloads use Redis, the report cannot name the file and line for a stuck consumer.',
  ],
  'app-survives': [
    'A worker or page that hangs passes as long as its pod stays ready and has a connection to the master. Add a `--probe` or event lines, and use `--fault blackhole`.',
    'A client that never reconnects is only listed as not judged if it is silent, or if its own words come too rarely for the baseline or from a pod that is newer than the first fault.',
    '`CLIENT LIST` has no field for a login, so the run infers it. On Redis 6.0, a refused command looks like an accepted one.',
    'A refused client is missed if it stays ready and logs no error, or logs one less often than every 15 s. That pause may be 65 s if it has no connection to a master.',
    'A pod that was never ready passes beside ready ones of its workload, because it may be a standby.',
    'A workload without a readiness probe passes if it is still booting and first uses Redis after the run. Give it a readiness probe or a `--probe`.',
    'A node whose clock lags by more than about a second can hide a failing readiness probe.',
    "A Job that Kubernetes deletes as it ends is judged by its Events. Without them it is inconclusive. Set `ttlSecondsAfterFinished` and a CronJob's history limits above 0.",
  ],
  'probe-recovers': [
    'A probe tries at most 10 pods at a time. Behind a mesh sidecar, a URL probe cannot tell pods apart.',
  ],
  'work-resumes': [
    'Event lines name no queue. So if a worker serves several queues, the run misses a pause in one of them when jobs in another always wait as long.',
    'A stuck producer process or lock is missed if it printed few lines before the first fault, or if new ones appear and work steadily.',
    'A worker pod that is stuck until the old master returns gives only the warning `worker-pod-idle`, if its peers do all jobs.',
  ],
  'settings-applied': [
    "ACL users and a Sentinel's passwords are not compared. Of other secrets than the servers' password, only their presence is.",
    'A random value that a script chooses once for a single server looks like a kept setting. Waive the check.',
    'A changed value is missed if servers of another role still have the old one on the fresh install.',
    "The finding names the server's main configuration file, even if an included file keeps the old value.",
  ],
  'routes-kept': [
    "A route shows what the settings allow, and not what the client's library does with them. An address in the image is not seen.",
    'NetworkPolicies are evaluated on the manifests. The rules of other kinds of policy are not read, so a route that one of them selects is unknown. A policy outside your manifests, or in another namespace than both ends, is not seen.',
  ],
  'service-keeps-master': [
    'The check cannot know that a client only reads. Waive it for such a client.',
  ],
  'jobs-done': [
    'A job that a worker drops just before the fault can count as an allowed loss. Print `started` lines, so that the run sees that a worker had it.',
  ],
};

const growth = [
  'Growth is judged only between the last fault and the end of the load, which is about 10 s by default. A leak of fewer than 20 connections or keys in that time is missed.',
  'A pool or a bounded set of keys that still fills steadily when the load ends looks like a leak. A higher `--rate` fills it sooner.',
  'Growth is sampled only if a pod of yours runs in the namespace. Connections are not counted on a server with more than 5,000 clients.',
];
const servicesSeen =
  'The run looks behind the Services before the first fault, and not again after an upgrade.';
const claimSize =
  "A PersistentVolumeClaim's size is compared with the data only if the server answers `CONFIG GET` and the run may list claims.";

export const warningLimits: LimitsById<keyof typeof warningCatalogue> = {
  'app-service-without-endpoint': [servicesSeen],
  'restarted-by-liveness': [
    "The warning needs the kubelet's Events, so it is missing if the run may not list them.",
  ],
  'keys-command': [
    "The count begins at the server's start and names no client, so it includes a `KEYS` that a person or a Job sent.",
  ],
  'slow-command': [
    "The warning needs `SLOWLOG`, and knows only Redis's own commands whose work grows with the data.",
    'A few slow calls among many quick ones give no warning, because a starved host causes the same.',
  ],
  'config-not-loaded': [
    'The warning needs `CONFIG GET`, and `--existing` does not look for it. A server that loads another file gets `setting-without-effect`.',
  ],
  'setting-without-effect': [
    'The warning needs `CONFIG GET`; without it, the run notes that the settings were not judged. `--existing` does not look for it.',
    'It compares no `replicaof` or `maxclients`, and of a path or a password only whether the server has one. It misses a setting whose value the server has anyway.',
    'It misses a variable that holds a bare value, and one from a ConfigMap or Secret that another program gets too.',
  ],
  'snapshot-not-loaded': [
    "The warning needs `CONFIG GET`, `head` in the container, and the server's log from its start. `--existing --assert-only` does not look for it.",
    'It misses a snapshot under another name or folder, one that a save has overwritten, and one beside an append-only file that was loaded.',
  ],
  'replacement-before-save': [
    "The run does not see a claim's access modes, so it also warns for `ReadWriteOncePod`, which is safe.",
  ],
  'app-may-reach-replica': [
    servicesSeen,
    'The built-in app reconnects until it has the master, so only a `--probe` or your own page can fail for this.',
    'An app behind a Service over all servers passes if its connections happen to reach the master before and after the fault. More `--failovers` make that less likely.',
  ],
  'connections-growing': [...growth],
  'unevictable-keys-growing': [
    ...growth,
    'Growth in the number of keys is not judged with `--workload bullmq`, whose own keys grow. The run counts keys, so it never notices that one key, such as a list, keeps growing.',
  ],
  'data-exceeds-claim': [claimSize],
  'projected-claim-size': [claimSize],
};

const knownClients =
  "Lint knows an app as a client only if the manifests show Redis's address or Secret in it. It does not check that the app follows when you turn TLS on. Run your app to test that.";

/** The ids of lint rules have no type, so a test checks these keys. */
export const ruleLimits: LimitsById<string> = {
  'setting-without-effect': [
    'The rule needs the whole start in the manifests, and knows only common directives. It leaves Sentinels, values from a Secret, and a file beside the loaded one to a run.',
  ],
  'unknown-directive': [
    `The rule needs the official image or Bitnami's. To judge every name, it needs a tag that pins one of these versions: ${Object.keys(directiveTable.versions).join(', ')}.`,
    "Of values, it knows only the choices that a later release added, such as `shutdown-on-sigterm failover`. It skips a module's options, a word without a value, a `sentinel` line in a data server's file, and a line that a script may change or leave out.",
  ],
  'sentinel-refuses-certificate': [
    'The rule does not compare host names with the certificate. It is silent where a script may set the announced addresses, and where the certificate carries any address other than loopback.',
  ],
  'acl-drops-transactions': [
    'The rule does not read an ACL file that a script writes, and takes a default user that is on and has some rights to have enough.',
  ],
  'rollout-deletes-unready-replicas': [
    "The rule reads the probe's text. It is silent about a script that is only in the image, a probe that a file can make pass, and one that names the link only in a pattern of `case`. A rolling restart decides.",
  ],
  'policy-parts-servers': [
    "The rule judges only Redis Cluster and Sentinel set-ups, and leaves DNS to a run. It is silent beside a network plugin's own policies.",
  ],
  'policy-may-block-api-server': [
    "The rule cannot know your API server's port, and takes 6443 and 8443 for the usual ones. It is silent beside a network plugin's own policies. Embedded's API server listens on 443, so only kind can show the effect.",
  ],
  'no-memory-request': [
    'The rule cannot see a webhook, or a LimitRange outside the manifests. `lint --live` takes the requests of the running pods.',
  ],
  'monitored-name-unknown': [
    'The rule needs the name in a `sentinel monitor` line that no script rewrites. It skips pods with their own DNS search domains, and namespaces with the resource of a Redis operator.',
  ],
  'claim-not-writable': [
    'Only a real storage class confirms it, because any user may write to a claim on kind and embedded.',
    'The rule needs a `runAsUser`, so it misses an image that drops root by itself. For `redis:8`, the rule `entrypoint-skips-chown` finds that.',
  ],
  'entrypoint-skips-chown': [
    'The rule cannot see your storage. Suppress it where a new volume has no `lost+found`, as with XFS, EFS or local-path.',
  ],
  'discovery-hides-survivor': [
    "The rule must see the Service's name in the start script, after `-h` or `getent hosts`.",
    'Setting `publishNotReadyAddresses` also ends the warning. It is safe only if the script tries every address, because one of them is then its own pod.',
  ],
  'servers-share-folder': [
    'The rule needs the volumes among the manifests. It compares `hostPath`, `local` and `nfs` paths and the names of claims, and not the volumes of a CSI driver.',
    'A folder of a node is no finding if a required anti-affinity, a host port or different node affinities keep the pods apart.',
  ],
  'backup-copies-live-aof': [
    "The rule needs a Job that mounts the server's claim, and reads the folder with `tar`, `cp`, `rsync`, `rclone`, `aws`, `gsutil` or `mc`. It misses a sidecar, `kubectl cp` and a path that a script computes.",
  ],
  'value-misplaced': [
    "Only `lint` applies the rule, to the values that you supply to the chart that has the servers. It does not judge a chart's own `values.yaml`, `--set-string` or `--set-file`. To suppress the rule, annotate the servers' workload.",
  ],
  'pod-name-unresolved': [
    'The rule needs the Service and the StatefulSet among the manifests. It misses a name that a script computes.',
  ],
  'claim-too-small': [
    'The rule assumes that a copy of the data on disk is as large as `maxmemory`. Data that compresses needs less.',
  ],
  'certificate-not-reloaded': [
    "The rule needs cert-manager's Certificate among the manifests, and a server that reads the mounted Secret directly. It cannot see restarts that are arranged elsewhere.",
  ],
  'handover-without-wait': [
    'The rule accepts a preStop hook that waits for the failover, however briefly. It reports a hook with `SENTINEL FAILOVER` only if that hook also pauses writes.',
  ],
  'destructive-command-added': [
    'A command inside an image is not seen, nor a job that deletes files on the claim. A flush counts whatever condition the script puts around it.',
  ],
  'claims-left-behind': [
    'Lint does not compare the PersistentVolumeClaims that an operator creates. It also misses that Redis leaves its volumes behind when it moves to or from the namespace `default`, or a namespace that the manifests do not name. Set `fail-on: warning`, so that the skipped upgrade fails the step.',
    'A plan that switches to another set-up can look like a renamed StatefulSet, if other files change too. Suppress `claims-left-behind` for that pull request.',
  ],
  'immutable-field-changed': [
    "Lint does not compare objects that are left out, bare Pods, custom resources, PersistentVolumes, StorageClasses, or the data of a chart's or an encrypted Secret.",
    "Lint does not read an Argo CD Application's own sync options. Suppress the rule if they force the replacement.",
  ],
  'secret-or-configmap-removed': [
    'Lint only warns when an unknown controller may now supply the Secret. Check that yourself.',
  ],
  'client-host-unknown': [
    'A host that the manifests lack may exist elsewhere, so a misspelt Service is an error only where a change puts it in place of a working address. A new client gets a warning.',
  ],
  'client-port-wrong': [
    'Lint [reads variables, flags and mounted files](reference/routes.md#what-is-read). It misses an address inside an image or a secret store, and the Services that an operator creates. Run your app to test those.',
  ],
  'client-blocked': [
    'Lint says nothing where a network plugin’s own policy selects the client or Redis, because that policy may allow the connection. A change that brings the block gets `policy-blocks-client` instead.',
  ],
  'client-mode-wrong': [
    "Lint cannot see which client the app's code creates, so it misses a plain client of a cluster. Run your app to test that.",
  ],
  'client-master-name-wrong': [
    'Where a script computes the name, lint warns at most. A run asks the Sentinels.',
  ],
  'client-password-wrong': [
    'Lint compares passwords only if the manifests show both, the server has no ACL, and the client connects to it without Sentinels. A client without any password is reported only by the change that leaves it so. That is an error if its image is the same, it gains no variable, and the manifests show all its settings. Suppress the rule if its code fetches the password.',
  ],
  'service-removed': [knownClients],
  'policy-blocks-client': [
    knownClients,
    'A new Job, or a workload that only inherits the address, may not use Redis and gets a warning. Set `--fail-on warning` to block those too.',
    "Lint checks a NetworkPolicy's `namespaceSelector` only for `kubernetes.io/metadata.name`, and only if the workload names its namespace. It assumes that other namespace labels and any `ipBlock` match your app. Any egress rule for UDP to another namespace counts as access to DNS. Review such changes by hand.",
  ],
  'password-changed-on-one-side': [
    knownClients,
    'Lint only warns when the changed password is a placeholder. Check that yourself.',
    'Lint misses a password that changes inside a secret store or through `dataFrom`, or that a chart computes. Let Reloader restart both Redis and the app.',
  ],
};
