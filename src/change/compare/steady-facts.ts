/**
 * All that a run or the files establish beside the checks. Each fact and each warning is either
 * compared between the two sides of a change, or excused with a reason. Pure.
 */
import type { FailoverFacts } from '../../checker/failover-facts.ts';
import type { WarningId } from '../../checker/warnings/catalogue.ts';
import type { RunRuleId } from '../../model/setting-rules.ts';
import type { Regression } from '../result.ts';
import {
  type Comparer,
  furtherSymptoms,
  graceUsedUp,
  handoverGone,
  hookFails,
  largerLoss,
  laterReadiness,
  lostSafeguards,
  newlyBrokenRules,
  slowerDetection,
} from './regressions.ts';

type Fact = keyof FailoverFacts | WarningId | RunRuleId;

type Row = { readonly facts: readonly Fact[] } & (
  | { readonly compare: Comparer }
  | { readonly excuse: string }
);

const compared = (compare: Comparer, ...facts: readonly Fact[]): Row => ({ facts, compare });
const excused = (excuse: string, ...facts: readonly Fact[]): Row => ({ facts, excuse });

// biome-ignore format: a row is easier to survey with several facts in each line
export const steadyFacts: readonly Row[] = [
  compared(handoverGone, 'stops', 'prestop-hook-without-handover'),
  compared(graceUsedUp, 'prestop-hook-over-grace', 'sigterm-without-effect'),
  compared(hookFails, 'prestop-hook-failed'),
  compared(slowerDetection, 'timers', 'slow-failure-detection'),
  compared(laterReadiness, 'elects', 'replicaWorkloads', 'readiness-delays-clients'),
  compared(largerLoss, 'masters', 'hasReplicas', 'crash-loses-data'),
  compared(newlyBrokenRules, 'brokenRules', 'idleRules', 'keepsData', 'masterauth-missing',
    'quorum-needs-every-sentinel', 'persistence-off', 'data-not-persistent', 'no-write-fence',
    'master-without-persistence'),
  compared(lostSafeguards),
  compared(furtherSymptoms, 'symptoms', 'hasMissedReturn'),
  excused('measured seconds depend on the machine',
    'outageMs', 'route-late', 'replica-left-behind', 'slow-endpoint-switch', 'master-service-empty',
    'hanging-connection', 'worker-pod-idle', 'slow-command', 'joint-group-outage',
    'connection-after-release'),
  excused('the rule of blame takes an open race for a failure, and repeats it',
    'second-master', 'start-ignores-sentinels'),
  excused('a run shows it only by chance, and a check fails where it does harm',
    'stale-reads', 'app-restarted', 'workload-restarted', 'restarted-by-liveness',
    'liveness-probe-failing', 'unrelated-disruption', 'sentinel-election-lost', 'sentinel-reset',
    'sentinel-tilt-without-dns', 'stale-announced-address', 'stale-sentinel-replicas',
    'master-without-slots', 'slots-still-migrating', 'keys-misplaced', 'persistence-failed',
    'snapshot-not-loaded', 'replacement-before-save', 'connection-missing'),
  excused("the comparison of the clients' routes decides",
    'route-broken', 'route-degraded', 'route-single-seed', 'client-password-unused',
    'app-may-reach-replica', 'app-service-without-endpoint', 'service-without-endpoint',
    'service-without-listener'),
  excused('lint reads it from the files of both sides, and fail-on decides',
    'backup-copies-live-aof', 'entrypoint-skips-chown', 'image-withdrawn', 'proxy-cuts-idle',
    'servers-share-folder', 'handover-without-pause', 'handover-without-wait',
    'discovery-hides-survivor', 'rollout-deletes-unready-replicas'),
  excused('it may be a deliberate choice',
    'aof-never-synced', 'full-coverage-required', 'no-automatic-failover', 'replica-differs',
    'config-not-loaded', 'setting-without-effect', 'keys-command', 'any-loss-with-persistence'),
  excused("it depends on production's nodes, data or load, which the test does not have",
    'shard-not-spread', 'masters-not-spread', 'sentinels-not-spread', 'memory-limit-exceeded',
    'no-room-for-fork', 'limit-without-maxmemory', 'evicting-before-fault', 'connections-growing',
    'unevictable-keys-growing', 'data-exceeds-claim', 'projected-load-time', 'projected-save-time',
    'projected-backlog', 'projected-output-buffer', 'projected-memory', 'projected-maxmemory',
    'projected-claim-size'),
  excused('only an upgrade has it, so the base has no counterpart',
    'base-loses-data', 'server-keeps-old-values', 'settings-not-compared'),
  excused('it is about the test, and not about the set-up',
    'not-confined', 'password-assumed-equal', 'nothing-projected', 'generator-lost'),
];

export function regressionsOf(...sides: Parameters<Comparer>): readonly Regression[] {
  return steadyFacts.flatMap((row) => ('compare' in row ? row.compare(...sides) : []));
}
