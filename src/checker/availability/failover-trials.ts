import { traitsOf } from '../../fault/catalogue.ts';
import type { FaultRecord } from '../../model/fault.ts';
import { areTogether } from '../../model/fault-step.ts';
import type { FailoverTrials } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { OpIndex } from '../history.ts';
import type { LoadResult } from '../load-analysis.ts';
import { faultOfOperation, type IndexedFault, type RunIndex } from '../run-index.ts';
import { longestGaps, outageSpan } from './outage/longest-gaps.ts';
import { stageSamples } from './stages.ts';

type Attribution = Omit<LoadResult, 'findings'>;

/**
 * For each check, how many failovers of the run put it to the test and how many it failed. The unit
 * is the failover and not the request, because all requests of one failover share its fate. Only
 * faults that landed count, and undecided checks count as no trial. When a check of the whole run
 * fails, the failovers during which it happened count as failed; if that cannot be told and none has
 * failed, one does.
 */
export function failoverTrials(
  run: RunIndex,
  workload: Attribution,
  findings: readonly Finding[],
  records: readonly FaultRecord[] = [],
  rollbacks: ReadonlySet<IndexedFault> = new Set(),
): FailoverTrials {
  const of = (id: string) => findings.filter(({ faultId }) => faultId === id);
  const landed = run.faults.filter(({ id }) => has(of(id), 'fault-landed', 'pass'));
  const deciding = findings.filter(({ expectedRed }) => expectedRed !== true);
  const ofRun = deciding.filter(({ faultId }) => faultId === undefined);
  const own = ({ id }: IndexedFault) =>
    deciding.filter(
      ({ faultId }) => faultId !== undefined && areTogether(run.plan.faults, faultId, id),
    );
  const blamed = blame(run, workload, ofRun, rollbacks);
  const failed = landed.filter(
    (fault) => blamed.faults.has(fault.id) || own(fault).some(isFailure),
  );
  const passed = ofRun.some(isInconclusive)
    ? []
    : landed.filter((fault) => !failed.includes(fault) && !own(fault).some(isInconclusive));
  const superseded = landed.filter((fault) => {
    const open = own(fault).filter(isInconclusive);
    return !failed.includes(fault) && open.length > 0 && open.every(({ decidedBy }) => decidedBy);
  }).length;
  const failedCount = Math.min(landed.length, failed.length || Number(blamed.hasUnattributed));
  const lossy = faultsThatLost(run, workload.lost, rollbacks);
  const counted = workload.knowsAllLosses(findings);
  const lossyCount = landed.filter(({ id }) => lossy.has(id)).length;
  const timed = landed.filter(({ id }) => !has(of(id), 'outage-within-budget', 'inconclusive'));
  const outagesMs = timed.map((fault) => outageMs(run, fault));
  const gapsMs = timed.map(
    ({ id }, at) =>
      records.find((record) => record.id === id)?.survivingGap?.ms ?? outagesMs[at] ?? 0,
  );
  return {
    failovers: landed.length,
    ...(superseded > 0 && { superseded }),
    red: { count: failedCount, of: Math.max(failedCount, failed.length + passed.length) },
    lossy: { count: lossyCount, of: counted ? landed.length : lossyCount },
    outagesMs,
    ...(gapsMs.some((ms, at) => ms !== outagesMs[at]) && { survivingGapsMs: gapsMs }),
    stages: stageSamples(records.filter((record) => landed.some(({ id }) => id === record.id))),
  };
}

const isFailure = ({ verdict }: Finding) => verdict === 'fail';
const isInconclusive = ({ verdict }: Finding) => verdict === 'inconclusive';

function has(
  findings: readonly Finding[],
  id: Finding['id'],
  verdict: Finding['verdict'],
): boolean {
  return findings.some((finding) => finding.id === id && finding.verdict === verdict);
}

/**
 * The faults during which the failures of the whole run happened; `hasUnattributed` is set when one of them
 * shows no time.
 */
export function blame(
  run: RunIndex,
  workload: Attribution,
  ofRun: readonly Finding[],
  rollbacks: ReadonlySet<IndexedFault>,
): { readonly faults: ReadonlySet<string>; readonly hasUnattributed: boolean } {
  const lost = new Set(ofRun.some(isFailure) ? workload.lost : []);
  const shown = ofRun.filter(isFailure).map((finding) => {
    const witnesses = workload.witnesses(finding.id);
    const gone = witnesses.filter((index) => lost.has(index));
    const others = witnesses.filter((index) => !lost.has(index));
    return new Set([...faultsThatLost(run, gone, rollbacks), ...faultsOf(run, others)]);
  });
  return {
    faults: new Set(shown.flatMap((ids) => [...ids])),
    hasUnattributed: shown.some((ids) => ids.size === 0),
  };
}

/**
 * The faults during which these requests ended. Requests shortly before the first fault belong to
 * it.
 */
function faultsOf(run: RunIndex, indices: readonly OpIndex[]): ReadonlySet<string> {
  return new Set(indices.flatMap((index) => faultOfOperation(run, index)?.id ?? []));
}

/**
 * Blames a write that survived its own fault on the next fault that rolled data back. A fault with
 * a loss window keeps the blame, since it can lose writes without a rollback.
 */
function faultsThatLost(
  run: RunIndex,
  lost: readonly OpIndex[],
  rollbacks: ReadonlySet<IndexedFault>,
): ReadonlySet<string> {
  const written = faultsOf(run, lost);
  return new Set(
    run.faults.flatMap((fault, at) => {
      if (!written.has(fault.id)) return [];
      if (traitsOf(fault).losses !== 'none') return fault.id;
      return (run.faults.slice(at).find((one) => rollbacks.has(one)) ?? fault).id;
    }),
  );
}

export function outageMs(run: RunIndex, fault: IndexedFault): number {
  const span = outageSpan(run, fault);
  if (span === null) return 0;
  const gaps = longestGaps(run, span.fromUs, span.toUs).map(({ fromUs, toUs }) => toUs - fromUs);
  return Math.round(Math.max(0, ...gaps) / 1000);
}
