/** Known causes that failed no check, but kept a running replica from the new master. */

import { formatMs } from '../../model/duration.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { during, ofKind, type RunIndex } from '../run-index.ts';
import type { Occurrence } from '../warnings/warning.ts';
import { withCause } from './catalogue.ts';
import { causeContext } from './context.ts';

/** Sentinels may take this long over a healthy replica's turn (sentinel.c, the reconfiguration timeout). */
const usualUs = 10_000_000;

export function replicasLeftBehind(
  run: RunIndex,
  findings: readonly Finding[],
  perFault: readonly FaultAccount[],
): readonly Occurrence[] {
  return perFault.flatMap((account) => {
    const { fault, victims } = account;
    const beginUs = victims[0]?.moments.promotedUs ?? null;
    const hasFailed = findings.some((one) => one.faultId === fault.id && one.verdict === 'fail');
    if (beginUs === null || hasFailed) return [];
    const views = during(ofKind(run.events, 'view'), fault);
    return [...fault.before.views.keys()].flatMap((uid) => {
      const own = views.filter(({ view }) => view.uid === uid);
      const isDown = ({ view }: (typeof own)[number]) =>
        view.server?.replication.masterLink === 'down';
      const down = own.findLast(({ atUs }) => atUs <= beginUs);
      const first =
        down && isDown(down) ? down : own.find((one) => one.atUs > beginUs && isDown(one));
      if (!first || fault.targets.some((one) => one.uid === uid)) return [];
      const fromUs = Math.max(beginUs, first.atUs);
      const toUs = own.find((one) => one.atUs > fromUs && !isDown(one))?.atUs ?? fault.endUs;
      if (toUs - fromUs <= usualUs) return [];
      const { pod, server } = first.view;
      const master = server?.replication.masterHost ?? '';
      const failure: Finding = {
        id: 'replication-restored',
        verdict: 'fail',
        expected: 'every replica follows the new master',
        observed: `${pod} had no link to the new master for ${formatMs((toUs - fromUs) / 1000)}, so it could not have replaced it`,
        evidence: [],
        faultId: fault.id,
        symptoms: [{ kind: 'link-down', pod, master, link: 'down' }],
      };
      const context = causeContext(failure, { run, account, perFault, findings });
      const { cause, explanation, fix } = withCause(failure, context);
      // A long full sync has no other evidence, and is no defect.
      if (cause?.confidence !== 'shown' || !fix) return [];
      return {
        message: `${failure.observed}. ${explanation}`,
        evidence: [`after fault ${fault.id}`, `cause: ${cause.id}`],
        advice: { summary: fix.summary, snippet: fix.snippet ?? null, at: [] },
        ...(fix.place && { place: fix.place }),
      };
    });
  });
}
