import { relative, resolve } from 'node:path';
import { isComparison } from '../lint/catalogue.ts';
import { failsOn } from '../lint/gate.ts';
import { lint } from '../lint/lint.ts';
import type { LintFinding, LintResult } from '../lint/result.ts';
import { writeSarif } from '../lint/sarif.ts';
import { adviceLines, inNamespace, lintText, totalLines } from '../lint/text.ts';
import { manualLink } from '../model/text/manual-link.ts';
import { shownIn } from '../platform/outlet.ts';
import { escapedCell, folded } from '../report/markdown.ts';
import { fixMarkdown } from '../report/text/fix-text.ts';
import { commentNote, commentVerdict } from './comment.ts';
import { defaultProvider } from './input-table.ts';
import type { ActionInputs } from './inputs.ts';
import { setOutputs } from './outputs.ts';
import { logAnnotation, logText } from './step-log.ts';
import { addToSummary } from './summary.ts';

/** Keeps the summary far below GitHub's 1 MiB; the log has every finding. */
const maxInSummary = 200;

/** The Action with `lint: true`: it deploys nothing. */
export async function lintStep(
  inputs: ActionInputs,
  signal: AbortSignal,
): Promise<'success' | 'failure'> {
  const result = await lint(inputs.planPath, inputs.source, signal, defaultProvider);
  annotateFindings(result.findings);
  const outcome = await reportLint(result, inputs);
  if (outcome === 'success') commentVerdict('pass', 'Lint only; nothing was deployed');
  return outcome;
}

/** Writes the log, the summary, the comment and the verdict. The caller annotates the findings. */
async function reportLint(
  given: LintResult,
  { failOn, sarif }: ActionInputs,
): Promise<'success' | 'failure'> {
  const result = shownIn(given);
  const { findings } = result;
  if (sarif !== null) await writeSarif(sarif, result, workspace());
  logText(lintText(result, 'verbose'));
  const items = findings.slice(0, maxInSummary).flatMap(findingMarkdown);
  const cut = findings.length > maxInSummary ? ['- The log has the other findings.'] : [];
  const totals = totalLines(result)
    .reverse()
    .map((line) => `${escapedCell(line)}\n`);
  await addToSummary(['### redis-k8s-chaos: lint\n', ...totals, ...items, ...cut, ''].join('\n'));
  commentNote(['### Lint\n', ...totals, ...commentLines(findings)].join('\n'));
  const fails = failsOn(failOn, result);
  setOutputs({ verdict: fails ? 'fail' : 'pass' });
  if (!fails) return 'success';
  const found = failOn === 'error' ? 'errors' : 'findings';
  const why = `fail-on is ${failOn}, and lint has ${found}`;
  logAnnotation('error', why, { title: 'redis-k8s-chaos: lint' });
  commentVerdict('fail', why);
  return 'failure';
}

function findingMarkdown({ id, severity, message, fix, confirm }: LintFinding): string[] {
  return [
    `- [\`${id}\`](${manualLink('lint rule', id)})${severity === 'error' ? ' (**error**)' : ''}: ${escapedCell(message)}`,
    ...fixMarkdown(fix),
    `  - **Confirm:** ${escapedCell(confirm)}`,
  ];
}

/** The gravest finding, and the others in a fold that names their rules. */
function commentLines(findings: readonly LintFinding[]): string[] {
  const errors = findings.filter(({ severity }) => severity === 'error');
  const first = errors.find(isComparison) ?? errors[0] ?? findings[0];
  if (!first) return [];
  const others = findings.filter((one) => one !== first);
  const ids = [...new Set(others.map(({ id }) => id))].join(', ');
  // Each is a block of its own, so that a comment that is too long is cut between two of them.
  const items = others.flatMap((one) => [...findingMarkdown(one), '']);
  return [...findingMarkdown(first), '', folded(`Further findings: ${ids}`, items)];
}

/** Prints each finding as a workflow command, which GitHub shows beside its line. */
export function annotateFindings(findings: readonly LintFinding[]): void {
  for (const finding of findings) {
    const { object, file, line, value } = finding.fix.place;
    const what = value === undefined ? object : `${object}, chart value ${value}`;
    logAnnotation(
      finding.severity,
      [`${inNamespace(what, finding.namespace)}: ${finding.message}`, ...adviceLines(finding)].join(
        '\n',
      ),
      {
        title: finding.id,
        ...(file !== undefined && { file: relative(workspace(), resolve(file)) }),
        ...(line !== undefined && { startLine: line }),
      },
    );
  }
}

function workspace(): string {
  return process.env.GITHUB_WORKSPACE ?? process.cwd();
}
