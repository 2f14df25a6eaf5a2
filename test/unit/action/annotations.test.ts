import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { annotate, annotateUsageError, annotationsOf } from '../../../src/action/annotations.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { checkIds } from '../../../src/model/verdict/finding.ts';
import { findingOf } from './report.ts';
import { openRunner } from './runner.ts';

test('passed checks have no annotation', () => {
  expect(annotationsOf([findingOf({})])).toEqual([]);
});

test('a failed check is an error with the expected result, the observed one and the cause', () => {
  const [annotation, ...more] = annotationsOf([
    findingOf({
      id: 'ip-rewrite',
      verdict: 'fail',
      expected: 'own address',
      observed: 'a stale one',
      why: 'Nobody rewrote nodes.conf.',
      evidence: ['redis-0: 10.0.0.1 is not 10.0.0.9'],
      faultId: 'f2',
    }),
  ]);
  expect(more).toEqual([]);
  expect(annotation).toEqual({
    level: 'error',
    title: 'ip-rewrite (f2)',
    message:
      'expected: own address\nobserved: a stale one\nwhy: Nobody rewrote nodes.conf.\n- redis-0: 10.0.0.1 is not 10.0.0.9',
  });
});

test('an inconclusive check is a warning, and an expected failure is a notice', () => {
  const annotations = annotationsOf([
    findingOf({ id: 'load-sufficient', verdict: 'inconclusive' }),
    findingOf({ id: 'replication-restored', verdict: 'fail', expectedRed: true }),
  ]);
  expect(annotations.map(({ level, title }) => [level, title])).toEqual([
    ['warning', 'load-sufficient'],
    ['notice', 'replication-restored: failed, as expected for this fault'],
  ]);
});

test('with the step’s own error there are at most ten, and none is dropped silently', () => {
  const red = checkIds.slice(0, 14).map((id) => findingOf({ id, verdict: 'fail' }));
  const annotations = annotationsOf(red);
  expect(annotations).toHaveLength(9);
  expect(annotations.at(-1)?.title).toBe('6 more checks');
  for (const id of checkIds.slice(8, 14)) expect(annotations.at(-1)?.message).toContain(id);
  expect(annotationsOf(red.slice(0, 9)).map(({ title }) => title)).toEqual(checkIds.slice(0, 9));
});

test('a message is no longer than the runner shows', () => {
  const [annotation] = annotationsOf([
    findingOf({ verdict: 'fail', evidence: Array.from({ length: 500 }, () => 'x'.repeat(50)) }),
  ]);
  expect(annotation?.message).toHaveLength(4096);
  expect(annotation?.message.endsWith('…')).toBe(true);
});

test('they reach the runner as commands that a message cannot break out of', () => {
  using runner = openRunner();
  annotate(annotationsOf([findingOf({ verdict: 'fail', observed: 'a\n::set-env name=X::y' })]));
  expect(runner.log().match(/^::/gm)).toHaveLength(1);
  expect(runner.log()).toMatch(/^::error title=promotion::expected: /);
});

test("a failure and a warning are annotated at their fix's file and line, with the fix", () => {
  using runner = openRunner();
  const file = `${runner.dir}/redis.yaml`;
  writeFileSync(file, '');
  const fix = { summary: 'Set it', place: { object: 'ConfigMap redis', file, line: 7 } };
  const failed = findingOf({
    verdict: 'fail',
    why: 'It is off. Set it',
    explanation: 'It is off',
    fix,
  });
  const workload = () => ({ file, line: 90, column: 1 });
  annotate(annotationsOf([failed], workload, [{ id: 'risk', message: 'm', evidence: [], fix }]));
  expect(runner.log()).toMatch(
    /^::error .*file=redis\.yaml,line=7::.*why: It is off%0Afix: Set it/m,
  );
  expect(runner.log()).toMatch(/^::warning .*file=redis\.yaml,line=7::m%0Afix: Set it/m);
});

test("a downloaded chart's template is named in the text only", () => {
  const place = { object: 'ConfigMap redis', file: 'redis/templates/config.yaml', value: 'a.b' };
  const [annotation] = annotationsOf([
    findingOf({ verdict: 'fail', fix: { summary: 's', place } }),
  ]);
  expect(annotation?.position).toBeUndefined();
  expect(annotation?.message).toContain('config.yaml (ConfigMap redis, chart value a.b)');
});

test('a usage error points to file and line in the workspace', () => {
  using runner = openRunner();
  const file = `${runner.dir}/redis.yaml`;
  writeFileSync(file, '');
  annotateUsageError(new UsageError('wrong', { position: { file, line: 12, column: 3 } }));
  expect(runner.log()).toContain('file=redis.yaml');
  expect(runner.log()).toMatch(/line=12.*col=3/);
});

test('a usage error in rendered text points to no file', () => {
  using runner = openRunner();
  const position = { file: 'kustomize build prod', line: 45, column: 3 };
  annotateUsageError(new UsageError('wrong', { position }));
  expect(runner.log()).toContain('wrong usage::kustomize build prod:45:3: wrong');
});

test('a usage error without a location is still an annotation', () => {
  using runner = openRunner();
  annotateUsageError(new UsageError('input rate: expected a number'));
  expect(runner.log()).toContain('::error title=redis-k8s-chaos%3A wrong usage::input rate');
});
