import * as openEnd from '../../../../src/checker/availability/outage/open-end.ts';
import * as outage from '../../../../src/checker/availability/outage/outage.ts';
import * as errors from '../../../../src/checker/availability/outage/persistent-errors.ts';
import * as promotion from '../../../../src/checker/availability/promotion.ts';
import { applyEvidenceSteps } from '../../../../src/checker/guards/evidence-steps.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import * as formed from '../../../../src/checker/structure/start/formed.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';

/** A check followed by the steps for host stalls and missing evidence, as a run applies them. */
function withSteps<Rest extends unknown[]>(
  check: (run: RunIndex, ...rest: Rest) => Finding | null,
) {
  return (run: RunIndex, ...rest: Rest): Finding | null => {
    const finding = check(run, ...rest);
    return finding && applyEvidenceSteps(run, finding);
  };
}

export const formedFinding = withSteps(formed.formedFinding);
export const promotionFinding = withSteps(promotion.promotionFinding);
export const outageFinding = withSteps(outage.outageFinding);
export const withPersistentErrors = withSteps(errors.withPersistentErrors);
export const withOpenEnd = withSteps(openEnd.withOpenEnd);
