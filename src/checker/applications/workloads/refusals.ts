import { formatMs } from '../../../model/duration.ts';
import { isLoginRefusal } from '../../../rules/workloads/redis-error.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { standInDoubt } from '../stand-in-refusal.ts';
import type { Outcome } from './outcome.ts';

/** A client may work in spite of these: it follows, falls back, or can do without the command. */
const survivable: readonly string[] = ['MOVED', 'NOSCRIPT', 'NOPERM'];

export const howToLeaveOut =
  'to test without it, leave it out of the manifests, or use --only-redis and do not --include it';

/** The result of a workload whose pod still logged refusals at a fault's deadline; null without any. */
export function ofRefusal(
  run: Pick<RunIndex, 'events' | 'plan'>,
  name: string,
  faultId: string,
): Outcome | null {
  const refusal = ofKind(run.events, 'workload-refused')
    .filter((one) => one.faultId === faultId && one.workload === name)
    // A refusal that these servers did not count came from another Redis, unless a proxy or a
    // Sentinel refused the login.
    .find(({ counted, error }) => counted !== 0 || isLoginRefusal(error));
  if (refusal === undefined) return null;
  const { pod, error, lines, counted, sinceUs, atUs } = refusal;
  const evidence = lines.map((line) => `${pod}: ${line}`);
  const text = `still logged ${error} in ${pod} ${formatMs((atUs - sinceUs) / 1000)} after Redis had recovered`;
  const standIn = standInDoubt(run, error);
  if (standIn === null && counted && !survivable.includes(error)) {
    const confirmed = `${text}, and the servers counted ${counted} such replies`;
    return { verdict: 'fail', text: confirmed, how: 'refused', error, evidence };
  }
  const why = counted ? 'it may work all the same' : "the servers' INFO does not confirm that";
  const doubted = standIn ? `${text}; ${standIn}` : `${text}, but ${why}; ${howToLeaveOut}`;
  return { verdict: 'inconclusive', text: doubted, doubt: 'ambiguous', evidence };
}
