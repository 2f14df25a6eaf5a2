import { isAbsolute, relative } from 'node:path';
import { isFile } from '../kube/place.ts';
import type { Position, UsageError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { Fix } from '../model/verdict/fix.ts';
import type { Warning } from '../model/verdict/warning.ts';
import { answerText } from '../report/answers/answers.ts';
import { lossOfPass } from '../report/answers/losses.ts';
import { writesLost } from '../report/answers/rpo-answer.ts';
import { mergeEqual } from '../report/equal-findings.ts';
import { diagnosticLines, seenOf } from '../report/text/diagnostics-text.ts';
import { fixLines } from '../report/text/fix-text.ts';
import { adjustmentLines } from '../report/text/warning-text.ts';
import type { PlaceOf } from './manifest-place.ts';
import { logAnnotation } from './step-log.ts';

interface Annotation {
  readonly level: 'error' | 'warning' | 'notice';
  readonly title: string;
  readonly message: string;
  /** The place of its fix, or else the workload or probe that it speaks of. */
  readonly position?: FilePosition;
}

/** A chart's template has no line. */
type FilePosition = Pick<Position, 'file'> & Partial<Position>;

/**
 * The runner shows 10 annotations of each level for a step (actions/runner), and one error is the
 * step's own failure.
 */
const perLevel = 9;
/** The runner cuts messages at this length. */
const messageLimit = 4096;

/**
 * One annotation for each check that did not pass: an error for a failure, a warning for too little
 * evidence, a notice for a failure that the plan's claims do not cover. The report's warnings
 * follow. Those above the limit are only counted.
 */
export function annotationsOf(
  checks: readonly Finding[],
  placeOf: PlaceOf = () => null,
  warnings: readonly Warning[] = [],
): readonly Annotation[] {
  const ofChecks = mergeEqual(checks)
    .filter(({ verdict }) => verdict !== 'pass')
    .map((check) => {
      const position = positionOfFix(check.fix) ?? placeOf(check);
      return { ...annotationOf(check), ...(position ? { position } : {}) };
    });
  const all = [...ofChecks, ...warnings.map(warningAnnotation)];
  return (['error', 'warning', 'notice'] as const).flatMap((level) =>
    limited(all.filter((annotation) => annotation.level === level)),
  );
}

/** What no check's annotation says: that a pass lost data, and what the run could not remove. */
export function runAnnotations(report: Report): readonly Annotation[] {
  const loss = lossOfPass(report);
  const lost = answerText(writesLost(report));
  const said = [
    ...(loss === null ? [] : [[`pass, ${loss}`, `${lost} (seed ${report.run.seed})`]]),
    ...(report.leftovers ? [['left behind', report.leftovers.join('\n')]] : []),
  ];
  return said.map(([title, message = '']) => ({
    level: 'warning',
    title: `redis-k8s-chaos: ${title}`,
    message: cut(message),
  }));
}

export function annotate(annotations: readonly Annotation[]): void {
  for (const { level, title, message, position } of annotations) {
    logAnnotation(level, message, { title, ...(position ? inFile(position) : {}) });
  }
}

/** Points to the place in the user's file, relative to the workspace, where the error knows it. */
export function annotateUsageError(error: UsageError): void {
  const { position } = error;
  const title = 'redis-k8s-chaos: wrong usage';
  // A position may be in the output of Helm or kustomize.
  const place = position && isFile(position.file) ? inFile(position) : {};
  logAnnotation('error', error.message, { title, ...place });
}

/** The template of a downloaded chart is in no file that GitHub could show. */
function positionOfFix(fix: Fix | undefined): FilePosition | null {
  const { file, line } = fix?.place ?? {};
  return file !== undefined && isFile(file) ? { file, ...(line !== undefined && { line }) } : null;
}

function inFile({ file, line, column }: FilePosition) {
  return {
    file: inWorkspace(file, process.env.GITHUB_WORKSPACE),
    ...(line !== undefined && { startLine: line }),
    ...(column !== undefined && { startColumn: column }),
  };
}

function annotationOf(check: Finding): Annotation {
  const of = check.faultId === undefined ? '' : ` (${check.faultId})`;
  const parts = [
    `expected: ${check.expected}`,
    `observed: ${check.observed}`,
    ...(check.why === undefined ? [] : [`why: ${check.explanation ?? check.why}`]),
    ...diagnosticLines(seenOf(check)),
    ...fixLines(check.fix),
    ...adjustmentLines(check),
    ...check.evidence.map((line) => `- ${line}`),
  ];
  return {
    level: check.verdict === 'inconclusive' ? 'warning' : check.expectedRed ? 'notice' : 'error',
    title: `${check.id}${of}${check.expectedRed ? `: failed, as ${check.asPlanned ? 'the plan expects' : 'expected for this fault'}` : ''}`,
    message: cut(parts.join('\n')),
  };
}

function warningAnnotation({ id, message, evidence, fix }: Warning): Annotation {
  const lines = [message, ...fixLines(fix), ...evidence.map((line) => `- ${line}`)];
  const position = positionOfFix(fix);
  return {
    level: 'warning',
    title: id,
    message: cut(lines.join('\n')),
    ...(position && { position }),
  };
}

function limited(annotations: readonly Annotation[]): readonly Annotation[] {
  const [first] = annotations;
  if (annotations.length <= perLevel || !first) return annotations;
  const rest = annotations.slice(perLevel - 1).map(({ title }) => title);
  const message = cut(`also: ${rest.join(', ')}; the report has them all`);
  return [
    ...annotations.slice(0, perLevel - 1),
    { level: first.level, title: `${rest.length} more checks`, message },
  ];
}

function cut(message: string): string {
  return message.length <= messageLimit ? message : `${message.slice(0, messageLimit - 1)}…`;
}

function inWorkspace(file: string, workspace: string | undefined): string {
  if (!workspace || !isAbsolute(file)) return file;
  const path = relative(workspace, file);
  return path.startsWith('..') ? file : path;
}
