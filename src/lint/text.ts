import { assumptionLines } from '../report/text/assumptions.ts';
import { fixLines, placeText } from '../report/text/fix-text.ts';
import { plural } from '../report/text/plural.ts';
import type { LintFinding, LintResult } from './result.ts';

const maxSnippetLines = 10;

/** What follows a finding's message: its fix, and how to confirm it. */
export function adviceLines(
  { fix: { place: _, ...fix }, confirm }: LintFinding,
  folds = false,
): string[] {
  const [summary = '', ...code] = fixLines(fix);
  // A snippet is whole or absent, because a part of one would be copied too.
  const folded = `     Its snippet has ${code.length} lines. To see it, add "| less" to this command.`;
  return [
    summary,
    ...(folds && code.length > maxSnippetLines ? [folded] : code),
    `confirm: ${confirm}`,
  ];
}

/** The counts, and what could not be checked. */
export function totalLines({
  servers,
  findings,
  suppressed,
  notes = [],
  assumes,
  isDefaultSource,
  adviceCount,
}: LintResult): string[] {
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  const counts = [
    ...(errors > 0 ? [plural(errors, 'error')] : []),
    plural(findings.length - errors, 'warning'),
  ].join(' and ');
  const ignored = suppressed.length > 0 ? `, ${suppressed.length} suppressed` : '';
  const noted = notes.map((note) => `note: ${note}`);
  if (adviceCount !== undefined) {
    const advice = `; leave out --state-only for ${plural(adviceCount, 'finding')} on the design`;
    return [...noted, `${counts} on the present state${ignored}${adviceCount > 0 ? advice : ''}`];
  }
  return [
    ...noted,
    ...servers
      .filter(({ settingsHidden }) => settingsHidden)
      .map(
        ({ namespace, workload, container }) =>
          `note: ${inNamespace(workload, namespace)}, container ${container}: a script or the image hides its settings, so the rules about settings were skipped`,
      ),
    ...(servers.length === 0
      ? ['note: no server could be read; an operator or an unknown image starts them']
      : []),
    ...(isDefaultSource
      ? ["note: these are the tool's own manifests; name yours with --manifests or --chart"]
      : []),
    ...assumptionLines(assumes),
    `${counts} in ${plural(workloadCount(servers), 'Redis workload')}${ignored}${uncheckedText(servers)}`,
  ];
}

function workloadCount(servers: LintResult['servers']): number {
  return new Set(servers.map(({ namespace, workload }) => inNamespace(workload, namespace))).size;
}

export function inNamespace(object: string, namespace: string | undefined): string {
  return namespace === undefined ? object : `${object} in namespace ${namespace}`;
}

function uncheckedText(servers: LintResult['servers']): string {
  if (servers.length === 0) return '; nothing was checked';
  const hidden = workloadCount(servers.filter(({ settingsHidden }) => settingsHidden));
  if (hidden === 0) return '';
  return `; only a run can check the hidden settings of ${plural(hidden, 'workload')}`;
}

/** The result as text. `brief` gives each finding one line, and `folds` leaves out long snippets. */
export function lintText(result: LintResult, brief = false, folds = false): string {
  const findings = result.findings.flatMap((finding) => {
    const head = `${whereText(finding)}: ${finding.id} (${finding.severity})`;
    if (brief) return `${head}: ${finding.message}`;
    return [
      head,
      ...[finding.message, ...adviceLines(finding, folds)].map((line) => `  ${line}`),
      '',
    ];
  });
  // The later findings may have pushed an error off the screen.
  const errors = result.findings
    .filter(({ severity }) => severity === 'error' && !brief && result.findings.length > 1)
    .map((finding) => `error: ${finding.id} at ${whereText(finding)}`);
  return `${[...findings, ...totalLines(result).toSpliced(-1, 0, ...errors)].join('\n')}\n`;
}

function whereText({ fix: { place }, namespace }: LintFinding): string {
  return placeText({ ...place, object: inNamespace(place.object, namespace) });
}
