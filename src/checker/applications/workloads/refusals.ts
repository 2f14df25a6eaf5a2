/** Judges a workload that still logs errors of Redis after the recovery. */
import { isLoginRefusal, noConnection } from '../../../expectations/workloads/redis-error.ts';
import { formatMs } from '../../../model/duration.ts';
import { type EventOf, ofKind, type RunIndex } from '../../run-index.ts';
import { standInDoubt } from '../stand-in-refusal.ts';
import type { Outcome } from './outcome.ts';

/** A client may work in spite of these: it follows, falls back, or can do without the command. */
const survivable: readonly string[] = ['MOVED', 'NOSCRIPT', 'NOPERM', 'ERR AUTH'];

export const howToLeaveOut = 'to test without it, leave it out with --exclude KIND/NAME';

/** The result of a workload whose pod still logged refusals at a fault's deadline; null without any. */
export function judgeRefusal(
  run: Pick<RunIndex, 'events' | 'plan'>,
  name: string,
  faultId: string,
): Outcome | null {
  const refusal = refusalsOf(run.events, name).find((one) => one.faultId === faultId);
  if (refusal === undefined) return null;
  const { pod, error, lines, counted, sinceUs, atUs } = refusal;
  const evidence = lines.map((line) => `${pod}: ${line}`);
  const text = `still logged ${error} in ${pod} ${formatMs((atUs - sinceUs) / 1000)} after Redis had recovered`;
  if (error === noConnection) {
    const unreached = `${text}, and was not seen connected to a master (${lines.at(-1)}); check the address that it dials; ${howToLeaveOut}`;
    return { verdict: 'inconclusive', text: unreached, doubt: 'ambiguous', evidence };
  }
  const standIn = standInDoubt(run, error);
  if (standIn === null && counted && !survivable.includes(error)) {
    const confirmed = `${text}, and the servers counted ${counted} such replies`;
    return { verdict: 'fail', text: confirmed, how: 'refused', error, evidence };
  }
  const why = counted ? 'it may work all the same' : "the servers' INFO does not confirm that";
  const doubted = standIn ? `${text}; ${standIn}` : `${text}, but ${why}; ${howToLeaveOut}`;
  return { verdict: 'inconclusive', text: doubted, doubt: 'ambiguous', evidence };
}

/**
 * A reply that these servers did not count came from elsewhere, unless a proxy or a Sentinel refused
 * the login.
 */
export function refusalsOf(
  events: RunIndex['events'],
  name: string,
): readonly EventOf<'workload-refused'>[] {
  return ofKind(events, 'workload-refused').filter(
    ({ workload, counted, error, isBare }) =>
      workload === name &&
      (counted !== 0 || error === noConnection || (isLoginRefusal(error) && !isBare)),
  );
}
