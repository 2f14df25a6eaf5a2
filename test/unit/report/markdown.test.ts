import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { withinLimit } from '../../../src/report/markdown.ts';

/**
 * Goal: a summary that is too long for GitHub is cut so that what follows the cut is still read as text.
 * Method: any mixture of lines, folds and fences, cut at any length.
 */
describe('withinLimit', () => {
  test('leaves what fits as it is', () => {
    expect(withinLimit('a\nb\n', 'report.json', 100)).toBe('a\nb\n');
  });

  test('says how much is missing, and where it is', () => {
    const text = withinLimit(`${'line\n'.repeat(2000)}`, 'report.json', 5000);
    expect(text).toMatch(/Cut here: report\.json has the rest, 6 KiB more\.\n$/);
  });

  test('nothing is open at the cut, and it stays below the limit', async () => {
    const part = fc.oneof(
      fc.constant('- a line of a list, ünlike the others\n'),
      fc.constant('<details><summary>s</summary>\n\n- inside\n\n</details>\n\n'),
      fc.constant('```mermaid\ngantt\n  section <details>\n```\n\n'),
    );
    await fc.assert(
      fc.property(fc.array(part, { minLength: 20, maxLength: 60 }), fc.nat(1200), (parts, more) => {
        const text = parts.join('');
        const limit = 500 + more;
        const cut = withinLimit(text, 'report.json', limit);
        expect(new TextEncoder().encode(cut).length).toBeLessThanOrEqual(limit);
        const fences = cut.split('\n').filter((line) => line.startsWith('```')).length;
        expect(fences % 2).toBe(0);
        const bare = cut.replaceAll(/```[\s\S]*?```/g, '');
        expect(bare.split('<details>').length).toBe(bare.split('</details>').length);
      }),
    );
  });

  test('a table or a chart that does not fit is left out entirely, with its heading', () => {
    const kept = ['## ✅ Pass', '| a |\n|---|\n| 1 |', '```mermaid\ngantt\n\n  x :1, 2\n```'];
    const long = (line: string) => `${line}\n`.repeat(200);
    const next = [
      `### Checks\n\n| check |\n|---|\n${long('| one |')}`,
      `<details><summary>The other faults drawn</summary>\n\n\`\`\`mermaid\ngantt\n\n${long('  x :1, 2')}\`\`\`\n\n</details>\n`,
    ];
    for (const block of next) {
      const cut = withinLimit([...kept, block].join('\n\n'), 'summary.md in the report', 1000);
      const pointer = /\n\nCut here: summary\.md in the report has the rest, \d KiB more\.\n$/;
      expect(cut).toMatch(pointer);
      expect(cut.replace(pointer, '')).toBe(kept.join('\n\n'));
    }
  });

  test('a fence and a fold that the cut falls into are both ended', () => {
    const open = `<details><summary>s</summary>\n\n\`\`\`\n${'x\n'.repeat(1000)}`;
    const cut = withinLimit(open, 'report.json', 1000);
    expect(cut).toContain('x\n```\n\n</details>\n\nCut here');
  });
});
