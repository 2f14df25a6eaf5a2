import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test, vi } from 'vitest';
import { measureMutations } from '../../../scripts/measure/mutations/command.ts';
import {
  decidesVerdict,
  drawSample,
  findMutations,
  withSwitches,
} from '../../../scripts/measure/mutations/mutate.ts';
import { type Replacement, replace } from '../../../scripts/measure/mutations/replace.ts';

test.each([
  ['a && b && c', ['a true', 'b true', 'c true']],
  ["a || 'none'", ['a false']],
  ['if (a < b) f()', ['a < b true', 'a < b false']],
  ["a ? 'pass' : 'fail'", ['a true', 'a false']],
  [
    'a.some(f); a?.every(f)',
    ['a first item only', 'some every', 'a first item only', 'every some'],
  ],
  ["n > 1 ? 'they are' : 'it is'", []],
  ['a - b; c += -d', ['a - b other sign', 'c += -d other sign']],
  ["a + 's' + b; c += 's'", []],
  ['a.filter(f)', ['filter(f) unfiltered']],
  ['a.sort()', ['sort() unsorted', 'sort() reversed']],
  ['a.toSorted(f)', ['toSorted(f) unsorted', 'toSorted(f) reversed']],
  ['for (const a of b) c.map(f)', ['b first item only', 'c first item only']],
  ['a?.b.map(f); a.filter(...b)', []],
])('the mutations of %s', (source, expected) => {
  const found = findMutations('a.ts', source);
  expect(found.map((one) => `${one.original} ${one.replacement}`)).toEqual(expected);
});

/** The value of the source with no mutation, and with each mutation that affects the source. */
function valuesOf(source: string): string[] {
  const mutations = findMutations('a.ts', source);
  const affecting = new Set<number>();
  const valueWith = (active: number | null): string => {
    const mutationSwitch = (id: number, replacement: Replacement, value: unknown) =>
      replace(replacement, value, () => {
        if (active === null) affecting.add(id);
        return id === active;
      });
    return String(runInNewContext(withSwitches('a.ts', source, mutations), { mutationSwitch }));
  };
  return [valueWith(null), ...[...affecting].sort((a, b) => a - b).map(valueWith)];
}

test.each([
  ['10 - (3 + 2) - 1', ['4', '14', '8', '6']],
  ['let n = 5n; n -= 2n', ['3', '7']],
  ['1 + 0', ['1']],
  ["const s = 'a'; s + s", ['aa']],
  ['[1, 0, 2].filter(Boolean)', ['1,2', '1,0,2']],
  ['[1, 2].filter(Boolean)', ['1,2']],
  ["['b', 'c', 'a'].toSorted((a, b) => a.localeCompare(b))", ['a,b,c', 'b,c,a', 'c,b,a']],
  ['[1, 2].sort(() => 0)', ['1,2']],
  ['Uint8Array.of(9, 10, 1).sort()', ['1,9,10', '9,10,1', '10,9,1']],
  ['[1, 0].every(Boolean)', ['false', 'true', 'true']],
  ['[1].map(String)', ['1']],
  ['let last; for (last of new Set([1, 2])); last', ['2', '1']],
  ['[1, 2].values().map(String).toArray()', ['1,2', '1']],
  ['null?.map(String).map(String)', ['undefined']],
])('the values of %s without and with its mutations', (source, expected) => {
  expect(valuesOf(source)).toEqual(expected);
});

test('files that only explain a verdict are left out', () => {
  const files = ['excuses', 'causes/cause', 'headline'].map((name) => `src/checker/${name}.ts`);
  expect(files.filter(decidesVerdict)).toEqual(['src/checker/excuses.ts']);
});

test('the seed decides the sample', () => {
  const all = findMutations('a.ts', 'a < b;'.repeat(50));
  expect(new Set(drawSample(all, 10, 1)).size).toBe(10);
  expect(drawSample(all, 10, 1)).toEqual(drawSample(all, 10, 1));
  expect(drawSample(all, 10, 1)).not.toEqual(drawSample(all, 10, 2));
});

test.each(['--seed=x', '--tests=nowhere', 'nowhere.ts'])('%s is refused', async (argument) => {
  vi.spyOn(console, 'error').mockReturnValue();
  expect(await measureMutations(['src/checker/compose.ts', argument])).toBe(64);
});

test('only a test that fails because of a mutation catches it', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-mutations-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = join(dir, 'rules.ts');
  const source = `// µs
    export const crashes = (is: boolean) => is && void setImmediate(() => { throw new Error(); });
    export const excused = (isShort: boolean, isTimed: boolean) => isShort && isTimed;
    export const any = (all?: boolean[]) => all?.some(Boolean);
    export const each = (all: boolean[]) => all.every(Boolean);`;
  writeFileSync(file, source);
  writeFileSync(
    join(dir, 'rules.test.ts'),
    `import { expect, test } from 'vitest';
    import { any, crashes, each, excused } from './rules.ts';
    test('crashes', () => new Promise((done) => { crashes(false); setImmediate(done); }));
    test.each([[true], [false]])('a table', (is) => expect(excused(is, true)).toBe(is));
    const early = any([true, false]);
    test('computed while loading', () => expect(early).toBe(true));
    const once = [true];
    test('cannot be repeated', () => expect(each([once.pop()])).toBe(true));`,
  );
  writeFileSync(
    join(dir, 'broken.test.ts'),
    `import { expect, test } from 'vitest';
    import { excused } from './rules.ts';
    test('always fails', () => expect(excused(true, false)).toBe(1));`,
  );
  const log = vi.spyOn(console, 'log').mockReturnValue();
  const error = vi.spyOn(console, 'error').mockReturnValue();

  expect(await measureMutations([file, '--tests', dir])).toBe(0);
  expect(log.mock.calls.map(([line]) => line.replace(/\S+rules/, 'rules'))).toEqual([
    'undecided rules.ts:2: is -> true (tests affected: 1)',
    expect.stringContaining('survived rules.ts:2: void'),
    'survived rules.ts:3: isTimed -> true (tests affected: 0)',
    'survived rules.ts:4: all -> first item only (tests affected: 1)',
    'survived rules.ts:5: all -> first item only (tests affected: 0)',
    'survived rules.ts:5: every -> some (tests affected: 1)',
    'mutations: 2 of 8 caught, 5 survived, 1 undecided',
  ]);
  expect(error).toHaveBeenCalledWith(expect.stringContaining('broken.test.ts: always fails'));
  expect(readFileSync(file, 'utf8')).toBe(source);
});
