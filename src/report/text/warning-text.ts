import { warningCatalogue } from '../../checker/warnings/catalogue.ts';
import { manualLink } from '../../model/text/manual-link.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Warning } from '../../model/verdict/warning.ts';
import { escapedCell } from '../markdown.ts';
import { fixLines, fixMarkdown, placeText } from './fix-text.ts';
import { type Line, labelled } from './terminal-lines.ts';

/** The terminal and the summary show this many evidence lines of a warning; report.json has all. */
const maxEvidenceLines = 3;

/** The warnings for a terminal, after an empty line. */
export function warningLines(warnings: readonly Warning[] = []): string[] {
  const lines = warnings.flatMap(({ id, message, evidence, fix }) => [
    `  WARN  ${id}: ${message}`,
    ...evidence.slice(0, maxEvidenceLines).map((line) => `        - ${line}`),
    ...fixLines(fix, '        '),
  ]);
  return lines.length === 0 ? [] : ['', ...lines];
}

/** Short forms leave a fix out, but name the line that accounts for most of the RTO. */
export function shortPlaces({ id, fix }: Warning): readonly string[] {
  return id === 'readiness-delays-clients' && fix?.place ? [`at ${placeText(fix.place)}`] : [];
}

/** Every warning's message in two lines, unless it must name several subjects. `explain` has the fix. */
export function shortWarningLines(warnings: readonly Warning[] = []): Line[] {
  return warnings.flatMap((warning) => [
    ...labelled('WARN  ', `${warning.id}: ${warning.message}`, {
      tone: 'open',
      maxLines: (warning.subjects ?? []).length > 1 ? Infinity : 2,
    }),
    ...shortPlaces(warning).flatMap((place) => labelled('      ', place)),
  ]);
}

/** A run's warning is one of its own, or the finding of a lint rule. */
export function warningLink(id: string): string {
  return manualLink(Object.hasOwn(warningCatalogue, id) ? 'warning' : 'lint rule', id);
}

/** The warnings as a section of a summary; empty without any. */
export function warningsMarkdown(warnings: readonly Warning[] = []): string {
  const lines = warnings.flatMap(({ id, message, evidence, fix }) => [
    `- ⚠️ [**${escapedCell(id)}**](${warningLink(id)}): ${escapedCell(message)}`,
    ...evidence.slice(0, maxEvidenceLines).map((line) => `  - ${escapedCell(line)}`),
    ...fixMarkdown(fix),
  ]);
  return lines.length === 0 ? '' : ['### Warnings', '', ...lines].join('\n');
}

/** One line for each verdict step that changed a finding. */
export function adjustmentLines({ adjustments = [] }: Finding): string[] {
  return adjustments.map(({ step, from, to }) => `changed by ${step}: ${from} → ${to}`);
}
