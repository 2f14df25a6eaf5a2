import { escapeControls } from '../../model/text/printable.ts';
import type { Diagnostic, Finding } from '../../model/verdict/finding.ts';
import { html, type Markup } from '../html/markup.ts';
import { escapedCell } from '../markdown.ts';

/** One block under "seen": a diagnostic, or the timed events, which no output shortens. */
export type Seen = Omit<Diagnostic, 'kind'> & { readonly kind: Diagnostic['kind'] | 'events' };

function eventsOf({ seen }: Finding): readonly Seen[] {
  return seen ? [{ kind: 'events', summary: 'What happened', lines: seen }] : [];
}

export function seenOf(finding: Finding): readonly Seen[] {
  return [...eventsOf(finding), ...(finding.diagnostics ?? [])];
}

interface Reason {
  readonly checks: readonly Finding[];
  readonly expected?: true;
}

/**
 * The reasons for a verdict, each with what Redis and Kubernetes said. A reason shows this for the
 * first fault after which there was any, and what several share is given once.
 */
export function withDiagnostics<T extends Reason>(
  reasons: readonly T[],
): (T & { readonly diagnostics: readonly Seen[] })[] {
  const given = new Set<string>();
  const isNew = (value: unknown) => {
    const key = JSON.stringify(value);
    return !given.has(key) && Boolean(given.add(key));
  };
  return reasons.map((reason) => {
    const first = reason.checks.find(({ diagnostics }) => diagnostics !== undefined);
    const ofFault = reason.checks.filter(({ faultId }) => faultId === first?.faultId);
    const said = ofFault.flatMap(({ diagnostics = [] }) => diagnostics);
    const [check] = reason.checks;
    if (!check || reason.expected) return { ...reason, diagnostics: [] };
    // The checks of one fault differ only in the moment at which their events end.
    const events = eventsOf(check).filter(() => isNew([check.faultId]));
    return { ...reason, diagnostics: [...events, ...said].filter(isNew) };
  });
}

/** For a terminal, an annotation or a test report. */
export function diagnosticLines(diagnostics: readonly Seen[] = [], indent = ''): string[] {
  return diagnostics
    .flatMap(({ summary, lines }) => [
      `seen: ${summary}`,
      ...lines.map((line) => `      | ${line}`),
    ])
    .map((line) => `${indent}${line}`);
}

/** Items below that of a cause. No quoted line can end its code block, since each begins with a bar. */
export function diagnosticsMarkdown(diagnostics: readonly Seen[]): string[] {
  return diagnostics.flatMap(({ summary, lines }) => {
    const quoted = lines.map((line) => `| ${escapeControls(line).replaceAll('\n', ' ')}`);
    const block = lines.length === 0 ? [] : ['```text', ...quoted, '```'];
    return [`  - **Seen:** ${escapedCell(summary)}`, ...block.map((line) => `    ${line}`)];
  });
}

export function diagnosticBoxes(diagnostics: readonly Seen[] = []): readonly Markup[] {
  return diagnostics.map(({ summary, lines }) => {
    const block = lines.length === 0 ? '' : html`<pre>${escapeControls(lines.join('\n'))}</pre>`;
    return html`<div class="fix"><b>Seen:</b> ${summary}${block}</div>`;
  });
}
