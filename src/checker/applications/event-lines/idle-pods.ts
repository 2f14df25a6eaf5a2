import { firstFrom } from '../../../model/ascending.ts';
import { formatMs, type Span } from '../../../model/duration.ts';
import { quantity } from '../../../model/text/quantity.ts';
import type { Risk } from '../../../model/verdict/warning.ts';
import { isLasting } from '../../../topology/state.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import type { LineEvidence } from './line-evidence.ts';
import { isFlawDuring } from './line-index.ts';
import type { FaultWindow, WorkOutcome } from './work-outcome.ts';

/** With fewer jobs than this, a pod may have got none by chance. */
export const leastJobs = 10;

/** Whether a pod was deleted or came to its end in a period. */
export function wasStopped({ events }: RunIndex, name: string, { fromUs, toUs }: Span): boolean {
  return ofKind(events, 'pod').some(
    ({ pod, atUs }) => pod.name === name && atUs >= fromUs && atUs <= toUs && !isLasting(pod),
  );
}

/** A worker, and the workloads that do jobs of the same producers. */
export function peersOf({ workersOf }: LineEvidence['jobs'], worker: number): ReadonlySet<number> {
  const sharing = workersOf.filter((workers) => workers.has(worker));
  return new Set([worker, ...sharing.flatMap((workers) => [...workers.keys()])]);
}

/**
 * The pods of a worker that did jobs shortly before the fault and then none for longer than the budget,
 * while other pods did. No job waited for them, so that fails nothing.
 */
export function idlePods(
  { run, index, jobs }: LineEvidence,
  { activity }: WorkOutcome,
  { span, allowance, account }: FaultWindow,
): readonly Risk[] {
  if (activity.role !== 'worker') return [];
  const { lines } = index;
  const budgetUs = allowance.budgetMs * 1000;
  const { line, atUs } = activity.progress;
  const lastUs = new Map<string, number>();
  const longest = new Map<string, { readonly fromUs: number; readonly toUs: number }>();
  const endPause = (pod: string, toUs: number): void => {
    const fromUs = Math.max(lastUs.get(pod) ?? toUs, allowance.restart?.toUs ?? allowance.fromUs);
    const { fromUs: was = 0, toUs: until = budgetUs } = longest.get(pod) ?? {};
    if (toUs - fromUs > until - was) longest.set(pod, { fromUs, toUs });
  };
  const end = firstFrom(atUs, span.toUs, true);
  for (let at = firstFrom(atUs, span.fromUs - budgetUs); at < end; at++) {
    const pod = lines.sources[lines.source[line[at] ?? 0] ?? 0]?.pod ?? '';
    const us = atUs[at] ?? 0;
    if (us >= span.fromUs && !lastUs.has(pod)) continue;
    endPause(pod, us);
    lastUs.set(pod, us);
  }
  for (const pod of lastUs.keys()) endPause(pod, span.toUs);

  const peers = peersOf(jobs, activity.workload);
  return [...longest].flatMap(([pod, pause]): Risk[] => {
    const doneByOthers = [...peers].reduce((sum, peer) => {
      const times = index.linesOf(peer, 'done').atUs;
      return sum + firstFrom(times, pause.toUs) - firstFrom(times, pause.fromUs, true);
    }, 0);
    const isUnread = lines.flaws.some(
      (flaw) => (flaw.workload ?? activity.name) === activity.name && isFlawDuring(flaw, pause),
    );
    if (
      doneByOthers < leastJobs * lastUs.size ||
      isUnread ||
      wasStopped(run, pod, { fromUs: span.fromUs - budgetUs, toUs: pause.toUs })
    )
      return [];
    const message = `${pod} of ${activity.name} did no job for ${formatMs((pause.toUs - pause.fromUs) / 1000)} in ${account.fault.id}, while other pods did ${quantity(doneByOthers, 'job')}; unless it was stopped, it may be stuck`;
    return [{ id: 'worker-pod-idle', message, subject: pod }];
  });
}
