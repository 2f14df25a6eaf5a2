import { mergeStalls, stalledUs } from '../../expectations/host-stall.ts';
import { formatMs, type Span } from '../../model/duration.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import { applyEvidenceSteps } from './evidence-steps.ts';

/**
 * Runs a check that rests on the load. Its failure lacks evidence if it would not stand had the host
 * stalled whenever a generator pod did. Other checks ignore these stalls: the pod may run on another
 * machine, or only wait for the run's poll, so they give Redis no time.
 */
export function withGeneratorStalls<F extends Finding | null>(
  run: RunIndex,
  fault: IndexedFault,
  check: (run: RunIndex) => F,
): F {
  const finding = check(run);
  const stalls = run.generators?.stalls ?? [];
  if (
    finding === null ||
    stalls.length === 0 ||
    applyEvidenceSteps(run, finding).verdict !== 'fail'
  ) {
    return finding;
  }
  const stalled = { ...run, stalls: mergeStalls([...run.stalls, ...stalls]) };
  const lenient = check(stalled);
  if (lenient !== null && applyEvidenceSteps(stalled, lenient).verdict === 'fail') return finding;
  const span = { fromUs: run.faults[0] === fault ? 0 : fault.beginUs, toUs: fault.endUs };
  const [text = 'a generator had stalled before'] = generatorStallTexts(run, span);
  return { ...finding, missingEvidence: text, doubt: 'stall' };
}

/** What kept a generator pod from sending for longest in a period; empty when nothing did. */
export function generatorStallTexts(
  { generators }: Pick<RunIndex, 'generators'>,
  { fromUs, toUs }: Span,
): readonly string[] {
  const groups = Map.groupBy(generators?.stalls ?? [], (one) => `${one.generator} ${one.cause}`);
  return [...groups.values()]
    .map((stalls) => ({ ...stalls[0], ms: stalledUs(mergeStalls(stalls), fromUs, toUs) / 1000 }))
    .filter(({ ms }) => ms > 0)
    .sort((a, b) => b.ms - a.ms)
    .slice(0, 1)
    .map(({ generator, cause, ms }) =>
      cause === 'late'
        ? `generator ${generator} was behind its schedule for ${formatMs(ms)}; look at its pod's CPU and at the connection to the API server, or lower --rate`
        : `generator ${generator} could not reach the app for ${formatMs(ms)}, while another one did; look for a NetworkPolicy or a route between their nodes`,
    );
}
