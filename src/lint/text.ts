import { assumptionLines } from '../report/text/assumptions.ts';
import { fixLines, placeText } from '../report/text/fix-text.ts';
import { plural } from '../report/text/plural.ts';
import type { LintFinding, LintResult } from './result.ts';

/** What follows a finding's message: its fix, and how to confirm it. */
export function adviceLines({ fix: { place: _, ...fix }, confirm }: LintFinding): string[] {
  return [...fixLines(fix), `confirm: ${confirm}`];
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
          `note: ${inNamespace(workload, namespace)}, container ${container}: a script or the image hides its settings, so the rules that need them were skipped`,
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

/** `quiet` gives each finding one line. Only `verbose` gives a warning its snippet and the command that confirms it. */
export type LintDetail = 'quiet' | 'short' | 'verbose';

/** The counts and what could not be checked, and then the findings. */
export function lintText(result: LintResult, detail: LintDetail = 'short'): string {
  const totals = totalLines(result);
  const isShort = ({ severity }: LintFinding): boolean =>
    detail === 'short' && severity !== 'error';
  const findings = result.findings.flatMap((finding) => {
    const head = `${whereText(finding)}: ${finding.id} (${finding.severity})`;
    if (detail === 'quiet') return `${head}: ${finding.message}`;
    const advice = isShort(finding) ? [`fix: ${finding.fix.summary}`] : adviceLines(finding);
    return ['', head, ...[finding.message, ...advice].map((line) => `  ${line}`)];
  });
  const more = result.findings.some(isShort)
    ? ['', "--verbose adds each warning's snippet, and the command that confirms it."]
    : [];
  return `${[...totals.slice(-1), ...totals.slice(0, -1), ...findings, ...more].join('\n')}\n`;
}

function whereText({ fix: { place }, namespace }: LintFinding): string {
  return placeText({ ...place, object: inNamespace(place.object, namespace) });
}
