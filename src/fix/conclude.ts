/** Turns the patch and its evidence into the result. */
import type { LintResult } from '../lint/result.ts';
import { standInsOf } from '../model/report.ts';
import { noFix } from '../model/verdict/fix.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import { cureId } from '../patch/build.ts';
import type { MadeChange } from '../patch/ports.ts';
import { type Answer, answers } from '../report/answers/answers.ts';
import { failuresOf, type Review, type Trial } from '../trials/trial.ts';
import { addresses, type ChangeEvidence, reviewChange } from './changes.ts';
import type { FixCure, FixPatch, FixResult, FixRun, LeftFinding } from './result.ts';

export interface FixEvidence
  extends ChangeEvidence,
    Pick<FixResult, 'questions' | 'only' | 'migrations' | 'procedure' | 'assumes' | 'replacement'> {
  readonly cure: Omit<FixCure, 'isVerified'> | null;
  /** The cure's changes come first. */
  readonly cureCount: number;
  readonly changes: readonly MadeChange[];
  readonly patch: Omit<FixPatch, 'isVerified' | 'isHarmful' | 'isWritten'> | null;
  /** Lint's result for the patched files. */
  readonly linted: LintResult;
  readonly reviews: readonly Review[];
  readonly trials: readonly Trial[];
}

const worstFirst: readonly Verdict[] = ['error', 'fail', 'inconclusive'];

export function conclude(evidence: FixEvidence): FixResult {
  const { patch, cure, cureCount, hasPassed, trials, questions, only, migrations, procedure } =
    evidence;
  const changes = evidence.changes.map((made) => reviewChange(made, evidence));
  const reviews = [...evidence.reviews, ...changes];
  const objections = reviews.flatMap((one) => one.objections ?? []);
  const isVerified = hasPassed && objections.length === 0;
  const refutedBy = refutingChecks(evidence);
  const left = leftFindings(evidence);
  const verdicts = objections.map(({ verdict }) => verdict);
  if (left.some(({ severity }) => severity === 'error')) verdicts.push('fail');
  return {
    verdict: worstFirst.find((one) => verdicts.includes(one)) ?? 'pass',
    reasons: [...new Set(objections.map(({ reason }) => reason))],
    ...(evidence.assumes && { assumes: evidence.assumes }),
    patch: patch && {
      ...patch,
      isVerified,
      isHarmful: objections.some(({ isHarm }) => isHarm),
      ...(refutedBy.length > 0 && { refutedBy }),
      isWritten: false,
    },
    cure: cure && { ...cure, isVerified: isVerified && cure.diff === patch?.diff },
    questions,
    only,
    migrations,
    procedure,
    changes: changes.map(({ change }, index) => ({ ...change, isCure: index < cureCount })),
    left,
    runs: trials.map(runOf),
    ...(evidence.replacement && { replacement: evidence.replacement }),
    notes: [...new Set([...reviews.flatMap((one) => one.notes ?? []), ...limitsOf(evidence)])],
  };
}

/** Another cause of the same check's failure refutes a cure too, and the failure of another check does not. */
function refutingChecks({ earlier, last, changes }: FixEvidence): readonly string[] {
  const meant = earlier
    .flatMap(failuresOf)
    .filter((one) => changes.some((made) => addresses(made, one)));
  const again = (last ? failuresOf(last) : []).filter(({ id, cause }) =>
    meant.some((one) => one.id === id || one.cause?.id === cause?.id),
  );
  return [...new Set(again.map(({ id }) => id))];
}

function limitsOf({ linted: { servers }, last }: FixEvidence): readonly string[] {
  if (last) return standInsOf(last.report.environment);
  if (servers.length === 0) return ['lint can read no server, so nothing was checked'];
  return servers.flatMap(({ workload, settingsHidden }) =>
    settingsHidden ? `${workload} hides its settings from lint, so only a run can check them` : [],
  );
}

function leftFindings(evidence: FixEvidence): readonly LeftFinding[] {
  const {
    linted: { findings },
    last,
    changes,
    left: proposals,
  } = evidence;
  const tried = evidence.earlier.flatMap(failuresOf).map(({ fix }) => fix?.summary);
  const failures = (last ? failuresOf(last) : []).map((failure): LeftFinding => {
    const { id, cause, explanation, observed, expected } = failure;
    const isAddressed = changes.some((made) => addresses(made, failure));
    const isRefuted = isAddressed && tried.includes(failure.fix?.summary);
    const reason = `the usual one is in the patch, and ${observed}, although the check expects: ${expected}`;
    const fix = isRefuted ? noFix({ condition: 'refuted', reason }) : failure.fix;
    const exits = failure.diagnostics?.filter(({ kind }) => kind === 'exit') ?? [];
    return {
      source: 'cause',
      id: cause?.id ?? id,
      severity: 'error',
      message: explanation ?? observed,
      ...(exits.length > 0 && { exits }),
      ...(fix && { fix }),
      ...(cause && !isAddressed && { whyLeft: whyUnaddressed(cause.id, evidence.only) }),
    };
  });
  const ofLint = findings.map(
    ({ id, severity, message, fix }): LeftFinding => ({
      source: 'lint',
      id,
      severity,
      message,
      fix,
    }),
  );
  const warnings = (last?.report.warnings ?? [])
    .filter(({ id }) => !findings.some((one) => one.id === id))
    .map(
      ({ id, message, fix }): LeftFinding => ({
        source: 'warning',
        id,
        severity: 'warning',
        message,
        ...(fix && { fix }),
      }),
    );
  const causes = failures.filter(
    ({ id }, index) => failures.findIndex((one) => one.id === id) === index,
  );
  return [...causes, ...ofLint, ...warnings].map((finding) => {
    const same = proposals.filter(
      ({ proposal: { source, id } }) => source === finding.source && id === finding.id,
    );
    const own = same.find(({ proposal }) =>
      finding.fix?.place?.object.endsWith(` ${proposal.workload}`),
    );
    const whyLeft = (own ?? same[0])?.reason;
    return whyLeft ? { ...finding, whyLeft } : finding;
  });
}

function whyUnaddressed(cause: string, only: FixResult['only']): string {
  return only && !only.includes(cureId) && !only.includes(cause)
    ? '--only leaves it out'
    : 'No mechanical correction was found for it';
}

function runOf({ name, reportDir, report, takenOver }: Trial): FixRun {
  const all = answers(report, null);
  const about = (topic: Answer['topic']): string =>
    all.find((one) => one.topic === topic)?.answer ?? '';
  return {
    name,
    reportDir,
    verdict: report.verdict,
    rto: about('outage'),
    rpo: about('losses'),
    ...(takenOver && { takenOver }),
  };
}
