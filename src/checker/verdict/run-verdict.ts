import { leastFaults, wantsFailure } from '../../model/fault-step.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { compose, reasonsOf } from '../compose.ts';
import { unenforcedLimit } from '../profile/embedded-gaps.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

interface RunVerdict {
  readonly verdict: Verdict;
  readonly reasons: readonly string[];
  readonly outsideMasters?: readonly string[];
}

/** The verdict of a run from its final findings. `injected` is the number of injected faults. */
export function runVerdict(
  run: RunIndex,
  findings: readonly Finding[],
  injected: number,
): RunVerdict {
  const outside = ofKind(run.events, 'outside-master');
  if (outside.length > 0) {
    const said = [...outside, ...ofKind(run.events, 'pods-stopped')].map(({ message }) => message);
    const outsideMasters = outside.map(({ address }) => address);
    return { verdict: 'inconclusive', reasons: [...said, ...leftovers(run)], outsideMasters };
  }
  const infrastructure = ofKind(run.events, 'infrastructure').map(({ message }) => message);
  if (infrastructure.length > 0) {
    // Inconclusive checks are left out, because they only follow from the early end of the run.
    const reasons = reasonsOf(findings.filter(({ verdict }) => verdict !== 'inconclusive'));
    return { verdict: 'error', reasons: [...infrastructure, ...reasons, ...leftovers(run)] };
  }
  const reasons = reasonsOf(findings);
  const [uncountable] = ofKind(run.events, 'uncountable');
  const doubt = uncountable?.message ?? unenforcedLimit(run);
  if (doubt !== null && compose(findings) !== 'fail') {
    const texts = [doubt, ...reasons, ...leftovers(run)];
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

/** No check says anything about a set-up whose master was outside the cluster. */
export function unlessTestedOutside(
  run: RunIndex,
  findings: readonly Finding[],
): readonly Finding[] {
  if (ofKind(run.events, 'outside-master').length === 0) return findings;
  const observed = 'not judged, because the tested master is outside the test cluster';
  return findings.map((finding) => ({ ...finding, verdict: 'inconclusive', observed }));
}

/** What the run could not remove. */
export function leftovers(run: RunIndex): readonly string[] {
  return ofKind(run.events, 'leftover').map(({ message }) => message);
}

function decideBySetup(run: RunIndex, findings: readonly Finding[], injected: number): RunVerdict {
  const reasons = reasonsOf(findings);
  const verdict = compose(findings);
  const wanted = leastFaults(run.faultList);
  // If the plan expects a failure, it may come before the first fault.
  const ended = wantsFailure(run.plan) && ofKind(run.events, 'broken').length > 0;
  if (verdict !== 'pass' || injected >= wanted || ended) return { verdict, reasons };
  const short = `the run ended after ${injected} of ${wanted} faults`;
  return { verdict: 'inconclusive', reasons: [short, ...reasons] };
}
