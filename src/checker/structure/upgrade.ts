import type { ServiceEvent, UpgradeEvent } from '../../model/event/fault.ts';
import type { Finding } from '../../model/finding.ts';
import { shortened } from '../evidence.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/**
 * `upgrade-accepted`: the API server accepted the new set-up, and afterwards every server accepts
 * its password and every Service that reached Redis still does. Null for a fault that applied no new
 * set-up.
 */
export function upgradeFinding(
  { events }: Pick<RunIndex, 'events'>,
  fault: Pick<IndexedFault, 'id'>,
): Finding | null {
  // A second event says that Helm failed after the rollout had begun.
  const [upgrade, failed] = ofKind(events, 'rollout').filter(({ faultId }) => faultId === fault.id);
  if (!upgrade) return null;
  const { refusal, changes, newPassword } = upgrade;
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
    const stopped = result('fail', `a hook of the chart failed: ${refusal}`);
    const expected = "the chart's upgrade hooks succeed";
    return { ...stopped, expected, symptoms: [{ kind: 'upgrade-hook-failed' }] };
  }
  if (refusal !== null) {
    const who = refusal.startsWith('helm upgrade') ? 'Helm' : 'the API server';
    const refused = result('fail', `${who} refused the change: ${refusal}`);
    return { ...refused, symptoms: [{ kind: 'change-refused' }] };
  }
  if (failed) return result('fail', `the rollout began, but Helm failed: ${failed.refusal}`);
  const logins = ofKind(events, 'login').filter(({ faultId }) => faultId === fault.id);
  const rejections = logins
    .filter(({ accepted }) => accepted === false)
    .map(({ pod, answer }) => `${pod} rejects the new password: ${answer}`);
  if (rejections[0] !== undefined) {
    const rejected = result('fail', rejections[0], rejections);
    return { ...rejected, symptoms: [{ kind: 'new-password-rejected' }] };
  }
  const services = judgeServices(
    ofKind(events, 'service').filter(({ faultId }) => faultId === fault.id),
  );
  const expected = 'every Service that reached Redis before the upgrade reaches it afterwards';
  if (services.broken[0] !== undefined) {
    const broken = result('fail', services.broken[0], services.broken);
    return { ...broken, expected, symptoms: [{ kind: 'service-broken' }] };
  }
  if (services.undecided[0] !== undefined) {
    return { ...result('inconclusive', services.undecided[0], services.undecided), expected };
  }
  const unanswered = logins.find(({ accepted }) => accepted === null);
  if (unanswered) {
    const { pod, answer } = unanswered;
    return result('inconclusive', `the new password could not be tried on ${pod}: ${answer}`);
  }
  if (newPassword && logins.length === 0) {
    return result('inconclusive', 'the new password was not tried');
  }
  const applied =
    changes.length === 0 ? 'the two set-ups are identical' : 'the new set-up was applied';
  const passed = result(
    'pass',
    `${applied}${newPassword ? ', and every server accepts the new password' : ''}`,
    services.working,
  );
  const notes = restartNotes(upgrade);
  return notes.length === 0 ? passed : { ...passed, note: notes.join('; ') };
}

/** Where the run's restarts differ from production's, or leave a change untested. */
function restartNotes({ changes, restarted, notRestarted = [] }: UpgradeEvent): readonly string[] {
  const ofRestart =
    changes.length === 0
      ? `the two set-ups are identical, so the run only restarted ${restarted.join(', ')}`
      : `the run restarted ${restarted.join(', ')}, whose pod template did not change; in production the change takes effect only when the pods next restart`;
  const ofOthers = `the run did not restart ${notRestarted.join(', ')}, so it does not show that the changed configuration works there; a checksum annotation on the pod template rolls it`;
  return [
    ...(restarted.length > 0 ? [ofRestart] : []),
    ...(notRestarted.length > 0 ? [ofOthers] : []),
  ];
}

type ServiceOutcome = 'working' | 'broken' | 'undecided';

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
