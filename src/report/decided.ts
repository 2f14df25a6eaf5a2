import type { Report } from '../model/report.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import type { CheckId } from '../model/verdict/finding.ts';
import { duplicateTally, lostTally } from './answers/tally.ts';

/** What the passed checks of an inconclusive run prove all the same; null when nothing. */
export function decidedText(report: Report): string | null {
  // Without a fault that hit, intact data says nothing about the set-up.
  if (!passed(report, 'fault-landed')) return null;
  const clauses = [recoveryText(report), dataText(report)].filter((text) => text !== null);
  return clauses.length === 0 ? null : clauses.join(' and ');
}

/** Opens `text`, which says that a run has no verdict, with what the run decided. */
export function afterDecided(report: Report, text: string): string {
  const decided = report.verdict === 'inconclusive' ? decidedText(report) : null;
  return decided === null ? text : `${decided}, but ${text}`;
}

/** Whether the check ran, and passed every time. */
function passed({ checks }: Report, check: CheckId): boolean {
  const found = checks.filter(({ id }) => id === check);
  return found.length > 0 && found.every(({ verdict }) => verdict === 'pass');
}

function recoveryText(report: Report): string | null {
  const isWhole = report.checks.every(
    ({ id, verdict }) =>
      verdict === 'pass' || !['precondition', 'structure'].includes(checkTraits[id].breaks),
  );
  return isWhole && passed(report, 'topology-converged') && passed(report, 'one-owner')
    ? 'Redis recovered'
    : null;
}

function dataText(report: Report): string | null {
  const { checks, operations, plan, clients = [] } = report;
  const ofLoad = operations.jobs ? 'jobs-processed' : 'counter-continuity';
  // With a second owner, the data that was read may be the copy that goes.
  const needed = [ofLoad, 'data-kept', 'one-owner'] as const;
  if (operations.ok === 0 || !needed.every((id) => passed(report, id))) return null;
  const hasRemark = checks.some(
    ({ id, note, dataLoss }) =>
      (id === ofLoad && note !== undefined) ||
      ((id === 'data-kept' || id === ofLoad) && dataLoss !== undefined),
  );
  const lost = lostTally(report);
  if (hasRemark || !lost.exact) return null;
  // Client libraries have writes of their own, and the table of clients counts those.
  // What a probe writes is not counted at all, and a note of data-kept may be about other keys.
  const isNoted = checks.some(({ id, note }) => id === 'data-kept' && note !== undefined);
  const whose = report.probes || isNoted ? ' of the load' : clients.length > 0 ? ' of the app' : '';
  const write = `acknowledged ${operations.jobs ? 'job' : 'write'}${whose}`;
  if (lost.count > 0) {
    return plan.assert.loss === 'window' ? `no ${write} was lost outside a loss window` : null;
  }
  const twice = duplicateTally(report);
  const isOnce = !operations.jobs && passed(report, 'no-duplicates') && twice.exact;
  return `no ${write} was lost${isOnce && twice.count === 0 ? ' or applied twice' : ''}`;
}
