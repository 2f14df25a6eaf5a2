import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { LiveMetrics } from '../../../src/lint/live/metrics.ts';
import type { LiveResult } from '../../../src/lint/result.ts';
import { folderOf } from '../kube/manifest-files.ts';
import { finding, result, row } from './results.ts';

const rules = join(import.meta.dirname, '../../../manifests/live/alerts.yaml');
const hasPromtool = spawnSync('promtool', ['--version']).status === 0;

function promtool(args: readonly string[], input = ''): void {
  const { status, stdout, stderr } = spawnSync('promtool', args, { input, encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
}

/** A timeline has a letter for each minute. With `f` the reading fails, and with `_` the scrape. */
const readings: Record<string, LiveResult> = {
  y: result([row('yes')]),
  n: result([row('no')], finding('cannot-fail-over', 'error')),
  u: result([row('unread')], finding('state-unread', 'warning')),
  // another error of the state
  e: result([row('yes')], finding('server-unhealthy', 'error')),
  // a lone server with an error of design, and a warning
  l: result([row('none')], finding('of-design', 'error'), finding('server-unhealthy', 'warning')),
  // gone
  g: result([row('yes', 'web')]),
};

/** What Prometheus would store of one monitor's real metrics. */
async function seriesOf(timeline: string, pod: number, namespace = 'shop') {
  const metrics = new LiveMetrics(namespace);
  const series = new Map<string, string[]>();
  for (const [minute, letter] of [...timeline].entries()) {
    if (letter === '_') continue;
    const reading = readings[letter];
    if (reading) metrics.record(reading, minute * 60_000);
    else metrics.recordFailure();
    const samples = (await metrics.registry.metrics()).matchAll(/^(\w.*)\} (.+)$/gm);
    for (const [, start, value = ''] of samples) {
      const name = `${start},namespace="${namespace}",pod="${pod}"}`;
      const values = series.get(name) ?? Array(timeline.length + 1).fill('stale');
      series.set(name, values.with(minute, value));
    }
  }
  return [...series].map(([name, values]) => ({ series: name, values: values.join(' ') }));
}

/** Exactly these alerts fire at the end, and no other did before. */
async function expectAlerts(series: readonly object[], minutes: number, now: string[], ever = now) {
  const firing = 'ALERTS{alertstate="firing"}';
  const check = (expr: string, names: string[]) => ({
    expr: `group by (alertname) (${expr})`,
    eval_time: `${minutes - 1}m`,
    exp_samples: names.map((name) => ({ labels: `{alertname="Redis${name}"}`, value: 1 })),
  });
  const checks = [check(firing, now), check(`max_over_time(${firing}[1d])`, ever)];
  const tests = [{ interval: '1m', input_series: series, promql_expr_test: checks }];
  const folder = await folderOf({ 'test.yaml': JSON.stringify({ rule_files: [rules], tests }) });
  promtool(['test', 'rules', join(folder, 'test.yaml')]);
}

describe.skipIf(!hasPromtool)('with promtool', () => {
  test('the rules and the metrics are well-formed', async () => {
    promtool(['check', 'rules', rules]);
    const metrics = new LiveMetrics(null);
    for (const reading of Object.values(readings)) {
      promtool(['check', 'metrics'], await metrics.registry.metrics());
      metrics.record(reading, 1000);
    }
  });

  test.each([
    ['two rollouts', ['yunnuunnuuyunnuunnuuyyyyyyyyyyyy'], []],
    ['advice and warnings', ['llllllllllllll'], []],
    ['a short break of the monitor', ['yyff', '________yyyyyyyyyyyy'], []],
    ['nine minutes of no', ['ynnnnnnnnnn'], []],
    ['ten minutes of no', ['ynnnnnnnnnnn'], ['StateError']],
    ['errors of changing rules', ['yeeeennnneee'], ['StateError']],
    ['no, through a new pod', ['ynnnn', '_______nnnnn'], ['StateError']],
    ['no and unread in turn', ['ynuunuunuunuu'], ['StateError', 'StateUnread']],
    ['no and failed readings in turn', ['ynfnfnfnfnfnf'], ['StateError', 'StateUnread']],
    ['no and gone in turn', ['yngngngngngng'], ['StateError']],
    ['unread', ['yuuuuuuuuuuu'], ['StateUnread']],
    ['a Redis that disappears', ['yggggggggggg'], ['Disappeared']],
    ['a Redis that a new pod does not find', ['yy', '__ggggggggggg'], ['Disappeared']],
    ['failing readings', ['yfffffffffffff'], ['ReadingsStopped', 'StateUnread']],
    ['a monitor that never read', ['ffffffffffffff'], ['ReadingsStopped']],
    ['a monitor that is gone', ['y_____________'], ['ReadingsStopped']],
    ['no monitor', ['______________'], ['ReadingsStopped']],
  ])('%s: %j fires %j', async (_, pods, alerts) => {
    const series = await Promise.all(pods.map((timeline, pod) => seriesOf(timeline, pod)));
    await expectAlerts(series.flat(), pods.at(-1)?.length ?? 0, alerts);
  });

  test('one good reading ends an alert', async () => {
    await expectAlerts(await seriesOf('nnnnnnnnnnnny', 0), 13, [], ['StateError']);
  });

  test("another namespace's monitor does not hide one that is gone", async () => {
    const series = [await seriesOf('y', 0), await seriesOf('g'.repeat(14), 1, 'web')];
    await expectAlerts(series.flat(), 14, ['ReadingsStopped']);
  });
});
