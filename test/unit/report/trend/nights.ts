import type { Report } from '../../../../src/model/report.ts';
import { faultOf, findingOf, reportOf } from '../../action/report.ts';
import { listOf } from '../../topology/listed-faults.ts';

export interface NightOptions extends Partial<Pick<Report, 'verdict' | 'clients' | 'warnings'>> {
  readonly seed?: number;
  readonly promotionsMs?: readonly number[];
  readonly lost?: number;
  readonly environment?: Partial<Report['environment']>;
  readonly setup?: Partial<Report['plan']['setup']>;
  readonly faults?: Partial<Report['plan']['faults']>;
}

const base = reportOf();

/** A run on the nth day of January 2026, `seed` minutes after 03:00. */
export function nightReport(day: number, options: NightOptions = {}): Report {
  const { seed = 1, promotionsMs = [4000], lost = 0, verdict = 'pass', clients } = options;
  const startedAt = new Date(Date.UTC(2026, 0, day, 3, seed)).toISOString();
  const plan = {
    ...base.plan,
    setup: { ...base.plan.setup, ...options.setup },
    faults: { ...base.plan.faults, ...options.faults },
  };
  return {
    ...base,
    run: { ...base.run, id: `r${day}s${seed}`, seed, startedAt },
    environment: { ...base.environment, ...options.environment },
    plan,
    faultList: listOf(plan),
    verdict,
    reasons: verdict === 'pass' ? [] : ['the reason'],
    checks: [findingOf({ id: 'counter-continuity' })],
    faults: promotionsMs.map((ms, at) => ({
      ...faultOf({ stoppedMs: 1000, promotedMs: 1000 + ms }),
      id: `f${at + 1}`,
      predictedMs: { lowMs: 3000, highMs: 5500 },
    })),
    operations: { ...base.operations, lost },
    trials: { ...base.trials, outagesMs: promotionsMs.map((ms) => ms + 500) },
    warnings: options.warnings ?? [],
    ...(clients && { clients }),
  };
}

/** One run on each of the days from `first` to `last`. */
export function nightReports(first: number, last: number, options: NightOptions = {}): Report[] {
  return Array.from({ length: last - first + 1 }, (_, at) => nightReport(first + at, options));
}
