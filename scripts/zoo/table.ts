import type { Row } from './run.ts';

export function rowTable(rows: readonly Row[]): string {
  const lines = rows.map(({ entry, bad, sister, redSeen, wrong }) => {
    const others = redSeen.filter((id) => id !== entry.red);
    const seen = redSeen.includes(entry.red) ? 'red' : 'NOT RED';
    const verdict = bad.report?.verdict ?? 'no report';
    const green =
      sister.report?.verdict === 'pass' ? 'green' : (sister.report?.verdict ?? 'no report');
    const mark = wrong.length === 0 ? 'ok' : 'WRONG';
    return `| ${entry.name} | \`${entry.fault.join(' ')}\` | ${entry.red} | ${seen} | ${others.join(' ') || '–'} | ${verdict} | ${bad.seconds.toFixed(0)} | ${green} (${entry.sister}) | ${mark} |`;
  });
  return [
    '| set-up | fault | wanted red | seen | also red | verdict | s | healthy sister | |',
    '|---|---|---|---|---|---|---|---|---|',
    ...lines,
  ].join('\n');
}
