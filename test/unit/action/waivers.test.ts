import { describe, expect, test, vi } from 'vitest';
import * as reviews from '../../../src/change/steps/reviewed-report.ts';
import { applyWaivers, predictedCauses } from '../../../src/change/steps/waivers.ts';
import { compose } from '../../../src/checker/compose.ts';
import { releaseRules } from '../../../src/lint/rules/release.ts';
import { upgradeRules } from '../../../src/lint/rules/upgrade.ts';
import { UsageError } from '../../../src/model/errors.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { cronJob, externalSecret, ignoring, server } from '../lint/releases.ts';
import { type Files, pullRequest, redis } from './pull-request.ts';
import { findingOf, reportOf } from './report.ts';

/** Goal: a failed step has a way through, which accepts no more than it names. Method: pull requests with given reports. */

const files = (text: string, entries?: string): Files => ({
  'plan.yaml': 'setup: {manifests: deploy, onlyRedis: true}\n',
  'deploy/redis.yaml': entries ? ignoring(text, JSON.stringify(entries)) : text,
});
const withAof = redis.replace('appendonly no', 'appendonly yes');
const tuned = redis.replace('appendonly no', 'hz 20');
const rule = 'appendonly-switched-on';

const failed = (id: Finding['id'], cause: string) =>
  findingOf({ id, verdict: 'fail', cause: { id: cause } });
const emptied = failed('data-kept', 'empty-after-upgrade');
const late = failed('outage-within-budget', 'slow-readiness');
const stalled = findingOf({ verdict: 'inconclusive', doubt: 'stall', starved: true });
const reportWith = (...checks: Finding[]) => reportOf({ verdict: compose(checks), checks });
const upgrading = (...checks: Finding[]) => ({ reports: [reportOf(), reportWith(...checks)] });

test('every comparing rule says what it predicts', () => {
  const ids = [...upgradeRules, ...releaseRules].map(({ id }) => id);
  expect(ids.filter((id) => !predictedCauses[id])).toEqual([]);
});

