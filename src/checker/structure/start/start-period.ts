/** The time in which a set-up has to form, and the findings about it. */

import { steadyMs } from '../../../expectations/observation-windows.ts';
import { formatMs, type Span } from '../../../model/duration.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { HostDependency } from '../../../model/verdict/host-dependency.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { livePods, type WorldState } from '../../../topology/state.ts';
import { spansWithin } from '../../guards/gaps.ts';
import { phaseUs } from '../../phases.ts';
import { type RunIndex, worldAt } from '../../run-index.ts';
import { refusedReplicas } from '../lasting-errors.ts';
import { isKilledForClosedPort } from '../pod-trouble.ts';

/**
 * The share of the time before the fault that must have been lost for the machine to explain a
 * failure.
 */
const severeStallShare = 0.5;

/** The time before the first fault, in which the set-up had to form. */
export interface StartPeriod {
  readonly run: RunIndex;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The state at its end. */
  readonly world: WorldState;
  /** The times shortly before its end in which the pods were not polled. */
  readonly unlisted: readonly Span[];
}

export function startPeriod(run: RunIndex): StartPeriod {
  const [fault] = run.faults;
  const untilUs = fault?.beginUs ?? run.endUs;
  return {
    run,
    fromUs: phaseUs(run.events, 'deploy', 'begin') ?? 0,
    untilUs,
    world: fault?.before ?? worldAt(run.events, untilUs),
    unlisted: run.gaps ? spansWithin(run.gaps.pods, untilUs - steadyMs * 1000, untilUs) : [],
  };
}

export function finding(
  verdict: Finding['verdict'],
  observed: string,
  evidence: readonly string[] = [],
  symptoms: readonly Symptom[] = [],
): Finding {
  return {
    id: 'topology-formed',
    verdict,
    expected: `formed, ready for ${formatMs(steadyMs)} without a restart, every master with a replica in sync`,
    observed,
    evidence: verdict === 'pass' ? shortened(evidence) : evidence.slice(0, 30),
    ...(verdict === 'fail' ? { symptoms } : {}),
  };
}

/**
 * A failure. If slowness may cause it, it depends on the host having run for the whole start, and
 * in the `other` periods. Only a stall for most of a period counts: shorter ones already extend the
 * waits during a start, and a broken set-up may itself keep the host busy with endless retries.
 */
export function failure(
  { run, world, fromUs, untilUs }: StartPeriod,
  mayBeSlow: boolean,
  evidence: readonly string[],
  symptoms: readonly Symptom[],
  other: readonly HostDependency[] = [],
): Finding {
  const failed = finding('fail', evidence[0] ?? '', evidence, symptoms);
  const start = mostOf({ fromUs, toUs: untilUs }, 'since the set-up was deployed');
  const isExcusable =
    mayBeSlow &&
    refusedReplicas(run, null, world).length === 0 &&
    !livePods(world).some((pod) => isKilledForClosedPort(run, pod));
  return isExcusable ? { ...failed, dependsOnHost: [start, ...other] } : failed;
}

export function mostOf(period: Span, when: string): HostDependency {
  const name = `the ${formatMs((period.toUs - period.fromUs) / 1000)} ${when}`;
  return { kind: 'share', period, share: severeStallShare, name };
}
