/** Makes report.json, from which all other formats follow. */
import type { Evaluation } from '../checker/evaluate.ts';
import { ofKind } from '../checker/run-index.ts';
import type { RunEvent } from '../model/event.ts';
import type { Plan } from '../model/plan.ts';
import type { Environment, PhaseTime, Report, TimeShares } from '../model/report.ts';
import { checkIds } from '../model/verdict/finding.ts';

/** What a report is made of. */
interface ReportInput {
  readonly toolVersion: string;
  readonly run: Report['run'];
  readonly environment: Environment;
  readonly plan: Plan;
  readonly events: readonly RunEvent[];
  readonly evaluation: Evaluation;
  readonly evidence: Report['evidence'];
}

/** The content of report.json. */
export function buildReport(input: ReportInput): Report {
  const { evaluation, plan, events } = input;
  const phases = phaseTimes(events);
  return {
    schemaVersion: 1,
    tool: { version: input.toolVersion, checks: checkIds },
    run: input.run,
    environment: input.environment,
    plan,
    faultList: evaluation.faultList,
    verdict: evaluation.verdict,
    reasons: evaluation.reasons,
    checks: evaluation.findings,
    ...(evaluation.superseded && { superseded: evaluation.superseded }),
    ...(evaluation.notJudged && { notJudged: evaluation.notJudged }),
    warnings: evaluation.warnings,
    faults: evaluation.faults,
    operations: evaluation.operations,
    ...(evaluation.attempts && { attempts: evaluation.attempts }),
    ...testedData(events),
    ...(evaluation.clients && { clients: evaluation.clients }),
    ...(evaluation.workloads && { workloads: evaluation.workloads }),
    ...(evaluation.routes && { routes: evaluation.routes }),
    ...(evaluation.probes && { probes: evaluation.probes }),
    ...(evaluation.eventLines && { eventLines: evaluation.eventLines }),
    statistics: evaluation.statistics,
    trials: evaluation.trials,
    beside: evaluation.beside,
    ...(evaluation.projection && { projection: evaluation.projection }),
    ...(evaluation.confinement && { confinement: evaluation.confinement }),
    ...(evaluation.untested && { untested: evaluation.untested }),
    ...(evaluation.unjudgedSettings && { unjudgedSettings: evaluation.unjudgedSettings }),
    ...(evaluation.outsideMasters && { outsideMasters: evaluation.outsideMasters }),
    ...(evaluation.leftOut && { leftOut: evaluation.leftOut }),
    ...(evaluation.leftovers && { leftovers: evaluation.leftovers }),
    evidence: input.evidence,
    phases,
    time: timeShares(phases, input.run.wallMs),
  };
}

/** Nothing for a run that never got as far as writing data. */
function testedData(events: readonly RunEvent[]): Pick<Report, 'data'> {
  const [filled] = ofKind(events, 'data-filled');
  const [churned] = ofKind(events, 'data-churned');
  if (!filled) return {};
  const { keys, bytes, reason } = filled;
  return {
    data: { keys, bytes, ...(churned && { churnedKeys: churned.keys }), ...(reason && { reason }) },
  };
}

/**
 * The phases in the order in which they began, ms since run start. A phase that never ended lasts
 * until the last event.
 */
function phaseTimes(events: readonly RunEvent[]): readonly PhaseTime[] {
  const lastUs = events.reduce((latest, { atUs }) => Math.max(latest, atUs), 0);
  const edges = ofKind(events, 'phase');
  return edges
    .filter(({ edge }) => edge === 'begin')
    .map((begin) => {
      const end = edges.find(
        ({ edge, name, faultId, atUs }) =>
          edge === 'end' && name === begin.name && faultId === begin.faultId && atUs >= begin.atUs,
      );
      return {
        name: begin.name,
        beginMs: Math.round(begin.atUs / 1000),
        endMs: Math.round((end?.atUs ?? lastUs) / 1000),
      };
    })
    .sort((a, b) => a.beginMs - b.beginMs);
}

const shareOf: Readonly<Record<string, keyof TimeShares>> = {
  form: 'redisMs',
  settle: 'redisMs',
  fill: 'redisMs',
  verify: 'redisMs',
  observe: 'redisMs',
  recover: 'redisMs',
  'load-before': 'windowsMs',
  'load-after': 'windowsMs',
  window: 'windowsMs',
  provision: 'clusterMs',
  deploy: 'clusterMs',
  ready: 'clusterMs',
  // From when the LoadBalancer and the observer answer until the cluster is gone again.
  connect: 'clusterMs',
  dispose: 'clusterMs',
};

/**
 * Divides the wall time among the phases. When phases overlap, the time counts for the one that
 * began last.
 */
export function timeShares(phases: readonly PhaseTime[], wallMs: number): TimeShares {
  const shares = { redisMs: 0, windowsMs: 0, clusterMs: 0 };
  const cuts = [...new Set(phases.flatMap(({ beginMs, endMs }) => [beginMs, endMs]))].sort(
    (a, b) => a - b,
  );
  for (const [index, fromMs] of cuts.entries()) {
    const toMs = cuts[index + 1];
    if (toMs === undefined) break;
    const phase = phases.findLast(({ beginMs, endMs }) => beginMs <= fromMs && endMs >= toMs);
    const share = phase ? shareOf[phase.name] : undefined;
    if (share && share !== 'toolMs') shares[share] += toMs - fromMs;
  }
  const named = shares.redisMs + shares.windowsMs + shares.clusterMs;
  return { ...shares, toolMs: Math.max(0, wallMs - named) };
}
