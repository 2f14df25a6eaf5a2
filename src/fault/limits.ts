/** What each fault can miss or misjudge. cli/limits.ts has the other limits, and says where they appear. */
import type { FaultName } from '../model/fault.ts';

export type LimitsById<Id extends string> = Readonly<Partial<Record<Id, readonly string[]>>>;

const disks = [
  'The disk faults ignore the size that a claim requests. Each disk has 1 GiB plus at least eight times `--data`.',
  "On kind, the disk faults work only on claims of kind's own storage provisioner, and not on static volumes.",
  'A server with only snapshots must allow `BGSAVE`, or take a snapshot by itself every 30 s. With `appendfsync no`, `power-loss` needs `BGREWRITEAOF`. Otherwise the fault is refused, and the suite skips its row.',
];

export const faultLimits: LimitsById<FaultName> = {
  'master-delete': [
    'A hold hides a master that restarts empty before the failover and wipes its replicas. Also run with `--hold none`, as the suite does.',
    'A deleted master closes its connections, which hides a client that lacks timeouts. Use `blackhole` for that.',
  ],
  'rolling-restart': [
    'Proxies and Sentinels in pods of their own are not restarted if an operator owns their workload, or if it does not roll by itself.',
  ],
  'sentinel-delete': ['The Sentinel is not held, and no failover is forced while it is away.'],
  'start-without-dns': [
    'Every pod that is created during these 20 s lacks DNS, such as that of a CronJob.',
    "Alpine's resolver ignores a refusal, so its lookups fail after 5 s instead of at once. The embedded provider always uses the resolver of its host.",
    'The 20 s begin with the first init container, so a script that runs later finds DNS healed.',
    'A script that tries for longer than 20 s passes, whatever it would do afterwards.',
    'A Sentinel in a pod of its own is not restarted, so its script is not tested without DNS.',
  ],
  'reused-address': [
    'The fault is refused for an ordered StatefulSet, which starts no pod after one that is kept down. Such a cluster can still copy the wrong shard after a reboot.',
    "An address belongs to a node, so the fault needs a server of another shard on a master's node. It is inconclusive if that server returns on another node, or if another pod takes the address first.",
    'A server with the old address that is not in sync within four times the failure timeout cannot be copied, so the fault can miss the defect in a cluster that regroups slowly. A longer `--away` gives it more time.',
  ],
  'long-outage': [
    "Sentinels stay reachable. Operators, containers in the servers' pods and pods on the host's network are not refused.",
    'Only a Deployment whose rollout may surge gets a new pod, which stays until the run ends. One with a claim must have been seen connected.',
    'A pod that is ready and connected but does no work passes, unless the load, a probe or event lines show that. So does one that is never seen connected, as behind a proxy.',
    'The budgets of all clients count from the end of the longest back-off among them.',
    'Where `CLIENT` is denied, a connection that sends nothing stays open.',
  ],
  upgrade: [
    'An upgrade cannot be undone, so it is refused with `--existing`.',
    'The servers must be in a StatefulSet or Deployment that updates all its pods. With `setup.steps`, an operator must create them instead.',
    "An upgrade cannot rename that StatefulSet or Deployment, or change the servers' port or CA. A new client certificate must be signed by that CA. It also cannot turn authentication off, and only the required check's upgrade can turn it on.",
    'The built-in app and the client libraries keep the Service port that they started with, so outside Redis Cluster their load fails if an upgrade drops it.',
    'The apps of `--client` keep their first password, so you cannot combine that flag with an upgrade that changes the password.',
    'An app passes the first step of an upgrade (a changed Secret or ConfigMap, before the pods restart) as long as its open connections work, even if new ones would be refused.',
    'The first step waits at most five minutes for a readiness or liveness probe to fail.',
    "The deadline of the first step applies to each unbroken downtime, not to their sum. A workload that the release scales down only has to be ready at the step's end.",
    'In the first step, workers, consumer groups and subscribers only have to work at the end, so they may take longer than the deadline. So may one pod behind a probe whose other pods answer.',
    'A workload that an upgrade adds is not judged in the first step.',
    'Of the controllers that restart pods for a changed Secret, an upgrade knows only Reloader, by its default annotations.',
    'Without `--only-redis`, an upgrade that grows a PersistentVolumeClaim exits with 3 on kind, whose default class cannot expand a volume.',
    'An upgrade that moves pods without a claim to another node pool needs workers for both pools. With required anti-affinity, raise `--nodes`.',
    "Lowered requests do not show whether production has room for an upgrade's larger ones.",
  ],
  'node-stop': [
    "The host's kernel keeps running, so data that Redis wrote but had not yet synced survives. `power-loss` drops that data too.",
  ],
  'node-drain': [
    'Only the pods of Redis servers, Sentinels and proxies are evicted. Your app stays on the node.',
  ],
  loss: [
    "No check judges latency. Up to 10 %, the write outage must fit a failover's budget. Above that, budgets count from the healing.",
    'Packets are dropped at random, so a very short failure timeout may fail one run and pass the next.',
  ],
  delay: [
    'No check judges latency. Above 200 ms, budgets count from the healing, so an app may fail for as long as the delay lasts.',
    'Only IPv4 packets that leave the pod are delayed. The relay needs Perl and `/dev/net/tun`, and its clock ticks every 10 ms.',
  ],
  dns: [
    'Alone, `dns` forces no failover. To test one, follow it with a `master-delete` step that has `overlap: true`.',
    'Your app keeps its DNS, and so does a pod that is created during the fault.',
    'A liveness probe that needs DNS fails the run only if it gives up within about 45 s, or within the `duration` that a step sets. A more patient one gets a warning, unless the step sets a duration.',
  ],
  'busy-script': [
    'Sentinels kill the script once they take the master for down, so the fault may end early. They could not kill a script that has written.',
    'From Redis 7.2 on, the script counts CPU time until the server answers BUSY. On a throttled server, a `duration` below `busy-reply-threshold` then lasts too long and is inconclusive.',
    'An interrupted run does not stop the script, which ends by itself.',
  ],
  'disk-stall': [
    ...disks,
    'A server with only snapshots goes on serving, because only its background saves wait for the disk. Reads from the disk never wait.',
    'On embedded, `disk-stall` needs root.',
  ],
  'disk-full': [
    ...disks,
    '`disk-full` is inconclusive if the run cannot restart the server, as when its last save fails.',
    '`disk-full` waits five minutes for a failing liveness probe to have the server killed. After that it is inconclusive.',
    '`disk-full` can miss a liveness probe whose next attempt is more than a minute away.',
    'The restart in `disk-full` can hide one stuck worker pod if the other pods do its jobs.',
    'An application that never reconnects fails `disk-full`, because the run restarts the server.',
    'The write outage of `disk-full` can come from the restart with which the run checks the files. The report counts it as time in which the run held the fault.',
  ],
  'power-loss': [
    ...disks,
    "ext4 can store a file's new size before its data. After a power loss the append-only file then ends in zeros, and Redis does not start. This depends on timing, so one run may fail and the next pass.",
    'The run syncs the disks once before the load, so `power-loss` spares the files from the first start. Linux also writes unsynced data after about 30 s, so older writes may survive without a sync.',
    '`appendfsync everysec` loses more than 2 s if a sync takes over a second. The run does not measure that, so `power-loss` can fail on a very slow disk of the test machine.',
    'Redis before 7.0.3 does not sync the directory after a snapshot, so a power loss can undo the last one. Such a server may fail one run and pass the next.',
    'A failed save does not fail `power-loss` if a replica takes over with the data.',
  ],
};
