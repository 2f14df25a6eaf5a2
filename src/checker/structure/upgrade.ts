import type { ServiceEvent, UpgradeEvent, WorkloadRolloutEvent } from '../../model/event/fault.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { judgeOperator, type OperatorJudgement } from './operator-rollout.ts';
import { judgeWorkload, type RolloutOutcome } from './rollout.ts';

/**
 * `upgrade-accepted`: the API server accepted the new set-up, and afterwards every server accepts
 * its password, every other workload that it rolls is ready again, and every Service that reached
 * Redis still does. Null for a fault that applied no new set-up.
 */
export function upgradeFinding(
  { events }: Pick<RunIndex, 'events'>,
  fault: Pick<IndexedFault, 'id'>,
): Finding | null {
  // A second event says that Helm, a hook or a Job failed after the rollout had begun.
  const [upgrade, failed] = ofKind(events, 'rollout').filter(({ faultId }) => faultId === fault.id);
  if (!upgrade) return null;
  const { refusal, changes, newPassword, hidden } = upgrade;
  const result = (
    verdict: Finding['verdict'],
    observed: string,
    lines: readonly string[] = [],
  ): Finding => ({
    id: 'upgrade-accepted',
    verdict,
    expected: `the API server accepts the new set-up${newPassword ? ', and every server its new password' : ''}`,
    observed,
    evidence: shortened([...lines, ...changes]),
    faultId: fault.id,
  });
  if (upgrade.hookFailed) {
    const stopped = result('fail', `a hook failed: ${refusal}`);
    const expected = "the upgrade's hooks succeed";
    return { ...stopped, expected, symptoms: [{ kind: 'upgrade-hook-failed' }] };
  }
  if (refusal !== null) {
    const who = upgrade.byHelm ? 'Helm' : 'the API server';
    const refused = result('fail', `${who} refused the change: ${refusal}`);
    const headline = `${who === 'Helm' ? who : 'The API server'} refused the upgrade`;
    return { ...refused, headline, symptoms: [{ kind: 'change-refused' }] };
  }
  if (failed) {
    const late = result('fail', `the rollout began, but the upgrade failed: ${failed.refusal}`);
    if (!failed.hookFailed) return late;
    const expected = "the upgrade's hooks and Jobs succeed";
    const headline = 'A hook or Job failed after the rollout had begun';
    return { ...late, expected, headline, symptoms: [{ kind: 'upgrade-hook-failed' }] };
  }
  const logins = ofKind(events, 'login').filter(({ faultId }) => faultId === fault.id);
  const rejections = logins
    .filter(({ accepted }) => accepted === false)
    .map(({ pod, answer }) => `${pod} rejects the new password: ${answer}`);
  if (rejections[0] !== undefined) {
    const rejected = result('fail', rejections[0], rejections);
    return { ...rejected, symptoms: [{ kind: 'new-password-rejected' }] };
  }
  const workloads = judgeWorkloads(
    ofKind(events, 'workload-rollout').filter(({ faultId }) => faultId === fault.id),
  );
  const rollsOut = 'every workload that was ready before the upgrade is ready in the new set-up';
  if (workloads.broken[0] !== undefined) {
    const stuck = result('fail', workloads.broken[0], workloads.broken);
    return { ...stuck, expected: rollsOut, symptoms: [{ kind: 'rollout-stuck' }] };
  }
  const operator = upgrade.operator && judgeOperator(events, upgrade.operator);
  const ofOperator = (
    verdict: Finding['verdict'],
    { observed, evidence }: OperatorJudgement,
  ): Finding => ({
    ...result(verdict, observed, evidence),
    expected: 'the operator carries the change out',
  });
  if (operator?.outcome === 'broken') {
    return { ...ofOperator('fail', operator), headline: "The operator's rollout did not finish" };
  }
  // A new operator that did not start has ignored nothing.
  if (operator?.outcome === 'ignored' && workloads.undecided.length === 0) {
    return { ...ofOperator('fail', operator), symptoms: [{ kind: 'change-ignored' }] };
  }
  const { removed = [] } = upgrade.operator ?? {};
  const services = judgeServices(
    ofKind(events, 'service').filter(
      ({ faultId, service }) => faultId === fault.id && !removed.includes(service),
    ),
  );
  const expected = 'every Service that reached Redis before the upgrade reaches it afterwards';
  if (services.broken[0] !== undefined) {
    const broken = result('fail', services.broken[0], services.broken);
    return { ...broken, expected, symptoms: [{ kind: 'service-broken' }] };
  }
  if (services.undecided[0] !== undefined) {
    return { ...result('inconclusive', services.undecided[0], services.undecided), expected };
  }
  if (workloads.undecided[0] !== undefined) {
    const undecided = result('inconclusive', workloads.undecided[0], workloads.undecided);
    return { ...undecided, expected: rollsOut };
  }
  const unanswered = logins.find(({ accepted }) => accepted === null);
  if (unanswered) {
    const { pod, answer } = unanswered;
    return result('inconclusive', `the new password could not be tried on ${pod}: ${answer}`);
  }
  if (newPassword && logins.length === 0) {
    return result('inconclusive', 'the new password was not tried');
  }
  if (operator && operator.outcome !== 'done') return ofOperator('inconclusive', operator);
  if (hidden?.undecided[0] !== undefined) {
    const undecided = result('inconclusive', hidden.undecided[0]);
    return { ...undecided, expected: 'the run makes every change that production would' };
  }
  const applied =
    changes.length === 0 ? 'the two set-ups are identical' : 'the new set-up was applied';
  const passed = result(
    'pass',
    `${applied}${newPassword ? ', and every server accepts the new password' : ''}${operator ? `; ${operator.observed}` : ''}`,
    [...(operator?.evidence ?? []), ...workloads.working, ...services.working],
  );
  const notes = [
    ...(hidden?.assumed ?? []),
    ...restartNotes(upgrade),
    ...workloads.untested,
    ...removed.map((name) => `the operator deleted Service ${name}`),
    ...(operator?.note ? [operator.note] : []),
  ];
  const exemptions: Finding['exemptions'] = ofKind(events, 'workload-rollout')
    .filter(({ faultId, stage, ready }) => faultId === fault.id && stage === 'before' && !ready)
    .map(({ workload }) => ({
      type: 'down-before',
      subject: { kind: 'workload', name: workload },
      reason: 'it was not ready before the upgrade',
    }));
  return notes.length === 0 ? passed : { ...passed, note: notes.join('; '), exemptions };
}

