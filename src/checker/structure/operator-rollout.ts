/** The part of `upgrade-accepted` that asks whether an operator has carried the change out. */

import { compareWorkloads } from '../../expectations/arrival.ts';
import { formatMs } from '../../model/duration.ts';
import type { OperatorRollout } from '../../model/event/fault.ts';
import type { RunEvent } from '../../model/event.ts';
import { ofKind } from '../run-index.ts';
import { judgeWorkload } from './rollout.ts';

export interface OperatorJudgement {
  /** `untested`: the run cannot make the change as production would. */
  readonly outcome: 'done' | 'ignored' | 'broken' | 'undecided' | 'untested';
  readonly observed: string;
  readonly evidence: readonly string[];
  readonly note?: string;
}

export function judgeOperator(
  events: readonly RunEvent[],
  { end, actions, idleMs, spared, outdated, unready, error }: OperatorRollout,
): OperatorJudgement {
  const result = (
    outcome: OperatorJudgement['outcome'],
    observed: string,
    lines: readonly string[] = [],
  ): OperatorJudgement => ({
    outcome,
    observed,
    evidence: [
      ...(outcome === 'done' || error === null ? [] : [error]),
      ...lines,
      ...actions.map((action) => `the operator ${action}`),
    ],
  });
  if (end === 'stalled') {
    const judged = unready.map(({ workload, pods }) => {
      const [outcome, text] = judgeWorkload({ ready: true }, { ready: false, pods });
      return result(outcome === 'broken' ? outcome : 'undecided', `${workload} ${text}`);
    });
    const unhealthy = result(
      'undecided',
      'the set-up did not become healthy, so the operator may have more to do',
    );
    return judged.find(({ outcome }) => outcome === 'broken') ?? judged[0] ?? unhealthy;
  }
  const idle = `after ${formatMs(idleMs)} without a step of the operator`;
  if (end === 'abandoned') {
    return result('ignored', `the old pod template still runs in ${outdated.join(', ')}, ${idle}`);
  }
  const [fresh] = ofKind(events, 'fresh-install');
  const [base, upgraded] = (['installed', 'upgraded'] as const).map((stage) =>
    ofKind(events, 'server-settings').findLast((one) => one.stage === stage),
  );
  const arrival =
    fresh?.digests &&
    base?.digests &&
    upgraded?.digests &&
    compareWorkloads({
      base: base.digests,
      upgraded: upgraded.digests,
      fresh: fresh.digests,
    });
  if (arrival?.missing[0])
    return result('ignored', `${arrival.missing[0]}, ${idle}`, arrival.missing);
  if (end === 'left-to-owner') {
    return result(
      'untested',
      `the resource's update strategy leaves it to you to delete ${outdated.join(', ')}, so their rollout was not tested`,
    );
  }
  const done = `the operator ${actions[0]}`;
  if (!fresh) {
    const how = 'run --base compares the result with a fresh install';
    return actions.length === 0
      ? result(
          'undecided',
          `the operator changed no workload, pod or setting within ${formatMs(idleMs)}, so it ignores the change or the change affects no pod; ${how}`,
        )
      : {
          ...result('done', done),
          note: `the operator may have ignored a part of the change; ${how}`,
        };
  }
  if (!arrival)
    return result('undecided', "the operator's workloads were not compared with a fresh install");
  if (arrival.undecided[0]) return result('untested', arrival.undecided[0], arrival.undecided);
  // A restart gives a server the settings of its template; otherwise only its answer shows them.
  const silent = [...fresh.servers, ...(upgraded?.servers ?? [])].find(
    ({ unread, role }) => unread && role !== 'sentinel',
  );
  if (silent && spared.length > 0) {
    return result(
      'untested',
      `${silent.pod} does not tell its settings, so nothing shows that the change has reached it`,
    );
  }
  return result(
    'done',
    `${actions.length > 0 ? done : 'the operator changed nothing'}, and its workloads are as on a fresh install`,
  );
}
