import type { Report } from '../../model/report.ts';
import type { CheckId } from '../../model/verdict/finding.ts';

/** The checks that show whether a replaced pod is part of the set-up again. */
const rejoinChecks: readonly CheckId[] = [
  'ip-rewrite',
  'identity-kept',
  'topology-converged',
  'replication-restored',
  'single-master',
  'sentinels-agree',
  'no-ghosts',
];

/** Worst first. */
const results = [
  { verdict: 'fail', answer: 'Unhealthy', tone: 'bad', verb: 'failed' },
  { verdict: 'inconclusive', answer: 'Inconclusive', tone: 'open', verb: 'lacked evidence' },
  { verdict: 'pass', answer: 'Healthy', tone: 'good', verb: 'passed' },
] as const;

/** The worst result after a server came back at another address; null when none did. */
export function addressAnswer({ faults, checks, warnings }: Report) {
  const moved = faults.filter(
    ({ target, oldIp, newIp }) => target.role !== 'proxy' && oldIp && newIp && oldIp !== newIp,
  );
  const judged = rejoinChecks
    .flatMap((id) => checks.filter((check) => check.id === id))
    .filter(({ faultId }) => moved.some(({ id }) => id === faultId));
  const result = results.find(({ verdict }) => judged.some((one) => one.verdict === verdict));
  const check = judged.find(({ verdict }) => verdict === result?.verdict);
  const shown = moved.find(({ id }) => id === check?.faultId) ?? moved[0];
  if (!shown) return null;
  const move = `${shown.target.pod} moved from ${shown.oldIp} to ${shown.newIp}`;
  if (!result || !check) return { answer: 'Not judged', tone: 'open', more: move } as const;
  const stale = warnings?.find(({ id }) => id === 'stale-announced-address');
  const caveat = check.verdict === 'pass' && stale ? `, but see ${stale.id}` : '';
  // The pod's return may be what failed the fault, as when the pod comes back as a second master.
  if (check.verdict === 'pass' && moved.some(({ verdict }) => verdict === 'fail'))
    return { answer: 'Rejoined', more: `${move}; ${check.id} passed${caveat}` };
  return {
    answer: result.answer,
    tone: check.expectedRed || caveat ? ('open' as const) : result.tone,
    more: `${move}; ${check.id} ${result.verb}${caveat}`,
  };
}
