/**
 * Every reason for which a check may leave out a subject or data, with its bound: where the exemption
 * ends, and what is judged all the same. A check that does not apply to the topology needs none.
 */
export const exemptionBounds = {
  existing: 'Only with --existing, where the run does not own the workloads',
  undeclared: 'Only a workload that the manifests do not have',
  unrelated:
    'Only while it neither names this Redis, is seen connected, nor fails with a Redis error',
  'unrelated-down': 'Only while nothing ties it to Redis, not even its last lines',
  displaced: 'Only the time that it was down; it must work at the end of the run',
  upgraded: 'Only during the upgrade, which must roll out what it keeps',
  'down-before': 'Only that fault; a client of Redis must work at the end of the run',
  'no-baseline': 'Only in a fault at whose beginning it was not working',
  'back-off': 'Only after an outage without a budget; it must work at the end of the run',
  'work-unseen':
    'Only whether it uses Redis again; it must stay ready, and its log is still judged',
  'idle-job': 'Only a Job or CronJob that did no successful work around the fault',
  'redis-down': 'Only while Redis itself is down or late, which its own checks report',
  unwatched:
    'Only what the run could not read, or took for a part of Redis; all that it did read is judged',
  'other-shard': 'Only a subscriber on servers that no fault hit',
  'channel-replaced': 'Only if a new channel has a like name and stays; never one in --subscribers',
  'loss-allowed': 'Only with --loss any; changed values and duplicates still fail',
  'loss-of-base':
    "Only when a pull request's upgrade replaces a single server whose data ends with its pod; changed values and duplicates still fail",
  'transient-keys': 'Only keys that came and went without a fault; the key count is still judged',
  'keys-in-use':
    'Only up to half of a sample, or one of fewer than 20 keys, that other clients may have removed',
  'evicted-keys': 'Only as many keys as a server may have evicted; changed values still fail',
  'unclaimed-loss': 'Only after a fault that the plan does not require Redis to survive',
  'unread-data':
    'Never the canary keys, the load, or the masters of a data set that --data asks for',
  'route-unknown': 'Only a left-out client whose routes cannot be tried or never worked',
  'route-excused': 'Only the failure; the route that fell is a warning',
  'route-untimed': 'Only its outage in that fault; the route is still tried after the recovery',
  'route-login':
    'Only its login, its rights, its use of TLS or its master name; the rest of its route is tried',
  'route-policy': 'Only what the policy allows; the route is tried as if there were none',
  'stand-in-input': "Only an exporter that embedded's stand-in cannot play; kind runs the real one",
  'unknown-flag': 'Only what that flag means; roles, known flags and the failover are still judged',
  'stand-in-password':
    'Only whether its password is right; one from another place in a secret store is inconclusive',
} as const satisfies Readonly<Record<string, string>>;

export type ExemptionType = keyof typeof exemptionBounds;
