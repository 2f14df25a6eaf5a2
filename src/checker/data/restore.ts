/** Judges a backup and its restore after a fault that destroyed every copy of a shard. */
import { isDrill, traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { acknowledgesAs, masteredShard } from '../../model/fault.ts';
import { wantsFailure } from '../../model/fault-step.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { isAcknowledged } from '../history.ts';
import { type EventOf, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { allowsAnyLoss, anyLossOf } from './allowed-loss.ts';
import { dataExemption } from './exemptions.ts';
import type { LossWindow } from './loss-window.ts';

type DrillJob = EventOf<'drill-job'>;

/** The shards of which the fault deleted every server with its claim. */
export function destroyedShards(fault: IndexedFault): readonly string[] {
  if (!traitsOf(fault).takesClaim || fault.injectedUs === null) return [];
  const hits = (shard: string) => fault.targets.filter((one) => one.shard === shard).length;
  return fault.expectation.shards
    .filter(({ name, members }) => traitsOf(fault).class === 'all' || hits(name) >= members.length)
    .map(({ name }) => name);
}

export function drillJobOf(
  { events }: Pick<RunIndex, 'events'>,
  { id }: IndexedFault,
  task: DrillJob['task'],
): DrillJob | undefined {
  return ofKind(events, 'drill-job').find((job) => job.faultId === id && job.task === task);
}

/** Every write that was acknowledged before this moment must be back. */
function promisedUntilUs(run: RunIndex, fault: IndexedFault, lossMs: number): number {
  return drillJobOf(run, fault, 'backup')?.fromUs ?? fault.beginUs - lossMs * 1000;
}

/**
 * What `assert.restoreLoss` allows: the writes that the backup need not have, and those that the
 * new servers took before a restore Job had replaced their data.
 */
export function restoreWindows(run: RunIndex, { fault, victims }: FaultAccount): LossWindow[] {
  const lossMs = run.plan.assert.restoreLossMs;
  if (lossMs === undefined) return [];
  const destroyed = destroyedShards(fault);
  const restore = drillJobOf(run, fault, 'restore');
  const since = drillJobOf(run, fault, 'backup')
    ? 'since the backup began'
    : `in the ${formatMs(lossMs)} before every copy was destroyed`;
  return victims.flatMap(({ target }): LossWindow[] => {
    const shard = masteredShard(target);
    if (shard === null || !destroyed.includes(shard)) return [];
    // A replica may take over from a master that stops first.
    const endsUs = victims.map(({ moments }) => moments.stoppedUs ?? 0);
    const toUs = Math.max(fault.injectedUs ?? 0, ...endsUs);
    const lost: LossWindow = {
      faultId: fault.id,
      fromUs: promisedUntilUs(run, fault, lossMs),
      toUs,
      node: acknowledgesAs(target),
      hadKey: (key) => run.covers(shard, key),
      text: since,
      copiedAt: () => ({ copied: 'no' }),
    };
    if (!restore) return [lost];
    const text = 'before the restore ended';
    return [lost, { ...lost, fromUs: toUs, toUs: restore.atUs, node: null, text }];
  });
}

const expected =
  'the backup and its restore complete, and no more is lost than assert.restoreLoss allows';

/** `backup-restored`. Whether each key and write is back is for the checks of the data. */
export function restoreFindings(run: RunIndex, dataFindings: readonly Finding[]): Finding[] {
  const jobs = ofKind(run.events, 'drill-job');
  const failed = jobs.filter(({ outcome }) => outcome !== 'complete');
  if (failed.length > 0) return failed.map(jobFailure);
  const { faults, assert } = run.plan;
  if (!isDrill(run.plan)) return [];
  // If a check of the data has failed, that finding already gives the verdict and the cause.
  if (dataFindings.some(({ verdict, id }) => verdict === 'fail' && id !== 'one-owner')) return [];
  const hasPromise = (faults.backup ?? faults.restore ?? assert.restoreLossMs) !== undefined;
  return run.faults.flatMap((fault) => {
    if (isNewerThanFault(run, fault)) {
      return finding(
        fault.id,
        'inconclusive',
        'even the last writes before the fault came back, so the backup was made while the pods stopped, which a lost disk does not allow; turn off the hook or sidecar that saves then',
      );
    }
    if (destroyedShards(fault).length > 0) return hasPromise ? judgeAge(run, fault) : [];
    if (!jobs.some(({ faultId }) => faultId === fault.id)) return [];
    return finding(fault.id, 'inconclusive', 'a replica kept the data, so no restore was shown');
  });
}

const afterRestart = {
  reverted: "had the backup's data again, without a newer write",
  lost: 'had lost the restored data',
  unread: 'could not be read',
} as const;

/** `backup-restored` for the restart that ends a drill; null for a run without one. */
export function restartFinding(run: RunIndex): Finding | null {
  const [restart] = ofKind(run.events, 'drill-restart');
  if (!restart) return null;
  const { outcome, canaries } = restart;
  const result = (verdict: Finding['verdict'], observed: string): Finding => ({
    id: 'backup-restored',
    verdict,
    expected: 'data on a claim does not revert to the backup when the restored servers restart',
    observed,
    evidence: [],
  });
  if (outcome === 'skipped') {
    if (wantsFailure(run.plan)) return null;
    return result('inconclusive', 'the restored servers were not healthy, so none was restarted');
  }
  const problems = canaries.flatMap(({ pod, value }) =>
    value === 'kept' ? [] : `${pod ?? 'a master'} ${afterRestart[value]}`,
  );
  if (outcome === 'unrecovered') problems.unshift('the set-up did not recover');
  if (problems.length === 0)
    return result('pass', 'a write after the restore survived a restart of all servers');
  const seen = `after a restart of all servers, ${[...new Set(problems)].join('; ')}`;
  const mayLose = allowsAnyLoss(run);
  const reverted = canaries.filter(({ value }) => value === 'reverted' && !mayLose);
  if (reverted.some(({ wasOnClaim }) => wasOnClaim)) {
    const headline = 'A restart replaced newer data with the backup';
    return { ...result('fail', seen), headline, symptoms: [{ kind: 'reverted-to-backup' }] };
  }
  const isClaimed = run.plan.faults.claims.includes('all');
  const hasLoss = canaries.some(({ value }) => value === 'lost' || value === 'reverted');
  // The restart of a lone server takes only one pod.
  const isLone = run.faults.at(-1)?.expectation.nodeCount === 1;
  const mustRecover = isClaimed || (isLone && run.plan.faults.claims.includes('one-pod'));
  if ((mustRecover && outcome === 'unrecovered') || (isClaimed && hasLoss && !mayLose)) {
    const headline = 'The restored servers did not survive a restart';
    return { ...result('fail', seen), headline, symptoms: [{ kind: 'restart-not-survived' }] };
  }
  if (reverted.some(({ wasOnClaim }) => wasOnClaim === null)) {
    return result(
      'inconclusive',
      `${seen}; to show whether a claim had that write, allow CONFIG GET and BGSAVE in the test`,
    );
  }
  if (outcome === 'recovered' && canaries.some(({ value }) => value === 'unread')) {
    return result('inconclusive', seen);
  }
  const why = 'the plan does not require Redis to survive that (--claims one-pod,all does)';
  const exemption =
    (isClaimed && anyLossOf(run)?.exemption) ||
    dataExemption('unclaimed-loss', 'the data after a restart of all servers', why);
  const note = `${seen}; ${exemption.reason}`;
  return { ...result('pass', note), note, exemptions: [exemption] };
}

function finding(faultId: string, verdict: Finding['verdict'], observed: string): Finding {
  return { id: 'backup-restored', faultId, verdict, expected, observed, evidence: [] };
}

/** If the host stalled for this share of a Job's time, the stalls may have kept the Job from ending. */
const stalledShare = 0.25;

function rewritesText({ rewrites }: DrillJob): string {
  return rewrites
    ? `; append-only files were rewritten during the backup (${rewrites} in all)`
    : '';
}

function jobFailure(job: DrillJob): Finding {
  const { faultId, task, object, outcome, fromUs, atUs, lines } = job;
  const isLate = outcome === 'running';
  const period = { fromUs, toUs: atUs };
  const how = `${isLate ? 'had not ended' : 'failed'} after ${formatMs((atUs - fromUs) / 1000)}`;
  const ofBackup: Symptom['kind'] = isLate ? 'backup-unfinished' : 'backup-failed';
  const { faultId: _, ...ofRun } = finding(faultId, 'fail', `${object} ${how}${rewritesText(job)}`);
  return {
    ...ofRun,
    // No fault follows a backup that did not complete.
    ...(task === 'restore' && { faultId }),
    evidence: lines,
    ...(isLate && {
      dependsOnHost: [{ kind: 'share', period, share: stalledShare, name: 'that time' }],
    }),
    symptoms: [{ kind: task === 'backup' ? ofBackup : 'restore-failed' }],
  };
}

function destroyedKeys(run: RunIndex, fault: IndexedFault): readonly string[] {
  const shards = destroyedShards(fault);
  return run.keys.filter((key) => shards.some((shard) => run.covers(shard, key)));
}

/** The load never pauses, so a backup from before the fault lacks the load's last writes. */
function isNewerThanFault(run: RunIndex, fault: IndexedFault): boolean {
  const keys = destroyedKeys(run, fault);
  const hasLastWrite = (key: string): boolean => {
    const newestUs = newestRestoredUs(run, fault, key);
    const lostUs = [...run.acknowledgedUs(key)].find((atUs) => atUs > newestUs);
    return Number.isFinite(newestUs) && (lostUs === undefined || lostUs > fault.beginUs);
  };
  return keys.length > 0 && keys.every(hasLastWrite);
}

function judgeAge(run: RunIndex, fault: IndexedFault): Finding {
  const { restoreLossMs: lossMs } = run.plan.assert;
  const backup = drillJobOf(run, fault, 'backup');
  const result = (verdict: Finding['verdict'], text: string) => finding(fault.id, verdict, text);
  const keys = destroyedKeys(run, fault);
  const untilUs = promisedUntilUs(run, fault, lossMs ?? 0);
  if (keys.some((key) => (run.acknowledgedUs(key)[0] ?? untilUs) >= untilUs)) {
    const old = backup ? 'the backup' : formatMs(lossMs ?? 0);
    return result(
      'inconclusive',
      `no write was older than ${old}, so none had to come back; give the fault a longer pause`,
    );
  }
  // The shard with the oldest backup decides.
  const newestUs = Math.min(...keys.map((key) => newestRestoredUs(run, fault, key)));
  if (!Number.isFinite(newestUs)) {
    return result('inconclusive', 'without a ledger of the writes, the restore has no known age');
  }
  const ageMs = Math.max(0, fault.beginUs - newestUs) / 1000;
  const age = `the newest restored write was ${formatMs(ageMs)} old`;
  const passed = (note: string) => ({ ...result('pass', note), note });
  if (!backup) return passed(`${age}; how often a backup is made was not judged`);
  if (lossMs === undefined) return passed(age);
  const gapMs = backup.longestGapMs ?? null;
  const sum =
    gapMs === null
      ? `${age}, but ${backup.object} is suspended or never due`
      : `${age}; with up to ${formatMs(gapMs)} between two backups, ${formatMs(ageMs + gapMs)} may be lost (allowed: ${formatMs(lossMs)})`;
  if (gapMs !== null && ageMs + gapMs <= lossMs) return passed(`${sum}${rewritesText(backup)}`);
  return { ...result('fail', sum), symptoms: [{ kind: 'backup-too-rare' }] };
}

/** When the last write from before the fault that is in the final ledger was acknowledged. */
function newestRestoredUs(
  { history, ledgers }: RunIndex,
  fault: IndexedFault,
  key: string,
): number {
  let newestUs = Number.NEGATIVE_INFINITY;
  for (const entry of ledgers.entriesOf(key) ?? []) {
    if (!isAcknowledged(history, entry) || (history.startUs[entry] ?? 0) > fault.beginUs) continue;
    newestUs = Math.max(newestUs, history.endUs[entry] ?? 0);
  }
  return newestUs;
}
