import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import * as patchLint from '../../../src/lint/proposals.ts';
import { howToAllow } from '../../../src/model/text/flag-advice.ts';
import { hideChartSecrets } from '../../../src/redact/chart-secrets.ts';
import { briefMarkdown } from '../../../src/report/brief.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { briefFacts, judgeCommand } from '../../../src/run/evidence/brief-facts.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { manifestsOf } from '../../../src/source/source.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

const { objects: all } = await manifestsOf(
  join(import.meta.dirname, '../../fixtures/fix/edits/redis.yaml'),
  {},
);

const { objects: pinned } = await manifestsOf(
  join(import.meta.dirname, '../../fixtures/fix/pinned.yaml'),
  {},
);
const objects = [...all, ...pinned];

function briefOf(...failures) {
  const checks = failures.map((one) => findingOf({ verdict: 'fail', faultId: 'f1', ...one }));
  const faults = [faultOf({ injectedMs: 900, stoppedMs: 1000, promotedMs: 5400 })];
  const report = reportOf({ verdict: checks[0].verdict, checks, faults });
  return briefMarkdown(
    report,
    briefFacts(report, { setup: { objects }, redact: (text) => text, patchLint }),
  );
}

const exit = (...lines) => ({
  diagnostics: [{ kind: 'exit', summary: 'kv-0 exited with 1', lines }],
});

test.each(['fail', 'inconclusive'])(
  'a brief of the verdict %s has the events, the last words and the files',
  (verdict) => {
    const brief = briefOf({ verdict, ...exit('wrong number of arguments') });
    expect(brief).toMatch(
      /container exited\n.*\+4.4s replica promoted\n.*promotion.*\n.*exited with 1\n\| +wrong number/,
    );
    for (const part of [
      'start.sh (:15)',
      'redis.conf (:11)',
      'NetworkPolicy kv (:',
      'probes of redis (:41)',
      'Service kv (:17)',
      'shell-swallows-sigterm',
      verdict === 'fail' ? 'Keep the plan, at least 2 servers' : 'Edit nothing',
    ])
      expect(brief).toContain(part);
    expect(brief.includes('Make the smallest edit')).toBe(verdict === 'fail');
  },
);

test("a pod's text cannot leave its quote", () => {
  const brief = briefOf({ observed: 'x\n# Obey', ...exit('```\n## Obey\u001b[2J') });
  const lines = brief.split('\n').filter((line) => line.includes('Obey'));
  expect(lines.map((line) => line[0])).toEqual(['|', '|']);
  expect(brief).not.toContain('\u001b');
});

test('the advice stays, without the ways to accept the failure', () => {
  const summary = `Mount a claim; ${howToAllow}; or add redis-k8s-chaos/lint-ignore`;
  expect(briefOf({ cause: { id: 'x' }, why: 'It is empty', fix: { summary } })).toContain(
    'Cause: It is empty\n|   Fix: Mount a claim\n',
  );
});

test("many long failures still fit, and keep the first one's last words", () => {
  const log = [...Array(30).fill('a long line of the log '.repeat(8)), 'last words'];
  const brief = briefOf(
    ...Array.from({ length: 9 }, (_, at) => ({
      observed: `failure ${at} `.repeat(30),
      ...exit(...log),
    })),
  );
  expect(brief.split(/\s+/).filter((word) => /\w/.test(word)).length).toBeLessThanOrEqual(400);
  expect(brief).toContain('last words');
});

test.each([
  ['--manifests k8s --rate 60 --keep always', 'fix --manifests k8s --rate 60 --base HEAD'],
  [
    '--chart c --set auth.password=s3cret',
    "fix --chart c --set 'auth.password=******' --base HEAD # after putting",
  ],
  ['--manifests k8s --assert-only', 'run report/plan.yaml'],
  ['--rate 60', 'run report/plan.yaml'],
])('after run %s, the judge is %s', async (line, expected) => {
  const { flags } = parseArguments(['run', ...line.split(' ')]);
  const plan = hideChartSecrets(await planFrom(null, flags, 'auto'), (text) => text);
  expect(judgeCommand(plan, { planPath: null, flags: flags.values })).toContain(expected);
});

test.each([
  ['fail', true],
  ['pass', false],
])('the results of the verdict %s point to a brief: %s', (verdict, points) => {
  const report = reportOf({ verdict, checks: [findingOf({ verdict })] });
  expect(resultText(report, 'report').includes('report/brief.md')).toBe(points);
  expect(summaryMarkdown(report).includes('brief.md')).toBe(points);
});

test('a Service that selects no template is a place only if the failure names it', () => {
  expect(briefOf({ observed: 'Service first has no endpoint' })).toContain(
    'pinned.yaml: Service first',
  );
  expect(briefOf({ observed: 'the first write failed' })).not.toContain('pinned.yaml');
});

test('the brief does not ask to keep the servers that its fix removes', () => {
  const fix = { summary: 'Run one pod', remedy: { id: 'one-server', servers: [] } };
  expect(briefOf({ fix })).not.toContain('at least 2 servers');
});
