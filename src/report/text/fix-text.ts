import { escapeControls } from '../../model/text/printable.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Fix, PatchReport, Place, Snippet, Verification } from '../../model/verdict/fix.ts';
import { escapedCell } from '../markdown.ts';

/** Shown when a fix has no snippet, so that the reader does not search for it. */
export const noSnippet = 'There is no snippet for this.';

/** `k8s/redis.yaml:12 (ConfigMap redis)` */
export function placeText({ object, file, line, template, value }: Place): string {
  const what = [
    template === undefined ? object : `${object} of the chart's ${template}`,
    ...(value === undefined ? [] : [`chart value ${value}`]),
  ].join(', ');
  return file === undefined ? what : `${file}${line === undefined ? '' : `:${line}`} (${what})`;
}

interface Reason {
  readonly text: string;
  readonly checks: readonly Finding[];
  readonly expected?: true;
}

/**
 * The reasons for a verdict with their fixes set apart. A fix that several share is given once, and
 * an expected failure needs none.
 */
export function withFixes<T extends Reason>(reasons: readonly T[]): (T & { fix?: Fix })[] {
  const given = new Set<string>();
  return reasons.map((reason) => {
    const { fix, explanation = reason.text } = reason.checks[0] ?? {};
    if (!fix || reason.expected) return reason;
    const isNew = !given.has(JSON.stringify(fix));
    given.add(JSON.stringify(fix));
    return { ...reason, text: explanation, ...(isNew && { fix }) };
  });
}

/** A fix for a terminal or an annotation. */
export function fixLines(fix: Fix | undefined, indent = ''): string[] {
  if (!fix) return [];
  const { summary, place, snippet } = fix;
  return [
    `fix: ${summary}`,
    ...(place ? [`at:  ${placeText(place)}`] : []),
    ...(snippet?.text.split('\n').map((line) => `       ${line}`) ?? [`     ${noSnippet}`]),
  ].map((line) => `${indent}${line}`);
}

/** A snippet as a code block. GitHub has no highlighting for Redis's own formats. */
export function snippetMarkdown({ language, text }: Snippet): string[] {
  return codeBlock(language.endsWith('.conf') ? 'text' : language.replace('shell', 'sh'), text);
}

/** The fence is longer than any run of backticks in the text, which therefore cannot end it. */
export function codeBlock(language: string, text: string): string[] {
  const runs = text.match(/`{3,}/g) ?? [];
  const fence = '`'.repeat(runs.reduce((longest, run) => Math.max(longest, run.length + 1), 3));
  return [`${fence}${language}`, ...text.split('\n').map(escapeControls), fence];
}

/** A fix as an item below that of its cause or warning. */
export function fixMarkdown(fix: Fix | undefined): string[] {
  if (!fix) return [];
  const { summary, place, snippet } = fix;
  const where = place ? ` At ${escapedCell(placeText(place))}.` : '';
  const item = `  - **Fix:** ${escapedCell(summary)}.${where}`;
  if (!snippet) return [`${item} ${noSnippet}`];
  return [item, ...snippetMarkdown(snippet).map((line) => `    ${line}`)];
}

const outcomes = {
  pass: 'The fix works on a fresh install: the same run passed with the patch',
  fail: 'The fix is not enough: the same run failed with the patch',
  inconclusive: 'The fix is not verified: the run with the patch was inconclusive',
  error: 'The fix is not verified: the run with the patch ended with an error',
} as const;

export const furtherTries =
  'The plain command fix tries further remedies, and offers a replacement for hand-written Sentinels or a Cluster.';

/** Whether the patch works, in sentences. */
function verificationText(verification: Verification | undefined): string {
  if (!verification)
    return 'It is not tested. To test it and its rollout, replace "run" in your command with "fix --only cure".';
  const { verdict, reasons, reportDir } = verification;
  const why = verdict === 'pass' || !reasons[0] ? '' : ` (${reasons[0]})`;
  const next = verdict === 'fail' ? ` ${furtherTries}` : '';
  return `${outcomes[verdict]}${why}.${reportDir ? ` Its report is in ${reportDir}/.` : ''}${next}`;
}

/** What a partial patch leaves; nothing once a run has shown that those failures went with the rest. */
function failuresLeft({ notAddressed = [], verification }: PatchReport): string[] {
  if (verification?.verdict === 'pass') return [];
  return notAddressed.map(({ check, cause }) => `${check} (${cause ?? 'cause unknown'})`);
}

/** A partial patch is expected to fail, so its run refutes nothing. */
export function isRefuted(patch: PatchReport): boolean {
  return patch.verification?.verdict === 'fail' && failuresLeft(patch).length === 0;
}

export function patchTitle(patch: PatchReport): string {
  return failuresLeft(patch).length > 0 ? 'Partial patch' : 'Patch';
}

/** What to expect of the patch, in sentences. A migration comes first, because a plain rollout does harm. */
export function patchOutlook(patch: PatchReport): string {
  const left = failuresLeft(patch);
  const partial = `It does not address ${left.join(', ')}: the run will still fail, unless that only follows from what the patch corrects.`;
  return [
    ...migrationSentences(patch),
    ...(patch.costs ? [`With it, ${patch.costs.join(', and ')}.`] : []),
    ...(left.length > 0 ? [partial] : []),
    verificationText(patch.verification),
  ].join(' ');
}

function migrationSentences({ migrations = [], procedure }: PatchReport): string[] {
  if (!procedure) return [];
  const content = procedure.isTested ? 'the steps' : 'the risks, but no tested procedure';
  const reasons = migrations.map(({ reason }) => reason).join('; ');
  return [
    `It needs a migration where Redis already runs (${reasons}): ${procedure.file} has ${content}.`,
  ];
}

const maxDiffLines = { terminal: 60, page: 300 };

/** The patch's lines for reading: without git's header, CRs and the end of a long diff. */
export function diffLines(
  { diff, file }: Pick<PatchReport, 'diff' | 'file'>,
  maxLines = maxDiffLines.page,
): string[] {
  if (diff === undefined) return [];
  const lines = diff
    .split(/\r?\n/)
    .filter((line) => line !== '' && !line.startsWith('diff --git '));
  const more = lines.length - maxLines;
  return more > 0 ? [...lines.slice(0, maxLines), `… ${more} more lines in ${file}`] : lines;
}

/** The patch for a terminal. */
export function patchLines(patch: PatchReport | undefined, reportDir: string): string[] {
  if (!patch) return [];
  return [
    `${patchTitle(patch).toLowerCase()}: ${reportDir}/${patch.file}, ${isRefuted(patch) ? 'only to read' : "for git apply in the repository's root"}`,
    ...patch.changes.map(({ summary }) => `  - ${summary}`),
    ...diffLines(patch, maxDiffLines.terminal).map((line) => `    ${line}`),
    `  ${patchOutlook(patch)}`,
  ];
}

export function patchMarkdown(patch: PatchReport | undefined): string {
  if (!patch) return '';
  const diff = diffLines(patch);
  return [
    `### ${patchTitle(patch)}`,
    '',
    `${escapedCell(patch.file)} in the report folder changes ${escapedCell(patch.files.join(', '))}.${isRefuted(patch) ? '' : " Apply it with `git apply` in the repository's root."}`,
    '',
    ...patch.changes.map(({ summary }) => `- ${escapedCell(summary)}`),
    '',
    ...(diff.length > 0 ? [...codeBlock('diff', diff.join('\n')), ''] : []),
    escapedCell(patchOutlook(patch)),
  ].join('\n');
}
