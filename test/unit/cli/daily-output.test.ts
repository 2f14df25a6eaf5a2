import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { fix, lint } from '../../../src/api.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { helpText } from '../../../src/cli/help.ts';
import { fixResultLines } from '../../../src/fix/text.ts';
import { lintText } from '../../../src/lint/text.ts';
import { plainText } from '../../../src/report/text/terminal-lines.ts';
import { phase } from '../../../src/run/phase.ts';
import { readPlan } from '../../../src/source/plan-from.ts';
import { openWorkspace } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

/** Goal: what a new user sees first can be read without guessing. */

const manifests = join(root, 'examples/guide/shop/deploy');
const shop = { manifests, flags: { onlyRedis: true } };

test('the help opens with the daily commands, and theirs with the common flags', () => {
  const listed = [...helpText(null).matchAll(/^ {2}([a-z]+)/gm)].map(([, name]) => name);
  const daily = ['init', 'lint', 'run', 'fix', 'suite'] as const;
  expect(listed.slice(0, 6)).toEqual([...daily, 'check']);
  for (const name of daily) expect(helpText(name).match(/^.*flags:$/im)?.[0]).toBe('Common flags:');
  expect(helpText('lint')).toMatch(/--fail-on.*Other flags:.*--sentinel-auth/s);
});

test('a made-up fault gets those that share a word, and no list', () => {
  expect(() => parseArguments(['run', '--fault', 'master-kill'])).toThrow(
    /^--fault: [^,]*, got "master-kill"; did you mean master-delete or late-master or process-kill\?$/,
  );
});

test('a missing plan gets the name of a similar file', async () => {
  using workspace = openWorkspace();
  const plan = join(workspace.dir, 'plan');
  writeFileSync(`${plan}.yaml`, 'seed: 1');
  await expect(readPlan(`${plan}.yml`)).rejects.toMatchObject({
    message: `cannot read the plan ${plan}.yml: there is no such file; did you mean ${plan}.yaml?`,
  });
});

test("a finding's script is a literal block, and the counts and the errors come first", async () => {
  const result = await lint(shop);
  const { text = '' } =
    result.findings.find(({ id }) => id === 'cluster-cannot-regroup')?.fix.snippet ?? {};
  const script: string = parse(text).command[2];
  expect(script).toContain('exec "$@"');
  expect(text).toContain(`- |\n${script.trimEnd().replace(/^/gm, '    ')}\n`);
  expect(lintText(result)).toMatch(
    /^1 error and .*\nnote: .*\n\n.*: address-not-announced \(error\)\n/,
  );
});

test('one mistake has one line and one reason, and a cure that is the whole patch says so', async () => {
  using workspace = openWorkspace();
  const { reportDir } = workspace;
  const result = await fix({ ...shop, reportDir, lintOnly: true, only: ['cure'] });
  const { findings } = await lint(shop);
  expect(findings[0]?.fix.place.line).toBe(result.changes[0]?.places[0]?.line);
  const cause = { source: 'cause', id: 'address-not-rewritten', message: 'it stayed' } as const;
  const changes = result.changes.map((one) => ({ ...one, findings: [...one.findings, cause] }));
  const text = plainText(fixResultLines({ ...result, changes }), 'unwrapped');
  expect(text.match(/why: .*/g)).toEqual([
    expect.stringContaining('(address-not-announced; the run saw it as address-not-rewritten)'),
  ]);
  expect(text).toContain('because nothing was added to the cure');
});

test('the progress spells a fault out, and the events keep its id', async () => {
  const seen: unknown[] = [];
  const note = (what: unknown) => void seen.push(what);
  const context = { progress: { phase: note }, recorder: { record: note } };
  await phase(context as never, 'heal', async () => {}, 'f2.3');
  expect(seen.slice(0, 2)).toMatchObject([
    'fault f2, attempt 3: ending the fault',
    { faultId: 'f2.3' },
  ]);
});
