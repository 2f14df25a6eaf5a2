import {
  endsWell,
  firstSuccessUs,
  latest,
  steadyTries,
} from '../../../expectations/steady-tries.ts';
import { isFailure, type ProbeTry } from '../../../model/application/probes/events.ts';
import { formatMs, lengthMs } from '../../../model/duration.ts';
import type { RunIndex } from '../../run-index.ts';
import { doubtOfTries, isDueToStall } from './doubts.ts';
import { type Outcome, stalledShare } from './failures.ts';
import type { Unmeasured } from './measure.ts';
import { probedPods } from './pods.ts';
import { redisOutageOf } from './redis-outage.ts';
import { nameOf } from './texts.ts';
import { errorOfTry, isOk, isRateLimited, triesOf, wasRefused, wasTried } from './tries.ts';

/**
 * Judges a probe that a pull request's base cannot answer. It has no outage to measure, but must
 * work in each of its pods after the upgrade. Null for any other probe.
 */
export function newProbeOutcome(run: RunIndex, { probe, account }: Unmeasured): Outcome | null {
  if (!run.plan.faults.fromBase) return null;
  const { name, target } = probe;
  const tries = triesOf(run, name);
  const before = tries.filter(({ endUs }) => endUs <= account.fault.beginUs);
  // A command cannot be tried in a workload that the base lacks.
  const ofBase = before.findLast((one) =>
    wasTried(one) ? one.outcome === 'failed' || !isDueToStall(run, one) : target.kind === 'exec',
  );
  if (!ofBase || before.some(isOk)) return null;
  const expected = `probe ${name}, which the base cannot answer, succeeds after the upgrade`;
  const { writableUs } = redisOutageOf(run, account);
  const { recoveredUs } = account.recovery;
  if (writableUs === null || recoveredUs === null) {
    const observed = `probe ${name} was not tested, because Redis did not recover`;
    return { verdict: 'inconclusive', doubt: 'unobserved', expected, observed };
  }
  const sinceUs = Math.max(writableUs, recoveredUs);
  const pods = probedPods(run, name, tries).filter(
    (pod) => pod.toUs === Infinity && pod.tries.length > 0,
  );
  const problems = [null, ...pods].flatMap((pod) => {
    const own = pod?.tries ?? tries;
    const after = own.filter(({ startUs }) => startUs >= sinceUs);
    const works = after.some(isOk) && endsWell(own, 0, pod ? 1 : steadyTries);
    return works ? [] : notWorking(run, nameOf({ probe, pod }), after);
  });
  const worst = problems.find(({ verdict }) => verdict === 'fail') ?? problems[0];
  if (worst) return { ...worst, expected };
  const reason = 'the base cannot answer it, so it had to work only after the upgrade';
  return {
    verdict: 'pass',
    expected,
    observed: `probe ${name} succeeds after the upgrade; in the base: ${errorOfTry(ofBase)}`,
    exemptions: [{ type: 'no-baseline', subject: { kind: 'probe', name }, reason }],
  };
}

function notWorking(run: RunIndex, name: string, after: readonly ProbeTry[]): Outcome {
  const bad = after.findLast((one) => !isOk(one));
  const error = bad ? `; last error: ${errorOfTry(bad)}` : '';
  const row = latest(after.filter(wasTried), (one) => isFailure(one) && !isRateLimited(one));
  const period = { fromUs: row[0]?.startUs ?? 0, toUs: row.at(-1)?.endUs ?? 0 };
  if (period.toUs - period.fromUs < firstSuccessUs) {
    const doubt = doubtOfTries(run, after.filter(isFailure));
    const observed = `${name} was not seen to work steadily after the upgrade${error}`;
    return { verdict: 'inconclusive', doubt, observed };
  }
  const headline = `${name} does not work after the upgrade`;
  return {
    verdict: 'fail',
    headline,
    observed: `${headline}: every try of the last ${formatMs(lengthMs(period))} failed${error}`,
    dependsOnHost: row.slice(-1).some(wasRefused)
      ? []
      : [{ kind: 'share', period, share: stalledShare, name: 'that time' }],
  };
}