describe('a waiver', () => {
  test('passes the step even with fail-on warning, and the comment shows it', async () => {
    const options = { ...upgrading(emptied), inputs: { 'fail-on': 'warning' } };
    const head = files(withAof, `${rule} (ran it, see <b> (ticket 7))`);
    const { outcome, outputs, comment } = await pullRequest(files(redis), head, options);
    expect(outcome).toBe('success');
    expect(outputs).toMatchObject({ verdict: 'pass', 'upgrade-verdict': 'pass' });
    expect(comment).toMatch(/^## ⚠️ Pass.*because a waiver accepts/);
    expect(comment).toContain(`accepts ${rule} (ran it, see &lt;b&gt; (ticket 7))`);
  });

  test.each([
    ['of a rule needs no reason', '', rule, 'success'],
    ['of a rule ends with the merge', rule, rule, 'failure'],
    ['of a rule is renewed by a reason', rule, `${rule} (again)`, 'success'],
    ['is not renewed by dropping its reason', `${rule} (once)`, rule, 'failure'],
    [
      'of a rule that found nothing does not count',
      rule,
      `${rule}, data-folder-changed`,
      'failure',
    ],
  ])('%s', async (_, before, after, expected) => {
    const step = await pullRequest(files(redis, before), files(withAof, after), upgrading(emptied));
    expect(step.outcome).toBe(expected);
    expect(step.log.includes(`${rule} (REASON)`)).toBe(expected === 'failure');
  });

  test.each([
    ['ends with the merge', 'data-kept ( a )', 'failure'],
    ['is renewed by a new reason', 'data-kept (b)', 'success'],
  ])('of a check %s', async (_, after, expected) => {
    const step = await pullRequest(
      files(redis, 'data-kept (a)'),
      files(tuned, after),
      upgrading(emptied),
    );
    expect(step.outcome).toBe(expected);
  });

  test('of a rule leaves other causes failing, and the printed line accepts those', async () => {
    const options = upgrading(failed('data-kept', 'new-master-evicts'), late);
    const { outcome, comment } = await pullRequest(files(redis), files(withAof, rule), options);
    expect(outcome).toBe('failure');
    expect(comment).toMatch(/set this in deploy\/redis.yaml:\d+ \(StatefulSet store\)/);
    const line = `${rule}, data-kept (REASON), outage-within-budget (REASON)`;
    expect(comment).toContain(`redis-k8s-chaos/lint-ignore: "${line}"`);
    const head = files(withAof, line.replaceAll('REASON', 'agreed'));
    expect((await pullRequest(files(redis), head, options)).outcome).toBe('success');
  });

  test.each([
    ['covers no failure if its workload is left out', '', 'failure'],
    ['covers what it predicts if its workload runs', ', include: [CronJob/clear]', 'success'],
  ])('of a rule %s', async (_, include, expected) => {
    const plan = { 'plan.yaml': `setup: {manifests: deploy, onlyRedis: true${include}}\n` };
    const base = { ...files(redis), ...plan, 'deploy/clear.yaml': cronJob('redis-cli ping') };
    const clear = cronJob('redis-cli flushall').replace(
      '{name: clear}',
      '{name: clear, annotations: {redis-k8s-chaos/lint-ignore: destructive-command-added}}',
    );
    const step = await pullRequest(
      base,
      { ...files(tuned), ...plan, 'deploy/clear.yaml': clear },
      upgrading(failed('counter-continuity', 'counter-rolled-back')),
    );
    expect(step.outcome).toBe(expected);
    expect(step.comment.includes('counter-continuity (REASON)')).toBe(expected === 'failure');
  });

  test('leaves a run on a busy machine inconclusive', async () => {
    const head = files(withAof, `${rule}, promotion (slow runner)`);
    const step = await pullRequest(files(redis), head, upgrading(emptied, stalled));
    expect([step.outcome, step.outputs.verdict]).toEqual(['failure', 'inconclusive']);
    expect(step.comment).toContain('Run the check again');
  });

  test.each([
    ['a new failure', {}, 'Fix the change.'],
    ['a failure without a control', { 'load-images': 'web:pr' }, 'Cure this, or accept it'],
  ])('that is printed for %s of the fresh install lets it through', async (_, inputs, opening) => {
    const options = { reports: [reportWith(emptied)], inputs };
    const { outcome, comment } = await pullRequest(files(redis), files(tuned), options);
    expect([outcome, comment.includes(opening)]).toEqual(['failure', true]);
    const line = /lint-ignore: "(.*)"/.exec(comment)[1].replace('REASON', 'agreed');
    const step = await pullRequest(files(redis), files(tuned, line), options);
    expect([step.outcome, step.outputs.comparison]).toEqual(['success', 'worse']);
  });

  test('of a rule does not cover the fresh install', async () => {
    const options = { reports: [reportWith(emptied)] };
    expect((await pullRequest(files(redis), files(withAof, rule), options)).outcome).toBe(
      'failure',
    );
  });

  test('is not offered for a new consistency violation', async () => {
    const twice = failed('no-duplicates', 'retried-write');
    vi.spyOn(reviews, 'findingsWithLossAllowed').mockReturnValue([twice]);
    const head = files(tuned, 'no-duplicates (agreed)');
    const step = await pullRequest(files(redis), head, { reports: [reportWith(twice)] });
    expect(step.outcome).toBe('failure');
    expect(step.comment).toContain('A consistency violation (no-duplicates) cannot be waived');
  });

  test('of a refused change says that the rollout was not tested', async () => {
    const options = upgrading(
      failed('upgrade-accepted', 'change-refused'),
      findingOf({ id: 'fault-landed', verdict: 'inconclusive', doubt: 'ambiguous' }),
    );
    const step = await pullRequest(
      files(redis),
      files(tuned, 'upgrade-accepted (recreated)'),
      options,
    );
    expect(step.outcome).toBe('success');
    expect(step.comment).toContain('**Not tested:** the whole rollout');
  });

  test('accepts missing data, but no consistency violation', () => {
    const sure: Finding = { ...emptied, contradiction: 'sure' };
    const review = (remaining: Finding[]) =>
      applyWaivers(reportWith(sure), {
        waivers: [{ id: 'data-kept', reason: 'agreed' }],
        untestable: [],
        withLossAllowed: () => remaining,
      });
    expect(review([sure])).toMatchObject({ verdict: 'fail', violations: [sure], unwaived: [] });
    expect(review([findingOf({ id: 'data-kept' })]).verdict).toBe('pass');
  });

  test.each([
    ['data-kept', /redis.yaml:\d+:\d+: .*needs a reason/],
    ['data-kept (REASON)', /replace REASON/],
    ['data-kept: agreed', /expected ID or ID \(REASON\)/],
    ['data-kep (agreed)', /did you mean data-kept/],
  ])('"%s" is refused', async (entries, error) => {
    await expect(pullRequest(files(redis), files(tuned, entries))).rejects.toThrow(error);
  });
});

const hasHelm = (await findOnPath('helm', process.env)) !== null;

test.skipIf(!hasHelm)(
  'for a chart, the step prints values that accept the change',
  { timeout: 60_000 },
  async () => {
    const chart: Files = {
      'plan.yaml': 'setup: {chart: store, values: [prod.yaml]}\n',
      'prod.yaml': "aof: 'no'\n",
      'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
      'store/values.yaml': 'service: {annotations: {}}\nmaster: {annotations: {}}\n',
      'store/templates/redis.yaml': redis
        .replace('appendonly no', 'appendonly {{ .Values.aof }}')
        .replace(
          'StatefulSet\nmetadata: {',
          '$&annotations: {{ toJson .Values.master.annotations }}, ',
        ),
    };
    const values = `master:\n  annotations:\n    redis-k8s-chaos/lint-ignore: ${rule}\n`;
    const { comment } = await pullRequest(chart, { 'prod.yaml': "aof: 'yes'\n" });
    expect(comment).toContain(values);
    expect(comment).toContain('set this in prod.yaml');
    const step = await pullRequest(
      chart,
      { 'prod.yaml': `aof: 'yes'\n${values}` },
      upgrading(emptied),
    );
    expect([step.outcome, step.runs.length]).toEqual(['success', 2]);
  },
);

test.skipIf(!hasHelm).each(['embedded', 'kind'] as const)(
  'only kind tests a change behind IsUpgrade: %s',
  { timeout: 60_000 },
  async (provider) => {
    const chart = (hz: number): Files => ({
      'plan.yaml': 'setup: {chart: store}\n',
      'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
      'store/templates/redis.yaml': redis.replace(
        'appendonly no',
        `{{ if .Release.IsUpgrade }}hz ${hz}{{ end }}`,
      ),
    });
    const report = reportOf({ environment: { ...reportOf().environment, provider } });
    const { comment } = await pullRequest(chart(10), chart(20), { reports: [report, report] });
    expect(comment.includes('lookup or IsUpgrade')).toBe(provider === 'embedded');
  },
);

describe.each([
  ['error', 'success'],
  ['warning', 'failure'],
])('with fail-on %s, the step is a %s', (failOn, expected) => {
  const inputs = { 'fail-on': failOn };

  test('for a password from a new source', async () => {
    const before = { ...files(server), 'deploy/login.yaml': externalSecret };
    const changes = { 'deploy/login.yaml': externalSecret.replace('shop', 'other') };
    const { outcome, comment } = await pullRequest(before, changes, { inputs });
    expect(outcome).toBe(expected);
    expect(comment).toContain('**Not tested:** the source of key password of Secret login changes');
    expect(comment).not.toContain('--to-manifests');
  });

  test("for a second Redis, and both runs test the base's", async () => {
    const changes = { 'deploy/cache.yaml': redis.replaceAll('store', 'cache') };
    const { outcome, runs, comment } = await pullRequest(files(redis), changes, { inputs });
    expect(outcome).toBe(expected);
    expect(runs.map(({ setup }) => setup.selector)).toEqual(['app=store', 'app=store']);
    expect(comment).toContain('adds another Redis (StatefulSet cache)');
  });

  test('for a Redis that comes or goes outside the selector', async () => {
    const other = (name: string) => ({ 'deploy/other.yaml': redis.replaceAll('store', name) });
    const plan = 'setup: {manifests: deploy, onlyRedis: true, selector: app=store}\n';
    const before = { ...files(redis), 'plan.yaml': plan, ...other('cache') };
    const { outcome, comment } = await pullRequest(before, other('queue'), { inputs });
    expect(outcome).toBe(expected);
    expect(comment).toMatch(/adds another Redis \(StatefulSet queue.*removes .*StatefulSet cache/s);
    const unrelated = await pullRequest(before, { 'README.md': 'Shop' }, { inputs });
    expect(unrelated.comment).not.toContain('another Redis');
  });

  test('for a directive that the servers do not report', async () => {
    const head = files(redis.replace('appendonly no', 'rename-command KEYS hidden'));
    const { outcome, comment } = await pullRequest(files(redis), head, { inputs });
    expect(outcome).toBe(expected);
    expect(comment).toContain('**Not tested:** whether the changed rename-command lines');
  });

  test('for an upgrade that is refused once the base runs', async () => {
    const reports = [reportOf(), reportOf({ verdict: 'error' })];
    const options = { inputs, reports, failure: new UsageError('the password is unknown') };
    const { outcome, outputs } = await pullRequest(files(redis), files(tuned), options);
    expect([outcome, outputs['upgrade-verdict']]).toEqual([expected, 'skipped']);
  });
});
