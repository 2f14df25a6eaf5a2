import { describe, expect, it } from 'vitest';
import { markdownTable, terminalTable } from '../../../../src/report/tables/tables.ts';

describe('tables', () => {
  it('separates every column of a Markdown table, also one without a heading', () => {
    expect(markdownTable(['', 'lost'], [['f1', 0]])).toEqual([
      '|  | lost |',
      '|---|---|',
      '| f1 | 0 |',
    ]);
  });

  it('aligns the columns of a terminal table and leaves no trailing spaces', () => {
    const rows = [
      ['master-delete', 'pass'],
      ['dns', ''],
    ];
    expect(terminalTable(['fault', 'verdict'], rows, '  ')).toEqual([
      '  fault          verdict',
      '  master-delete  pass',
      '  dns',
    ]);
  });
});
