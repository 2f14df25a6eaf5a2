/** Compares a report with the known verdict and with what the witness saw. */
import type { Report } from '../../../src/model/report.ts';
import { isFailure } from '../../../src/model/verdict/finding.ts';
import { redChecks, type StoredReport } from '../run-tool.ts';
import type { Base } from './bases.ts';
import type { Ack } from './witness.ts';

export interface Judgement {
  /** `unwitnessed` is a right verdict whose figures nothing confirms. */
  readonly outcome: 'agrees' | 'wrong-verdict' | 'wrong-figure' | 'no-verdict' | 'unwitnessed';
  readonly detail: string;
  /** That of a whole run which wrote a report. */
  readonly verdict?: Report['verdict'];
}

export function judgeVerdict({ failingCheck }: Base, report: Report): Judgement {
  const { verdict, checks, reasons } = report;
  if (verdict !== 'pass' && verdict !== 'fail') {
    return { outcome: 'no-verdict', detail: `${verdict}: ${reasons[0]}` };
  }
  const detail = [verdict, ...new Set(redChecks(report))].join(' ');
  const isRight = failingCheck
    ? verdict === 'fail' &&
      checks.some(
        (one) =>
          one.id === failingCheck && one.verdict === 'fail' && one.cause && !one.cause.isGeneral,
      )
    : verdict === 'pass';
  if (isRight) return { outcome: 'agrees', detail };
  const expected = failingCheck ? `fail ${failingCheck} with a cause` : 'pass';
  return { outcome: 'wrong-verdict', detail: `${detail}, expected ${expected}` };
}

export interface CauseJudgement {
  readonly outcome: 'exact' | 'general' | 'wrong' | 'no-failure';
  /** The report states the cause as a fact, as 1.6.0 did with every cause. */
  readonly isShown: boolean;
}

/** The first cause must name the flaw, because people act on that one. A wrong cause counts anywhere. */
export function judgeCause(
  { causes = [], consequences = [] }: Base,
  { checks }: Pick<Report, 'checks'>,
): CauseJudgement {
  const failures = checks.filter(isFailure);
  if (failures.length === 0) return { outcome: 'no-failure', isShown: false };
  const named = failures.flatMap(({ cause }) => cause ?? []).filter((one) => !one.isGeneral);
  const wrong = named.filter(({ id }) => ![...causes, ...consequences].some((one) => one === id));
  const decisive = wrong.length > 0 ? wrong : named.slice(0, 1);
  const isShown = decisive.some(({ confidence }) => confidence !== 'guess');
  if (wrong.length > 0) return { outcome: 'wrong', isShown };
  return { outcome: causes.some((id) => id === named[0]?.id) ? 'exact' : 'general', isShown };
}

/** Either client may spend a timeout of 1 s on a dead address twice, and pauses between its writes. */
const toleranceMs = 2500;
const notableLossMs = 1000;
/** After a silent fault the outage depends on each client's timeouts, so only these compare. */
const closesConnections = /delete|restart|kill|drain/;

export function judgeFigures(
  { report, events, file }: StoredReport,
  row: string,
  acks: readonly Ack[],
): Judgement {
  const startMs = Date.parse(report.run.startedAt);
  const drain = events.find((event) => event.kind === 'phase' && event.name === 'drain');
  const endMs = startMs + (drain?.atUs ?? 0) / 1000;
  const faults = report.faults.map(({ timeline, untimed }) => ({
    epochMs: startMs + (timeline.injectedMs ?? 0),
    untimed,
  }));
  const byKey = [
    ...Map.groupBy(
      acks.filter(({ epochMs }) => epochMs < endMs),
      ({ key }) => key,
    ).values(),
  ];
  const wasInTime = ([first]: Ack[]): boolean => (first?.epochMs ?? 0) < (faults[0]?.epochMs ?? 0);
  if (byKey.length === 0 || !byKey.every(wasInTime)) {
    return { outcome: 'unwitnessed', detail: 'the witness did not write before a fault' };
  }
  // The report's outage leaves out an attempt that the run repeated.
  const counts = (atMs: number): boolean =>
    !faults.findLast(({ epochMs }) => epochMs < atMs)?.untimed;
  const gapMs = Math.max(...byKey.map((ofKey) => longestGapMs(ofKey, endMs, counts)));
  const lossMs = Math.max(...byKey.map(longestLossMs));
  const { longestOutageMs, lost } = report.operations;
  const isOutageWrong =
    closesConnections.test(row) && Math.abs((longestOutageMs ?? 0) - gapMs) > toleranceMs;
  // The witness takes the apps' address. A route that is lost for good has another.
  const routes = (report.routes ?? []).filter(
    ({ before, after, isLoginAssumed }) =>
      before === after && before === (isLoginAssumed ? 'unknown' : 'writes'),
  );
  const routesMs = [...new Set(routes.map(({ outage }) => outage?.ms))];
  const isRouteWrong =
    closesConnections.test(row) &&
    routesMs.some((ms) => ms === undefined || Math.abs(ms - gapMs) > toleranceMs);
  const ofRoutes =
    routes.length > 0 ? `, routes ${routesMs.map((ms) => ms ?? 'none').join(' and ')} ms` : '';
  const isLossHidden = lossMs >= notableLossMs && /\(RPO\)\W+None/.test(file('summary.md'));
  return {
    outcome: isOutageWrong || isRouteWrong || isLossHidden ? 'wrong-figure' : 'agrees',
    detail: `outage ${longestOutageMs} ms${ofRoutes} (witness ${Math.round(gapMs)}), lost ${lost} (witness ${lossMs} ms)`,
  };
}

function longestGapMs(
  acks: readonly Ack[],
  endMs: number,
  counts: (atMs: number) => boolean,
): number {
  const gaps = acks.map(({ epochMs }, at) => {
    const nextMs = acks[at + 1]?.epochMs ?? endMs;
    return counts(nextMs) ? nextMs - epochMs : 0;
  });
  return Math.max(...gaps);
}

/** The longest time from the first to the last of the writes that were lost together. */
function longestLossMs(acks: readonly Ack[]): number {
  const kept: Ack[] = [];
  let longestMs = 0;
  for (const ack of acks) {
    const lost = kept.splice(kept.findLastIndex(({ length }) => length < ack.length) + 1);
    longestMs = Math.max(longestMs, (lost.at(-1)?.epochMs ?? 0) - (lost[0]?.epochMs ?? 0));
    kept.push(ack);
  }
  return longestMs;
}
