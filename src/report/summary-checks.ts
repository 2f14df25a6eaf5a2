import type { Finding } from '../model/verdict/finding.ts';
import { mergeEqual } from './equal-findings.ts';
import { escapedCell as cell, folded } from './markdown.ts';
import { markdownTable } from './tables/tables.ts';
import { plural } from './text/plural.ts';
import { adjustmentLines } from './text/warning-text.ts';
import { markedVerdict } from './verdict-marks.ts';

/** Lines of evidence of one check. */
const maxLines = 40;

/** Failed and inconclusive checks as a table with evidence; passed checks folded, one row each. */
export function checksMarkdown(findings: readonly Finding[]): string {
  if (findings.length === 0) return '';
  const several = new Set(findings.flatMap(({ faultId }) => faultId ?? [])).size > 1;
  const passed = findings.filter(({ verdict }) => verdict === 'pass');
  const others = mergeEqual(findings.filter(({ verdict }) => verdict !== 'pass'));
  const rows = others.map((finding) => {
    const { id, faultId, observed, expected } = finding;
    const name = several && faultId ? `${id} (${faultId})` : id;
    const text = [observed, ...adjustmentLines(finding)].map(cell).join('<br>');
    return [markOf(finding), cell(name), text, cell(expected)];
  });
  const evidence = others.flatMap(({ id, evidence }) =>
    evidence.length === 0
      ? []
      : folded(
          `${id}: evidence`,
          evidence.slice(0, maxLines).map((line) => `- ${cell(line)}`),
        ),
  );
  const passedRows = [...Map.groupBy(passed, ({ id }) => id)].map(([id, same]) => {
    const [first] = same;
    const observed = same.length === 1 ? first?.observed : `passed ${same.length} times`;
    return [markedVerdict('pass'), id, cell(observed ?? ''), cell(first?.expected ?? '')];
  });
  const count = `${plural(passed.length, 'check')} passed`;
  return [
    '### Checks',
    ...(rows.length > 0 ? [markdownTable(heads, rows).join('\n')] : []),
    ...evidence,
    ...(passedRows.length > 0 ? [folded(count, markdownTable(heads, passedRows))] : []),
  ].join('\n\n');
}

const heads = ['', 'check', 'observed', 'expected'];

function markOf({ verdict, expectedRed, asPlanned }: Finding): string {
  if (expectedRed) return `⚪ expected failure (${asPlanned ? 'planned' : 'not required'})`;
  return markedVerdict(verdict);
}
