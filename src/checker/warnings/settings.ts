/** Turns the lint rules that the servers' reported settings break into warnings. */
import {
  crashRuleId,
  isRunRule,
  lossRuleIds,
  type RunRuleId,
  runRuleIds,
} from '../../model/setting-rules.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { namingAll, type Warning } from '../../model/verdict/warning.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

const ofLostData = [
  'master-without-persistence',
  'only-copy-not-persisted',
  'no-copy-persisted',
  'master-restarted-empty',
  'empty-replica-promoted',
  'all-copies-stopped',
];
const ofMemory = ['memory-limit-exceeded', 'projected-memory', 'container-oom-killed'];

/** The warnings and causes that already say what a rule would. */
export const saidBy: Readonly<Partial<Record<RunRuleId, readonly string[]>>> = {
  'persistence-off': ofLostData,
  'data-not-persistent': [...ofLostData, 'nodes-conf-lost'],
  [crashRuleId]: ['master-without-persistence'],
  'aof-never-synced': ['unsaved-writes-lost'],
  'full-coverage-required': ['full-coverage-required'],
  'quorum-needs-every-sentinel': ['sentinel-quorum-lost', 'sentinels-below-quorum'],
  'masterauth-missing': ['replica-cannot-sync'],
  'slow-failure-detection': ['slow-failure-detection'],
  'no-write-fence': ['old-master-not-fenced', 'writes-to-old-master'],
  'start-ignores-sentinels': [
    'old-master-not-demoted',
    'master-restarted-empty',
    'restarted-as-master',
    'returned-during-election',
  ],
  'handover-without-pause': ['handover-without-write-pause'],
  'discovery-hides-survivor': ['stale-pod-bootstraps'],
  'rollout-deletes-unready-replicas': ['rollout-deleted-unready-replicas'],
  'no-room-for-fork': ofMemory,
  'limit-without-maxmemory': ofMemory,
};

/** The warnings, and then one for each lint rule that the servers' reported settings break. */
export function withSettingWarnings(
  { events, plan }: RunIndex,
  findings: readonly Finding[],
  warnings: readonly Warning[],
): readonly Warning[] {
  const said = new Set([
    ...warnings.map(({ id }) => id),
    ...findings.map(({ cause }) => cause?.id),
  ]);
  const found = ofKind(events, 'setting-finding').flatMap(({ finding, isLinted }) =>
    isLinted ? [] : finding,
  );
  const ids = new Set([...runRuleIds, ...found.map(({ id }) => id)]);
  // master-without-persistence reports this risk, and knows whether a fault has tested it.
  ids.delete(crashRuleId);
  const added = [...ids].flatMap((id): Warning[] => {
    const all = found.filter((one) => one.id === id);
    const [first] = all;
    const isAllowed = plan.assert.loss === 'any' && lossRuleIds.includes(id);
    const sayers = isRunRule(id) ? (saidBy[id] ?? []) : [id];
    if (!first || isAllowed || sayers.some((other) => said.has(other))) return [];
    const lines = all.flatMap(({ message, evidence }) => [
      ...(message === first.message ? [] : [message]),
      ...evidence,
    ]);
    const objects = new Set(all.flatMap(({ fix }) => fix.place?.object ?? []));
    // The fix's place names a single one.
    const named = namingAll(first.message, objects.size > 1 ? [...objects] : []);
    return [{ ...first, ...named, evidence: shortened(lines) }];
  });
  return [...warnings, ...added];
}
