import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { lint } from '../../../../src/lint/lint.ts';
import { lintSettings } from '../../../../src/lint/reported.ts';
import { formatPlan } from '../../../../src/plan/format.ts';
import { hideChartSecrets } from '../../../../src/redact/chart-secrets.ts';
import { awaitOperatorServices } from '../../../../src/run/load/refusing-services.ts';
import { recordSettingFindings } from '../../../../src/run/profile/lint-settings.ts';
import { readSetup } from '../../../../src/run/setup/read-setup.ts';
import { owningResources } from '../../../../src/run/setup/steps/created-objects.ts';
import { awaitOperatorPods } from '../../../../src/run/setup/steps/operator-pods.ts';
import { throwIfStillCrashing } from '../../../../src/run/setup/steps/stuck-pods.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { objectsWith } from '../../lint/build.ts';

const folder = mkdtempSync(join(tmpdir(), 'rkc-operator-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;
function file(text: string): string {
  const path = join(folder, `${files++}.yaml`);
  writeFileSync(path, text);
  return path;
}

const fixture = (name: string) => readFileSync(`test/fixtures/operators/${name}.yaml`, 'utf8');
const operator = `${fixture('library')}---\n${fixture('failover-operator')}`;
const resource = fixture('failover');
const { signal } = new AbortController();
const planOf = (values) => planFrom(null, { values, origins: {} }, 'kind');
const read = async (values) =>
  readSetup(await planOf(values), 'r0', { namespace: 'default', clusterScoped: 'allow' }, signal);

describe('a source with a Redis resource', () => {
  const manifests = file(`${resource}---\n${operator}`);

  test('needs no step if it brings its operator, and its stored plan has none', async () => {
    const { plan, steps } = await read({ manifests, onlyRedis: true });
    expect(steps?.map(({ called }) => called)).toEqual(['the set-up']);
    expect(formatPlan(plan)).not.toContain('steps');
  });

  test('is refused without an operator', async () => {
    await expect(read({ manifests: file(resource) })).rejects.toThrow('setup.steps');
  });

  test('gets a note from lint', async () => {
    const { notes } = await lint(null, { values: { manifests }, origins: {} });
    expect(notes).toEqual([expect.stringMatching(/^only a run can see .* RedisFailover cache/)]);
  });
});

describe("an operator's upgrade", () => {
  const first = {
    setupSteps: [{ manifests: file(operator) }],
    manifests: file(resource),
    fault: 'upgrade',
  };
  const toManifests = file(`${resource}  maxmemory: 1gb\n`);

  test('applies only the steps that differ, once', async () => {
    const toSteps = [{ manifests: file(operator.replace('--hz 10', '--hz 20')) }];
    const { plan, setup } = await read({ ...first, toSteps });
    expect(setup.upgrade?.changes).toEqual(['Deployment failover-operator changes']);
    expect(setup.upgrade?.byOperator?.steps).toHaveLength(1);
    expect(plan.faults.failovers).toBe(1);
    expect((await read({ ...first, toManifests })).setup.upgrade?.changes).toEqual([
      'RedisFailover cache changes',
    ]);
  });

  test('says that --image hides a new image', async () => {
    const withImage = (tag) =>
      file(`${resource}  exporter: {image: 'exporter:1'}\n  redis: {image: 'redis:${tag}'}\n`);
    const images = [{ from: 'redis', to: 'redis:8.0' }];
    const { setup } = await read({
      ...first,
      manifests: withImage(6),
      toManifests: withImage(7),
      images,
    });
    expect(setup.upgrade?.hidden?.assumed).toEqual([
      expect.stringContaining('from image redis:6 to redis:7'),
    ]);
  });

  test.each([
    [
      'has no RedisFailover cache',
      { toManifests: file(resource.replace('name: cache', 'name: other')) },
    ],
    ['names Secret login', { toManifests: file(`${resource}  secretName: login\n`) }],
    ['release or namespace', { toSteps: [{ manifests: file(operator), namespace: 'other' }] }],
    ['one step for each', { toSteps: [...first.setupSteps, ...first.setupSteps] }],
    ['rolls a change out once', { toManifests, failovers: 2 }],
    ['declares StatefulSet', { toManifests: 'examples/guide/swap/redis.yaml' }],
  ])('is refused: %s', async (why, values) => {
    await expect(read({ ...first, ...values })).rejects.toThrow(why);
  });

  test("hides a secret among the new steps' values", async () => {
    const plan = await planOf({
      ...first,
      toSteps: [{ chart: 'operator', set: ['password=hunter2'] }],
    });
    expect(formatPlan(plan)).toContain('hunter2');
    expect(formatPlan(hideChartSecrets(plan, (text) => text))).not.toContain('hunter2');
  });
});

describe("lint's rules in a run", () => {
  const ownedBy = (kind, name) => ({
    ownerReferences: [{ apiVersion: 'cache.example/v1', kind, name }],
  });
  const mistaken = objectsWith({ conf: ['daemonize yes'] });
  const created = mistaken.map((one) => ({
    ...one,
    metadata: { ...one.metadata, ...ownedBy('Shard', 'one') },
  }));

  async function findings(objects, text = resource) {
    const { setup } = await read({ manifests: file(`${text}---\n${operator}`) });
    const provider = {
      list: async () => [{ metadata: { name: 'one', ...ownedBy('RedisFailover', 'cache') } }],
    };
    const owners = await owningResources({ provider, signal }, objects, setup.applied);
    const events = [];
    const recorder = { events: [], record: (event) => events.push(event) };
    recordSettingFindings(
      lintSettings,
      { ...setup, objects, owners, before: setup.applied },
      { recorder, redact: (one) => one },
    );
    return events.map(({ finding }) => finding).filter(({ id }) => id === 'server-daemonizes');
  }

  test('do not prolong the run beyond its last observation', async () => {
    const { setup } = await read({ manifests: file(`${resource}---\n${operator}`) });
    const times = new Set();
    const events = [9, 7].map((atUs) => ({ kind: 'note', atUs }));
    const recorder = { events, record: (_, atUs) => times.add(atUs) };
    const owned = { ...setup, objects: created, owners: new Map() };
    recordSettingFindings(lintSettings, owned, { recorder, redact: (one) => one });
    expect([...times]).toEqual([9]);
  });

  test('name the declared resource above a nested one, unless it suppresses the rule', async () => {
    const [{ id, fix }] = await findings(created);
    expect(fix.place).toMatchObject({
      object: 'RedisFailover cache',
      file: expect.stringMatching(/\.yaml$/),
      line: 1,
    });
    const annotated = resource.replace(
      '  name: cache\n',
      `$&  annotations: {redis-k8s-chaos/lint-ignore: ${id}}\n`,
    );
    expect(await findings(created, annotated)).toEqual([]);
  });

  test("leave the user's own workloads to lint", async () => {
    expect(await findings(mistaken)).toEqual([]);
  });
});

/** A run whose time passes only in its waits. */
function timedContext() {
  let nowUs = 0;
  const clock = {
    nowUs: () => nowUs,
    async sleep(ms) {
      nowUs += ms * 1000;
    },
  };
  return { clock, signal, recorder: { ...clock, events: [] }, progress: { status() {}, say() {} } };
}

test.each([
  [60e6, 1],
  [Number.POSITIVE_INFINITY, 0],
])(
  "the wait for an operator's Service that gets its pod at %d µs ends with %d pods",
  async (atUs, pods) => {
    const context = timedContext();
    const endpoints = { get: () => (context.clock.nowUs() > atUs ? ['10.244.0.5'] : []) };
    const setup = {
      objects: [{ kind: 'Service', metadata: { name: 'master' } }],
      owners: new Map([['Service master', 'Redis cache']]),
    };
    await awaitOperatorServices({
      ...context,
      setup,
      recorder: { ...context.recorder, world: { endpoints } },
    });
    expect(endpoints.get()).toHaveLength(pods);
  },
);

describe("the wait for an operator's pods", () => {
  const declared = (kind) => ({
    apiVersion: 'cache.example/v1',
    kind,
    metadata: { name: 'cache' },
  });
  const pod = (kind, name, program = 'redis-server') => ({
    kind: 'Pod',
    metadata: {
      name,
      uid: name,
      ownerReferences: [{ ...declared(kind), name: 'cache', controller: true }],
    },
    spec: { containers: [{ name: 'main', image: 'redis:8', command: [program] }] },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  });
  const [first, second] = ['a', 'b'].map((name) => pod('Redis', name));

  test.each([
    ['a single server', ['Redis'], [first], false],
    ['a resource without pods', ['Redis', 'RedisSentinel'], [first], true],
    ['replicas without a Sentinel', ['Redis'], [first, second], true],
  ])('with %s', async (_, kinds, pods, awaitsSentinel) => {
    let hasListedSentinel = false;
    const context = timedContext();
    const list = async (kind) => {
      if (kind !== 'Pod') return [];
      hasListedSentinel = context.clock.nowUs() > 60e6;
      return hasListedSentinel ? [...pods, pod(kinds.at(-1), 's', 'redis-sentinel')] : pods;
    };
    await awaitOperatorPods({ ...context, provider: { list } }, kinds.map(declared));
    expect(hasListedSentinel).toBe(awaitsSentinel);
  });
});

describe("at the deadline for an operator's pods", () => {
  function deadlineWith(sentinel) {
    const containerStatuses = [
      { name: 'exporter', ready: true, restartCount: 0, state: { running: {} } },
      { name: 'sentinel', restartCount: 4, ...sentinel },
    ];
    const pod = {
      kind: 'Pod',
      metadata: { name: 'sentinel-0', uid: 'u0' },
      spec: { nodeName: 'node', containers: containerStatuses.map(({ name }) => ({ name })) },
      status: { phase: 'Running', containerStatuses },
    };
    const provider = {
      name: 'kind',
      list: async (kind) => (kind === 'Pod' ? [pod] : []),
      logs: async (_, container) => `fatal in ${container}`,
    };
    return throwIfStillCrashing({ provider, signal });
  }

  test('a Sentinel that still crashes is named, with the log of its own container', async () => {
    const state = { waiting: { reason: 'CrashLoopBackOff' } };
    await expect(deadlineWith({ ready: false, state })).rejects.toThrow(
      /^pod sentinel-0 cannot start: sentinel crashed.*log: fatal in sentinel$/,
    );
  });

  test('a Sentinel that has recovered is not blamed', async () => {
    await expect(deadlineWith({ ready: true, state: { running: {} } })).resolves.toBeUndefined();
  });
});
