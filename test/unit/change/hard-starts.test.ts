import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { checkAgainstRef } from '../../../src/change/against-ref.ts';
import { changedStartInputs } from '../../../src/change/compare/start-inputs.ts';
import { itemsOf } from '../../../src/change/result-text.ts';
import { listForBase } from '../../../src/change/steps/listed-runs.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { UnsuitableFaultError } from '../../../src/model/errors.ts';
import { crashStep, sentinelStep } from '../../../src/model/fault-step.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';
import { calmContext, runnerWith, writeEvents } from '../trials/jobs/scripted-jobs.ts';

/** Goal: a change to how pods start meets the hard starts, which block only what the base survives. */

const healthy = readFileSync(
  join(import.meta.dirname, '../../fixtures/sentinel-pods.yaml'),
  'utf8',
);
const script = ['seq 60', 'seq 50'];

describe('the diff', () => {
  const objects = (text) => parseManifests(text, 'redis.yaml');
  const changed = (from, to) => {
    expect(healthy).toContain(from);
    return changedStartInputs(objects(healthy), objects(healthy.replace(from, to)));
  };

  test.each([
    [...script, 'the script server.sh'],
    ['[sh, /conf/sentinel.sh]', '[bash, /conf/sentinel.sh]', 'the command of sentinel in'],
    ['mountPath: /data}', 'mountPath: /data, subPath: kv}', 'the mounts of redis in'],
    ['  publishNotReadyAddresses: true\n', '', 'the Services that name the pods of StatefulSet kv'],
    ['serviceName: vote', 'serviceName: kv', 'the Services that name the pods of StatefulSet vote'],
  ])('names %j changed to %j', (from, to, what) => {
    expect(changed(from, to)[0]).toContain(what);
  });

  test.each([
    ['image: redis:8.0', 'image: redis:8.2'],
    ['image: redis:8.0', 'image: redis:8.0\n          resources: {limits: {memory: 1Gi}}'],
    ['metadata: {labels: {app: kv}}', 'metadata: {labels: {app: kv, team: a}}'],
    ['    self=$POD', '    # Its name.\n\n    self=$POD'],
    ['periodSeconds: 1', 'periodSeconds: 2'],
  ])('ignores %j changed to %j', (from, to) => {
    expect(changed(from, to)).toEqual([]);
  });

  test.each([
    ["an exporter's command", 'pod.cjs, exporter]', 'pod.cjs, exporter, --debug]', []],
    [
      'a script that only a stop runs',
      /(handover\.sh: \|[\s\S]*?common\.sh\n)/,
      '$1    sleep 1\n',
      [],
    ],
    ['one that a start runs too', /common\.sh: \|\n/, '$&    set -u\n', ['the script common.sh']],
  ])('of %s names what a start can reach', (_, from, to, names) => {
    const text = readFileSync(
      join(import.meta.dirname, '../../../manifests/sentinel-handover.yaml'),
      'utf8',
    );
    expect(text).toMatch(from);
    expect(changedStartInputs(objects(text), objects(text.replace(from, to)))).toEqual(names);
  });

  test('ignores a renamed ConfigMap, and a script that differs in each rendering', () => {
    const renamed = healthy
      .replace('kind: ConfigMap\nmetadata: {name: kv}', 'kind: ConfigMap\nmetadata: {name: kv-2}')
      .replaceAll('configMap: {name: kv}', 'configMap: {name: kv-2}');
    expect(changedStartInputs(objects(healthy), objects(renamed))).toEqual([]);
    const [base, one, other] = [60, 61, 62].map((n) => objects(healthy.replace('60', String(n))));
    expect(changedStartInputs(base, one, [one, other])).toEqual([]);
  });
});

const sourceOf = (text) => ({ objects: parseManifests(text, 'redis.yaml') });

test('a lone base may return to its snapshot only while the change has no replica', () => {
  const lone = readFileSync(
    join(import.meta.dirname, '../../../manifests/standalone.yaml'),
    'utf8',
  );
  const mayReturn = (base, head) =>
    listForBase({ steps: [crashStep] }, sourceOf(base), sourceOf(head)).steps[0].crash;
  expect(mayReturn(lone, lone)).toBe(true);
  expect(mayReturn(lone, healthy)).toBe(false);
  expect(mayReturn(healthy, healthy)).toBe(true);
});

