import { reasonsOf, verdictWithout } from '../checker/compose.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { ReportedSettings } from '../model/setting-rules.ts';
import { type Finding, isFailure } from '../model/verdict/finding.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import type { Risk } from '../patch/migration/risks.ts';
import type { Order } from './jobs/job.ts';

/** One finished run of a command that makes several. */
export interface Trial {
  readonly name: string;
  readonly reportDir: string;
  readonly report: Report;
  /** The error that ended the run early, or null. */
  readonly failure: unknown;
  /** What lint's rules were applied to. */
  readonly reported: readonly ReportedSettings[];
  /** All settings before the first fault. */
  readonly servers: readonly ServerSettings[];
  readonly takenOver?: Omit<Report['run'], 'wallMs'>;
}

export interface RunHead extends Pick<Order, 'freshInstall' | 'newImages' | 'triesRoutes' | 'cwd'> {
  readonly name: string;
  /** Completes "testing". */
  readonly purpose: string;
  /** The report goes into the command's own folder, and not into the subfolder `name`. */
  readonly isMain?: boolean;
  /** It takes the name of an earlier run, whose folder gets this suffix. */
  readonly setsAside?: string;
}

/** Remembers what is read from a run's evidence, because a check judges its runs again and again. */
export function oncePerRun<T>(read: (trial: Trial) => T): (trial: Trial) => T {
  const results = new WeakMap<Report['run'], { readonly value: T }>();
  return (trial) => {
    const result = results.get(trial.report.run) ?? { value: read(trial) };
    results.set(trial.report.run, result);
    return result.value;
  };
}

export type RunPlan = (head: RunHead, plan: Plan) => Promise<Trial>;

/** Keeps a patch from being verified. */
export interface Objection {
  /** The best verdict that this objection allows; `pass` for what no run could show. */
  readonly verdict: Verdict;
  readonly reason: string;
  readonly isHarm?: true;
}

/** The patch breaks something that works without it. */
export function harm(reason: string): Objection {
  return { verdict: 'fail', reason, isHarm: true };
}

/** What one part of the verification found. */
export interface Review {
  readonly objections?: readonly Objection[];
  readonly risks?: readonly Risk[];
  readonly notes?: readonly string[];
}

export function reviewWithObjection(verdict: Verdict, reason: string): Review {
  return { objections: [{ verdict, reason }] };
}

export function worstOf({ objections = [] }: Review): Objection | undefined {
  return objections.find(({ verdict }) => verdict === 'fail') ?? objections[0];
}

export type Reported = Pick<Trial, 'report'>;

export function failuresOf({ report }: Reported): readonly Finding[] {
  return report.checks.filter(isFailure);
}

export function idsOf(findings: readonly Finding[]): string {
  return [...new Set(findings.map(({ id }) => id))].join(', ');
}

export function hasStarted(trial: Reported): boolean {
  return (
    trial.report.faults.length > 0 || !failuresOf(trial).some(({ id }) => id === 'topology-formed')
  );
}

/** Judges a failed run again without `findings`. Returns `trial` itself if nothing is removed. */
export function withoutFindings<T extends Reported>(trial: T, findings: readonly Finding[]): T {
  const { report } = trial;
  if (report.verdict !== 'fail' || findings.length === 0) return trial;
  const checks = report.checks.filter((check) => !findings.includes(check));
  const verdict = verdictWithout(report, findings);
  const reasons = [...reasonsOf(checks), ...(report.leftovers ?? [])];
  return { ...trial, report: { ...report, checks, verdict, reasons } };
}

const endings = { fail: 'failed', inconclusive: 'did not decide', error: 'ended with an error' };

export function requirePass({ name, report: { verdict, reasons } }: Trial): Review {
  if (verdict === 'pass') return {};
  return reviewWithObjection(
    verdict,
    [`the run ${name} ${endings[verdict]}`, ...reasons.slice(0, 1)].join(': '),
  );
}
