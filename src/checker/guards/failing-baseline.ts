import { formatMs } from '../../model/duration.ts';
import type { Doubt } from '../../model/verdict/finding.ts';
import {
  failures,
  isFailure,
  type Refusal,
  refusalIn,
  requestsIn,
} from '../availability/outage/failed-requests.ts';
import { errorsInGap } from '../availability/outage/gap-errors.ts';
import { countedRefusals, countedText } from '../diagnostics/servers.ts';
import type { RunIndex } from '../run-index.ts';
import { doubtOfFailing } from './doubt.ts';

/** A smaller share of failures is only an occasional error. */
const leastShare = 0.05;
/** This many failures in each part of the time are no coincidence. */
const leastFailures = 3;

/** Requests that kept failing before any fault. */
interface FailingBaseline {
  readonly text: string;
  /** The error of Redis that explains them. With one, the set-up is the cause. */
  readonly refusal: Refusal | null;
  readonly doubt: Doubt;
}

/**
 * Null when the app worked before the first fault. The first half of that time is its warm-up, and
 * the failures must go on through both remaining quarters.
 */
export function failingBaseline(run: RunIndex): FailingBaseline | null {
  const { load, history, faults } = run;
  if (load === null) return null;
  const toUs = faults[0]?.beginUs ?? load.toUs;
  const quarterUs = (toUs - load.fromUs) / 4;
  const period = { fromUs: toUs - 2 * quarterUs, toUs };
  const keepsFailing = [period.fromUs, toUs - quarterUs].every((fromUs) => {
    const some = requestsIn(history, fromUs, fromUs + quarterUs, faults[0]?.beginUs);
    return failures(some, isFailure) >= Math.max(leastFailures, leastShare * some.asked);
  });
  if (!keepsFailing) return null;
  const requests = requestsIn(history, period.fromUs, toUs);
  const refusal = refusalIn(run, null, period);
  const counted = countedRefusals(run, {
    fromUs: load.fromUs,
    toUs: faults[0]?.beginUs ?? run.endUs,
  });
  const seen = `${failures(requests, isFailure)} of ${requests.asked} requests failed in the last ${formatMs(quarterUs / 500)} before any fault (${errorsInGap(run, { key: null, ...period })})`;
  const said = refusal
    ? [refusal.text]
    : [
        ...counted.map((one) => `${countedText(one)}, of any client`),
        "look at the app's log, or lower --rate",
      ];
  return {
    text: [seen, ...said].join('; '),
    refusal,
    doubt: refusal ? 'ambiguous' : doubtOfFailing(run, period),
  };
}
