import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findProgram } from '../../../src/provider/embedded/agent/image/tools.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../../support/run-tool.ts';

const read = (path: string): string =>
  readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');
const impatient = read('test/fixtures/cases/proxy-needs-dns/manifests.yaml');
const holds = read('docs/reference/sentinel.md').match(/(?<=`)hold \w+ \w+(?=`)/g) ?? [];
const advised = impatient.replace(
  /( +hold .*\n)+/,
  holds.map((line) => `      ${line}\n`).join(''),
);

test.skipIf(!findProgram('haproxy')).for([
  {
    name: 'fails with hold times of 1 s',
    text: impatient,
    seconds: 15,
    causes: ['proxy-needs-dns'],
  },
  // HAProxy's default lasts for 30 s.
  { name: 'passes with those of the manual', text: advised, seconds: 40, causes: [] },
])('HAProxy without DNS $name', { tags: 'nightly' }, async ({ text, seconds, causes }) => {
  using workspace = openWorkspace();
  const [manifests, plan] = [join(workspace.dir, 'redis.yaml'), join(workspace.dir, 'plan.yaml')];
  writeFileSync(manifests, text);
  writeFileSync(plan, `faults: {steps: [{fault: dns, duration: ${seconds}s}]}`);
  const { exitCode, stderr } = await runForVerdict(workspace, [
    ...['run', plan, '--manifests', manifests, '--provider', 'embedded'],
    ...['--rate', '30', '--client', 'none'],
  ]);
  expect(exitCode, stderr).toBe(causes.length > 0 ? 1 : 0);
  const { checks } = readReport(workspace.reportDir).report;
  expect(checks.flatMap(({ cause }) => cause?.id ?? [])).toEqual(causes);
});