test('the base meets the deletion of a Sentinel only if its Sentinels have pods of their own', () => {
  const steps = [sentinelStep, crashStep].map((step) => ({ ...step, byDefault: true }));
  const faultsOf = (text) =>
    listForBase({ steps }, sourceOf(text), sourceOf(healthy)).steps.map(({ fault }) => fault);
  expect(faultsOf(healthy)).toEqual(['sentinel-delete', 'process-kill']);
  const sidecars = readFileSync(join(import.meta.dirname, '../../../manifests/sentinel.yaml'));
  expect(faultsOf(String(sidecars))).toEqual(['process-kill']);
});

describe('the check', () => {
  beforeEach(() => {
    const [root, cwd] = [mkdtempSync(join(tmpdir(), 'hard-starts-')), process.cwd()];
    for (const side of ['base', 'work']) mkdirSync(join(root, side));
    process.chdir(join(root, 'work'));
    return () => {
      process.chdir(cwd);
      rmSync(root, { recursive: true });
    };
  });

  /** @param outcomes by the name of a run without its number; any other run passes */
  async function check(
    outcomes = {},
    { edit = script, values = {}, topologyOfBase = 'sentinel' } = {},
  ) {
    writeFileSync('../base/redis.yaml', healthy);
    writeFileSync('redis.yaml', healthy.replace(...edit));
    const plans = {};
    async function run({ plan }) {
      const name = basename(plan.reportDir);
      plans[name] = plan;
      const folder = openReportFolder(plan.reportDir);
      const { failure = null, reached = 9, checks = [] } = outcomes[name.replace(/-\d$/, '')] ?? {};
      const { environment, faultList } = reportOf({ plan });
      const faults = faultList.steps
        .slice(0, reached)
        .map(({ fault }, at) => ({ ...faultOf({}), id: `f${at + 1}`, name: fault }));
      const report = reportOf({
        plan,
        faults,
        verdict: checks[0]?.verdict ?? (checks.length > 0 ? 'fail' : 'pass'),
        checks: checks.map((one) =>
          findingOf({ verdict: 'fail', faultId: faults.at(-1).id, ...one }),
        ),
        environment: {
          ...environment,
          provider: values.provider ?? 'embedded',
          topology: name.startsWith('base') ? topologyOfBase : 'sentinel',
        },
      });
      folder.write('report.json', JSON.stringify(report));
      folder.write('report.html', '<body>\n<main>\n<h1>');
      const servers = [{ role: 'replica', settings: {} }];
      writeEvents(folder.path, [
        { kind: 'routes', faultId: null, clients: [] },
        { kind: 'server-settings', servers },
      ]);
      return { report, failure };
    }
    const source = { ...emptySource, values: { manifests: 'redis.yaml', ...values } };
    const request = { base: '../base', planPath: null, source, failOn: 'failure', jobs: 1 };
    const running = { ...calmContext, runner: runnerWith(2, run) };
    const result = await checkAgainstRef(request, running, calmContext.signal);
    const noteOf = (title) => result.notes.find((one) => one.title === title)?.text;
    return { ...result, plans, made: Object.keys(plans).slice(2), noteOf };
  }
  const failing = (...ids) => ({ checks: ids.map((id) => ({ id })) });
  const all = ['start-without-dns', 'all-sentinels-delete', 'all-reboot'];

  test('adds each in a deployment of its own, and says why', async () => {
    const { made, plans, noteOf, blocks, comparison } = await check();
    expect([made, blocks, comparison]).toEqual([all, false, null]);
    expect(noteOf('hard starts added')).toBe(
      `${all.join(', ')}, because this changes the script server.sh`,
    );
    expect(plans['all-reboot'].faults).toMatchObject({
      steps: [{ fault: 'master-delete' }, { fault: 'all-reboot' }],
      claims: expect.arrayContaining(['all', 'majority']),
      keepGoing: true,
    });
  });

  test('makes no run for a comment in a script', async () => {
    const result = await check({}, { edit: ['    self=$POD', '    # Its name.\n$&'] });
    expect(result).toMatchObject({
      plans: {},
      changed: false,
      reason: 'Redis is unchanged; only comments change',
    });
    expect(Object.keys(result.plans)).toEqual([]);
  });

  test('adds none for a resource, or if the change may reach the base too', async () => {
    const limit = ['image: redis:8.0', '$&\n          resources: {limits: {memory: 1Gi}}'];
    expect((await check({}, { edit: limit })).made).toEqual([]);
    const shared = await check(
      {},
      { values: { images: [{ from: 'redis:8.0', to: 'redis:8.2' }] } },
    );
    expect(shared.made).toEqual([]);
    expect(shared.noteOf('hard starts skipped')).toContain('need a base');
  });

  test('blocks a failure that the base survives three times, with a waiver that works', async () => {
    const outcomes = { 'all-reboot': failing('topology-converged') };
    const result = await check(outcomes);
    expect(result).toMatchObject({ blocks: true, comparison: 'worse' });
    expect(result.failures).toMatchObject([
      { step: 'all-reboot', state: 'new', change: { failed: 2 }, base: { failed: 0, runs: 3 } },
    ]);
    expect(result.waysThrough[0].snippet.text).toContain('topology-converged (');
    const annotations = "annotations: {redis-k8s-chaos/lint-ignore: 'topology-converged (rare)'}";
    const edit = [
      /seq 60([\s\S]*kind: StatefulSet\nmetadata: \{name: kv)/,
      `seq 50$1, ${annotations}`,
    ];
    const waived = await check(outcomes, { edit });
    expect(waived).toMatchObject({ blocks: false, comparison: 'worse' });
  });

  test('one that both sides fail is a note, and hides no other', async () => {
    const both = failing('sentinels-agree');
    const outcomes = { 'start-without-dns': both, 'base-start-without-dns': both };
    const result = await check(outcomes);
    expect(result).toMatchObject({ blocks: false, comparison: null, failures: [] });
    expect(result.noteOf('start-without-dns')).toContain('both sides fail sentinels-agree');
    expect(itemsOf(result).warnings.filter(({ link }) => !link)).toEqual([]);
    expect((await check({ ...outcomes, 'all-reboot': both })).blocks).toBe(true);
  });

  test('they run after an old defect, which hides one only if it keeps its fault from being injected', async () => {
    const old = { checks: [{ id: 'no-ghosts', faultId: 'f1' }] };
    const outcomes = (reached) => ({
      report: old,
      base: old,
      'all-reboot': { checks: [...old.checks, { id: 'single-master' }] },
      'base-all-reboot': { ...old, reached },
    });
    expect((await check(outcomes(2))).blocks).toBe(true);
    expect((await check(outcomes(1))).blocks).toBe(false);
  });

  test('they decide nothing if the base has another topology, or no target', async () => {
    const outcomes = { 'all-reboot': failing('sentinels-agree') };
    const other = await check(outcomes, { topologyOfBase: 'standalone' });
    expect([other.blocks, other.noteOf('all-reboot')]).toEqual([
      false,
      expect.stringContaining('another topology'),
    ]);
    const failure = new UnsuitableFaultError('it runs on the control plane');
    const unfit = await check({ 'all-reboot': { failure } });
    expect([unfit.blocks, unfit.noteOf('all-reboot')]).toEqual([
      false,
      `not run: ${failure.message}`,
    ]);
  });

  test('an undecided one is inconclusive only if the base passes it', async () => {
    const open = { checks: [{ id: 'fault-landed', verdict: 'inconclusive' }] };
    expect((await check({ 'all-reboot': open })).verdict).toBe('inconclusive');
    const both = await check({ 'all-reboot': open, 'base-all-reboot': open });
    expect([both.verdict, both.noteOf('not tested')]).toEqual([
      'pass',
      expect.stringContaining('all-reboot'),
    ]);
  });
});
