import { escapeControls } from '../../model/text/printable.ts';
import type { Diagnostic, Finding } from '../../model/verdict/finding.ts';
import { html, type Markup } from '../html/markup.ts';
import { escapedCell } from '../markdown.ts';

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
): (T & { readonly diagnostics: readonly Diagnostic[] })[] {
  const given = new Set<string>();
  const isNew = (diagnostic: Diagnostic) => {
    const key = JSON.stringify(diagnostic);
    return !given.has(key) && Boolean(given.add(key));
  };
  return reasons.map((reason) => {
    const first = reason.checks.find(({ diagnostics }) => diagnostics !== undefined);
    const ofFault = reason.checks.filter(({ faultId }) => faultId === first?.faultId);
    const all = reason.expected ? [] : ofFault.flatMap(({ diagnostics = [] }) => diagnostics);
    return { ...reason, diagnostics: all.filter(isNew) };
  });
}

/** For a terminal, an annotation or a test report. */
export function diagnosticLines(diagnostics: readonly Diagnostic[] = [], indent = ''): string[] {
  return diagnostics
    .flatMap(({ summary, lines }) => [
      `seen: ${summary}`,
      ...lines.map((line) => `      | ${line}`),
    ])
    .map((line) => `${indent}${line}`);
}

/** Items below that of a cause. No quoted line can end its code block, since each begins with a bar. */
export function diagnosticsMarkdown(diagnostics: readonly Diagnostic[]): string[] {
  return diagnostics.flatMap(({ summary, lines }) => {
    const quoted = lines.map((line) => `| ${escapeControls(line).replaceAll('\n', ' ')}`);
    const block = lines.length === 0 ? [] : ['```text', ...quoted, '```'];
    return [`  - **Seen:** ${escapedCell(summary)}`, ...block.map((line) => `    ${line}`)];
  });
}

export function diagnosticBoxes(diagnostics: readonly Diagnostic[] = []): readonly Markup[] {
  return diagnostics.map(({ summary, lines }) => {
    const block = lines.length === 0 ? '' : html`<pre>${escapeControls(lines.join('\n'))}</pre>`;
    return html`<div class="fix"><b>Seen:</b> ${summary}${block}</div>`;
  });
}
