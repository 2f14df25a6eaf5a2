import type { IndexedFault, RunIndex } from '../run-index.ts';
import { endOf, rolesOf, slackUs } from './master-periods.ts';

interface SecondMaster {
  readonly pod: string;
  /** The pod that stayed the master. */
  readonly other: string;
  /** How long both were masters. */
  readonly bothUs: number;
}

/** The servers that started as masters after this fault, beside the one that the Sentinels chose. */
export function secondMasters(run: RunIndex, fault: IndexedFault): readonly SecondMaster[] {
  if (fault.before.sentinels.size === 0) return [];
  return rolesOf(run).periods.flatMap(({ server, followed, fromUs, demotedUs }, _, all) => {
    const isOfFault = fault === run.faults.findLast(({ beginUs }) => beginUs <= fromUs);
    if (!isOfFault || followed || demotedUs > fault.endUs) return [];
    const { members = [] } =
      fault.expectation.shards.find((one) => one.members.includes(server.pod)) ?? {};
    const other = all.find((one) => members.includes(one.server.pod) && endOf(one) > demotedUs);
    const bothUs = demotedUs - Math.max(fromUs, other?.fromUs ?? Infinity);
    return other && bothUs >= slackUs ? { pod: server.pod, other: other.server.pod, bothUs } : [];
  });
}
