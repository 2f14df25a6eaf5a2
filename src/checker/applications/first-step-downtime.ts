import { applicationGraceMs } from '../../expectations/application-budget.ts';
import { recoveredWithinMs } from '../../expectations/green-within.ts';
import { isMostlyStalled, mergeStalls, stalledUs } from '../../expectations/host-stall.ts';
import { transferMs } from '../../expectations/transfer.ts';
import { formatMs, lengthMs, type Span } from '../../model/duration.ts';
import type { FirstStepEvent } from '../../model/event/fault.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { clientOutages } from '../structure/first-step-clients.ts';
import { runsOf, type ViolationSpan } from '../structure/violation-spans.ts';
import { timelinesOf } from './workloads/timeline.ts';

/** An unbroken period in which something did not work. */
interface Downtime extends Span {
  readonly text: string;
  /** A probe's own outage budget, which may be longer than the deadline. */
  readonly budgetMs?: number;
}

/**
 * Applies the recovery deadline to an upgrade's first step. The watch also waits for the old pods'
 * probes, so what works at its end may have recovered too late.
 */
export function withFirstStepDowntime(
  run: RunIndex,
  fault: IndexedFault,
  spans: readonly ViolationSpan[],
  finding: Finding,
): Finding {
  if (finding.id !== 'upgrade-accepted' || finding.verdict !== 'pass') return finding;
  const step = ofKind(run.events, 'first-step').find(({ faultId }) => faultId === fault.id);
  if (!step) return finding;
  const { plan, timing, allowance } = run;
  const withinMs = recoveredWithinMs(plan.assert, timing, allowance, fault.targets.length);
  const judged = downtimesOf(run, fault, spans, step).map((one) => judge(run, one, withinMs));
  const worst =
    judged.find(({ verdict }) => verdict === 'fail') ??
    judged.find(({ verdict }) => verdict === 'inconclusive') ??
    judged[0];
  if (worst === undefined) return finding;
  const { verdict, text } = worst;
  if (verdict === 'pass') {
    return { ...finding, note: finding.note ? `${text}; ${finding.note}` : text };
  }
  return {
    id: finding.id,
    verdict,
    expected: `what worked before the upgrade recovers from its first step within ${formatMs(withinMs)}`,
    observed: `${text}; --green-within allows ${formatMs(withinMs)}`,
    evidence: shortened([...judged.map((one) => one.text), ...finding.evidence]),
    faultId: fault.id,
    ...(verdict === 'fail'
      ? { headline: "The recovery from the upgrade's first step took too long" }
      : { doubt: 'stall' }),
  };
}

function judge(
  { plan, events, stalls, generators, gaps }: RunIndex,
  downtime: Downtime,
  withinMs: number,
): { readonly verdict: Finding['verdict']; readonly text: string } {
  const { fromUs, toUs, budgetMs = 0 } = downtime;
  // A pod may have become ready while the pods could not be listed.
  const unlisted = (gaps?.pods ?? []).map((gap) => ({ ...gap, share: 1 }));
  const lost = mergeStalls([...stalls, ...(generators?.stalls ?? []), ...unlisted]);
  const lostUs = stalledUs(lost, fromUs, toUs);
  const syncMs = plan.assert.greenWithinMs == null ? transferMs(events, fromUs, toUs) : 0;
  const overMs = lengthMs(downtime) - Math.max(withinMs, budgetMs) - syncMs - applicationGraceMs;
  const stall =
    overMs > 0 && lostUs > 0
      ? ` (the run stalled for ${formatMs(lostUs / 1000)} of it, which does not count)`
      : '';
  const text = `after the upgrade's first step, ${downtime.text} for ${formatMs(lengthMs(downtime))}${stall}`;
  if (overMs <= lostUs / 1000) return { verdict: 'pass', text };
  return { verdict: isMostlyStalled(lostUs, downtime) ? 'inconclusive' : 'fail', text };
}

/** The downtimes within the watch, the longest first. */
function downtimesOf(
  run: RunIndex,
  { beginUs }: IndexedFault,
  spans: readonly ViolationSpan[],
  step: FirstStepEvent,
): readonly Downtime[] {
  const timelines = timelinesOf(run.events, { fromUs: beginUs, toUs: step.toUs });
  const ofWorkloads = step.workloads.flatMap(({ workload, pods }) => {
    const timeline = timelines.find(({ name }) => name === workload.replace(' ', '/'));
    // The timeline takes a workload that the release scales down for one that lacks pods.
    if (!timeline || pods.length < timeline.servingBefore) return [];
    return timeline.down.map((span) => ({ ...span, text: `${workload} was not ready` }));
  });
  const ofClients = clientOutages(run, beginUs, step).map(({ name, probe, ...span }) => ({
    ...span,
    text: `${name} failed`,
    budgetMs: run.plan.probes?.find((one) => one.name === probe)?.outageBudgetMs ?? 0,
  }));
  // The checks of the topology report servers that stay unhealthy.
  const ofServers = runsOf(spans, ({ violations }) =>
    violations.some(({ code }) => code !== 'no-answer' && code !== 'unobserved'),
  ).flatMap(({ value, ...span }) =>
    value && span.toUs <= step.toUs ? { ...span, text: 'the servers were unhealthy' } : [],
  );
  return [...ofWorkloads, ...ofClients, ...ofServers]
    .map((one) => ({
      ...one,
      fromUs: Math.max(one.fromUs, step.fromUs),
      toUs: Math.min(one.toUs, step.toUs),
    }))
    .filter((one) => lengthMs(one) > applicationGraceMs)
    .sort((a, b) => lengthMs(b) - lengthMs(a));
}
