import type { Finding } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { wantedFaults } from '../../topology/plain-delete.ts';
import { compose, reasonsOf } from '../compose.ts';
import { wantsFailure } from '../expected-failure.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

interface RunVerdict {
  readonly verdict: Verdict;
  readonly reasons: readonly string[];
}

/** The verdict of a run from its final findings. `injected` is the number of injected faults. */
export function runVerdict(
  run: RunIndex,
  findings: readonly Finding[],
  injected: number,
): RunVerdict {
  const infrastructure = ofKind(run.events, 'infrastructure').map(({ message }) => message);
  if (infrastructure.length > 0) {
    // Inconclusive checks are left out, because they only follow from the early end of the run.
    const reasons = reasonsOf(findings.filter(({ verdict }) => verdict !== 'inconclusive'));
    return { verdict: 'error', reasons: [...infrastructure, ...reasons, ...leftovers(run)] };
  }
  const reasons = reasonsOf(findings);
  const [uncountable] = ofKind(run.events, 'uncountable');
  if (uncountable && compose(findings) !== 'fail') {
    const texts = [uncountable.message, ...reasons, ...leftovers(run)];
    return { verdict: 'inconclusive', reasons: texts };
  }
  const decided = decideBySetup(run, findings, injected);
  const left = leftovers(run);
  if (left.length === 0) return decided;
  return {
    verdict: decided.verdict === 'pass' ? 'error' : decided.verdict,
    reasons: [...decided.reasons, ...left],
  };
}

/** What the run could not remove. */
export function leftovers(run: RunIndex): readonly string[] {
  return ofKind(run.events, 'leftover').map(({ message }) => message);
}

function decideBySetup(run: RunIndex, findings: readonly Finding[], injected: number): RunVerdict {
  const reasons = reasonsOf(findings);
  const verdict = compose(findings);
  const wanted = wantedFaults(run.plan, run.topology, run.events);
  // If the plan expects a failure, it may come before the first fault.
  const ended = wantsFailure(run.plan) && ofKind(run.events, 'broken').length > 0;
  if (verdict !== 'pass' || injected >= wanted || ended) return { verdict, reasons };
  const short = `the run ended after ${injected} of ${wanted} faults`;
  return { verdict: 'inconclusive', reasons: [short, ...reasons] };
}
