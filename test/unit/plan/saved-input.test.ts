import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { formatMs, parseDurationMs } from '../../../src/model/duration.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { emptySource, readPlanOptions } from '../../../src/plan/plan-source.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { configMap, folderOf } from '../kube/manifest-files.ts';

/** Goal: plans are read as people save them, and no file silently means the default plan. */

async function read(content: string | Buffer) {
  const file = join(await folderOf({}), 'plan.yaml');
  await writeFile(file, content);
  return planFrom(file, emptySource, 'auto');
}

const text = '# nightly\nprovider: {name: embedded}\nfaults: {name: process-kill}\n';

it.each([
  ['lines that end in CR', text.replaceAll('\n', '\r')],
  ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
])('reads a plan with %s', async (_, content) => {
  expect(await read(content)).toMatchObject({
    provider: { name: 'embedded' },
    faults: { name: 'process-kill' },
  });
});

it('takes a plan of comments alone for the defaults', async () => {
  expect((await read('# All defaults.\n---\n')).faults.name).toBe('master-delete');
});

it.each([
  ['an empty file', '', /plan\.yaml:1:1: the plan is empty/],
  ['blank lines alone', '\n  \n', /the plan is empty/],
  ['one manifest', configMap('a'), /manifests and not a plan; use --manifests \S+plan\.yaml/],
  ['several manifests', `${configMap('a')}---\n${configMap('b')}`, /use --manifests/],
  ['an empty list of manifests', 'setup: {manifests: []}', /expected a path, or a list of paths/],
])('refuses %s', async (_, content, message) => {
  const reading = read(content);
  await expect(reading).rejects.toThrow(UsageError);
  await expect(reading).rejects.toThrow(message);
});

describe('durations with several units', () => {
  it('are read in a plan', async () => {
    expect((await read('assert:\n  greenWithin: 1m30s\n')).assert.greenWithinMs).toBe(90_000);
  });
  it.each([850, 4200, 60_000, 125_000, 7_200_000])('%i ms is read as it is printed', (ms) => {
    expect(parseDurationMs(formatMs(ms))).toBe(ms);
  });
  it('need a unit for each number', () => {
    expect(parseDurationMs('1h2m3s4ms')).toBe(3_723_004);
    expect(['1m30', 'm30s', '1m-3s', ''].map(parseDurationMs)).toEqual([null, null, null, null]);
  });
});

describe('several manifests', () => {
  const expected = 'a.yaml\nk8s/{b,c}.yaml';

  it('come from repeated flags, with - for standard input', () => {
    const argv = ['plan', '--manifests', 'a.yaml', '--manifests', '-'];
    expect(parseArguments(argv)).toMatchObject({ flags: { values: { manifests: 'a.yaml\n-' } } });
  });

  it('come from the lines of an Action input', () => {
    const texts = ['a.yaml\r\n\n  k8s/{b,c}.yaml\n'];
    const { values } = readPlanOptions([{ id: 'manifests', label: 'input manifests', texts }]);
    expect(values.manifests).toBe(expected);
  });

  it('come from a list in a plan, and are stored as one text', async () => {
    const plan = await read('setup:\n  manifests: [a.yaml, "k8s/{b,c}.yaml"]\n');
    expect(plan.setup.manifests).toBe(expected);
    expect(formatPlan(plan)).toContain('manifests: |-\n    a.yaml\n');
    expect(parsePlan(formatPlan(plan), 'again').values.manifests).toBe(expected);
  });

  it('that the shell expanded get a hint', () => {
    const argv = ['plan', '--manifests', 'a.yaml', 'b.yaml', 'c.yaml'];
    expect(() => parseArguments(argv)).toThrow('repeat --manifests or put the glob in quotes');
  });
});