/** Where the run's restarts differ from production's, or leave a change untested. */
function restartNotes({ changes, restarted, notRestarted = [] }: UpgradeEvent): readonly string[] {
  const ofRestart =
    changes.length === 0
      ? `the two set-ups are identical, so the run only restarted ${restarted.join(', ')}`
      : `the run restarted ${restarted.join(', ')}, whose pod template did not change; in production the change takes effect only when the pods next restart`;
  const ofOthers = `the run did not restart ${notRestarted.join(', ')}, so it does not show that the changed configuration works there`;
  return [
    ...(restarted.length > 0 ? [ofRestart] : []),
    ...(notRestarted.length > 0 ? [ofOthers] : []),
  ];
}

type ServiceOutcome = 'working' | 'broken' | 'undecided';

/** One line for each workload without a server that the upgrade rolled. */
function judgeWorkloads(
  events: readonly WorkloadRolloutEvent[],
): Readonly<Record<RolloutOutcome, readonly string[]>> {
  const lines: Record<RolloutOutcome, string[]> = {
    working: [],
    broken: [],
    undecided: [],
    untested: [],
  };
  for (const before of events.filter(({ stage }) => stage === 'before')) {
    const after = events.find(
      ({ stage, workload }) => stage === 'after' && workload === before.workload,
    );
    const [outcome, text] = judgeWorkload(before, after);
    lines[outcome].push(`${before.workload} ${text}`);
  }
  return lines;
}

/** One line for each port that reached Redis before the upgrade, or may have. */
function judgeServices(
  events: readonly ServiceEvent[],
): Readonly<Record<ServiceOutcome, readonly string[]>> {
  const lines: Record<ServiceOutcome, string[]> = { working: [], broken: [], undecided: [] };
  for (const before of events.filter(({ stage }) => stage === 'before')) {
    const after = events.find(
      ({ stage, service, portBefore }) =>
        stage === 'after' && service === before.service && portBefore === before.port,
    );
    const [outcome, text] = judgeService(before, after);
    lines[outcome].push(`Service ${before.service} ${text}`);
  }
  return lines;
}

function judgeService(
  before: ServiceEvent,
  after: ServiceEvent | undefined,
): readonly [ServiceOutcome, string] {
  if (before.reached === null) {
    return ['undecided', `could not be tried before the upgrade: ${before.answer}`];
  }
  if (after === undefined) return ['undecided', 'was not tried after the upgrade'];
  const { reached, port, answer, serversUnready } = after;
  if (reached === null) return ['undecided', `could not be tried after the upgrade: ${answer}`];
  if (reached) return ['working', `still reaches Redis, at port ${port}`];
  if (serversUnready) {
    return ['undecided', `does not reach Redis, but not every server is ready: ${answer}`];
  }
  const where = port === null || port === before.port ? '' : ` at port ${port}`;
  return [
    'broken',
    `reached Redis at port ${before.port} before the upgrade, and no longer does${where}: ${answer}`,
  ];
}
