import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { planCommand } from '../../../src/cli/plan-command.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { lint } from '../../../src/lint/lint.ts';
import { upgradeRules } from '../../../src/lint/rules/upgrade.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';
import { mounts, objectsWith, onClaim, type Parts, quota, requestingText, shell } from './build.ts';

/** Goal: lint and plan name what breaks between two releases that are each sound. */

type Change = readonly [before: Parts, after: Parts];

const images = (from: string, to: string, parts: Parts = {}): Change => [
  { ...parts, container: { ...parts.container, image: from } },
  { ...parts, container: { ...parts.container, image: to } },
];
const noClaim = { container: { volumeMounts: [mounts[0]] } };
const hidden = { script: ['exec redis-server /conf/redis.conf $EXTRA_FLAGS'] };
const cluster = (replicas: number, more: Parts = {}): Parts => ({
  conf: ['cluster-enabled yes'],
  replicas,
  ...more,
});
const aof = (before: Parts): Change => [
  before,
  { ...before, conf: [...(before.conf ?? []), 'appendonly yes'] },
];
const onlyAof = { conf: ['appendonly yes', 'save ""'] };
const heir = { ...onClaim('data-redis-0'), name: 'valkey' };

const cases: Readonly<Record<string, { wrong: Change[]; right: Change[] }>> = {
  'older-server-on-newer-data': {
    wrong: [
      images('redis:7.4', 'redis:7.0'),
      images('redis:8', 'redis:7.2.5-alpine'),
      images('redis:7-alpine', 'valkey/valkey:8'),
      images('redis:8.0', 'valkey/valkey:latest'),
      images('redis:8.6', 'redis:8.4'),
      images('redis:8.10', 'redis:8.8'),
      images('redis:8.12', 'redis:8.10'),
      images('valkey/valkey:9.2', 'valkey/valkey:9.1'),
      images('redis:8.98', 'redis:8.12'),
      images('redis:8.98', 'redis:8.96'),
      images('redis:99', 'redis:8'),
      images('redis:8.0', 'valkey/valkey:99.0'),
      images('redis:7.4', 'valkey/valkey:9.0'),
      images('valkey/valkey:9.0', 'redis:8.8'),
      images('valkey/valkey:9.0', 'valkey/valkey:8'),
      images('redis:7.4', 'redis:7.0', hidden),
      images('redis:7.4', 'redis:7.0', cluster(6, noClaim)),
    ],
    right: [
      images('redis:7.0', 'redis:7.4'),
      images('redis:8.2', 'redis:7.4'),
      images('redis:6.2', 'redis:5.0'),
      images('redis:7.2', 'valkey/valkey:9.0'),
      images('redis:7', 'redis:7.0'),
      images('redis:8.8', 'redis:8'),
      images('redis:8.8', 'redis:latest'),
      images('redis:8.12', 'redis:8.98'),
      images('redis:8.98.2', 'redis:8.98.1'),
      images('redis:8.98', 'redis:8'),
      images('redis:7.2', 'valkey/valkey:99.0'),
      images('redis:8.98', 'redis:8.12', noClaim),
      images('redis:7.4', 'redis:7.0', noClaim),
      images('redis:7.4', 'redis:7.0', { conf: ['save ""'] }),
      images('redis:7.4', 'redis:7.0', { conf: ['appendonly yes', 'aof-use-rdb-preamble no'] }),
    ],
  },
  'scale-in-drops-slots': {
    wrong: [
      [cluster(8), cluster(6)],
      [cluster(6), cluster(6, { workload: { ordinals: { start: 1 } } })],
    ],
    right: [
      [cluster(6), cluster(8)],
      [{ replicas: 3 }, { replicas: 2 }],
      [cluster(8), cluster(6, { files: { 'stop.sh': 'redis-cli --cluster reshard "$SELF"' } })],
    ],
  },
  'appendonly-switched-on': {
    wrong: [aof({}), aof({ conf: ['appendonly no', 'save 60 1'] })],
    right: [
      aof({ conf: ['appendonly yes'] }),
      aof({ conf: ['save ""'] }),
      aof({ conf: ['replicaof main 6379'] }),
      aof(noClaim),
      aof(hidden),
      aof({ files: { 'before.sh': 'redis-cli config set appendonly yes' } }),
    ],
  },
  'appendonly-switched-off': {
    wrong: [
      [onlyAof, {}],
      [onlyAof, { conf: ['save ""'] }],
      [onlyAof, heir],
    ],
    right: [
      [{ conf: ['appendonly yes'] }, {}],
      [{ conf: [...onlyAof.conf, 'shutdown-on-sigterm save'] }, {}],
      [{ conf: ['save ""'] }, {}],
      [onlyAof, hidden],
      [onlyAof, onClaim('other')],
      [onlyAof, { conf: ['replicaof main 6379'] }],
    ],
  },
  'claim-takeover-unchecked': {
    wrong: [
      [hidden, heir],
      images('redis:latest', 'redis:7.2'),
      images('redis:latest', 'redis:7.4'),
      images('redis:8', 'redis:8.8'),
      [{}, { ...heir, ...hidden }],
      [{ container: { image: 'redis:latest' } }, heir],
    ],
    right: [
      [{}, heir],
      images('redis:7', 'redis:8'),
      images('redis:latest', 'redis:8.12'),
      [{ container: { image: 'redis:7' } }, heir],
      [{}, hidden],
      [hidden, { name: 'valkey' }],
    ],
  },
  'limit-below-maxmemory': {
    wrong: [
      [memory('200mb', '512Mi'), memory('200mb', '128Mi')],
      [memory('200mb', '512Mi'), memory('1gb', '512Mi')],
      [memory('200mb', '190Mi'), memory('200mb', '64Mi')],
      [{ conf: ['maxmemory 200mb'] }, memory('200mb', '128Mi')],
    ],
    right: [
      [memory('200mb', '512Mi'), memory('200mb', '210Mi')],
      [memory('200mb', '128Mi'), memory('200mb', '150Mi')],
      [memory('0', '128Mi'), memory('200mb', '128Mi')],
      [memory('200mb', '512Mi'), { conf: ['maxmemory 200mb'] }],
    ],
  },
  'rollout-meets-old-probe': {
    wrong: [[probing('master_link_status:up'), probing('master_link_down_since_seconds')]],
    right: [
      [probing('role:'), probing('master_link_down_since_seconds')],
      [
        probing('master_link_status:up'),
        probing('master_link_down_since_seconds', { rollingUpdate: { partition: 5 } }),
      ],
    ],
  },
};

function probing(text: string, updateStrategy = {}): Parts {
  return cluster(6, {
    container: { readinessProbe: shell(`redis-cli info | grep ${text}`) },
    workload: { podManagementPolicy: 'Parallel', updateStrategy },
  });
}

function memory(maxmemory: string, limit: string): Parts {
  return {
    conf: [`maxmemory ${maxmemory}`],
    container: { resources: { limits: { memory: limit } } },
  };
}

function found([before, after]: Change, id: string) {
  const { findings } = lintObjects(objectsWith(after), { previous: objectsWith(before) });
  return findings.filter((one) => one.id === id);
}

test('each rule about two releases has its cases', () => {
  // change/safeguards.test.ts has those of the last rule.
  expect(upgradeRules.map(({ id }) => id)).toEqual([
    ...Object.keys(cases),
    'data-safeguard-removed',
  ]);
});

describe.each(Object.entries(cases))('%s', (id, { wrong, right }) => {
  const numbered = (changes: Change[]) => changes.map((change, index) => ({ change, index }));

  test.each(numbered(wrong))(
    'fires on wrong change $index, and on neither release',
    ({ change }) => {
      expect(found(change, id)).toHaveLength(1);
      expect(change.flatMap((parts) => found([parts, parts], id))).toEqual([]);
    },
  );

  test.each(numbered(right))('is silent on right change $index', ({ change }) => {
    expect(found(change, id)).toEqual([]);
  });
});

test('an older server is an error only where it surely finds the newer files', () => {
  const severity = (parts: Parts) =>
    found(images('redis:7.4', 'redis:7.0', parts), 'older-server-on-newer-data')[0]?.severity;
  expect([severity({}), severity(hidden)]).toEqual(['error', 'warning']);
});

test('a rollback from an unknown release is an error that says what is not known', () => {
  const [finding] = found(images('redis:8.98', 'redis:8.12'), 'older-server-on-newer-data');
  expect(finding.severity).toBe('error');
  expect(finding.message).toMatch(/may not read .* does not know Redis 8\.98/);
});

test('an older server that must sync from the old master is an error, also with hidden settings', () => {
  const script =
    '[ "$HOSTNAME" = redis-0 ] || echo "replicaof redis-0.redis 6379" >> /own.conf; exec redis-server /own.conf $EXTRA_FLAGS';
  const severity = (replicas) =>
    found(
      images('redis:7.4', 'redis:7.0', {
        replicas,
        container: { command: ['sh', '-c', script], args: [] },
      }),
      'older-server-on-newer-data',
    )[0]?.severity;
  expect([severity(3), severity(1)]).toEqual(['error', 'warning']);
});

describe('the commands', () => {
  const { signal } = new AbortController();
  let runner: FakeRunner;
  beforeEach(() => {
    runner = openRunner();
  });
  afterEach(() => runner[Symbol.dispose]());

  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'redis' },
    spec: { selector: { app: 'redis' }, ports: [{ port: 6379 }] },
  };

  function files(change: Change): readonly string[] {
    return change.map((parts, index) => {
      const path = join(runner.dir, `release-${index}.yaml`);
      writeFileSync(path, requestingText({ ...parts, others: [service, ...(parts.others ?? [])] }));
      return path;
    });
  }

  function linted(...args: string[]) {
    const invocation = parseArguments(['lint', ...args]);
    if (invocation.command !== 'lint') throw new Error('not lint');
    return lint(invocation.planPath, invocation.flags, signal);
  }

  async function plannedFaults(command = '') {
    const invocation = parseArguments(command.split(' ').slice(1));
    if (invocation.command !== 'run') throw new Error('not a run');
    return (await planFrom(invocation.planPath, invocation.flags, 'auto')).faults;
  }

  test('lint places the finding in the next release, and confirms it with the upgrade', async () => {
    const [from = '', to = ''] = files(aof({}));
    const { findings } = await linted('--manifests', from, '--to-manifests', to);
    expect(findings).toMatchObject([
      { id: 'appendonly-switched-on', fix: { place: { file: to } } },
    ]);
    expect(await plannedFaults(findings[0]?.confirm)).toMatchObject({ toManifests: to });
  });

  test('lint compares the releases of a plan file', async () => {
    const [from, to] = files(aof({}));
    const plan = join(runner.dir, 'plan.yaml');
    writeFileSync(
      plan,
      `setup: {manifests: ${from}}\nfaults: {name: upgrade, toManifests: ${to}}\n`,
    );
    const { findings } = await linted(plan);
    expect(findings.map(({ id }) => id)).toEqual(['appendonly-switched-on']);
    expect(await plannedFaults(findings[0]?.confirm)).toMatchObject({ toManifests: to });
  });

  test('lint compares images', async () => {
    const [from = ''] = files([{}, {}]);
    const { findings } = await linted('--manifests', from, '--to-image', 'redis:8.0=redis:7.2');
    expect(findings.map(({ id }) => id)).toEqual(['older-server-on-newer-data']);
    expect((await plannedFaults(findings[0]?.confirm)).toImages).toHaveLength(1);
  });

  test('lint names an error of the next release, and one of both releases once', async () => {
    const comment = 'hz 20 # fast';
    const [from = '', to = ''] = files([{ conf: [comment] }, { conf: [comment, 'maxclient 9'] }]);
    const { findings } = await linted('--manifests', from, '--to-manifests', to);
    expect(findings.map(({ id, fix }) => [id, fix.place.file])).toEqual([
      ['comment-after-directive', from],
      ['misspelt-directive', to],
    ]);
  });

  test('an error that the next release fixes is only a note', async () => {
    const [from = '', to = ''] = files([{ conf: ['maxclient 9'] }, {}]);
    const { findings, notes } = await linted('--manifests', from, '--to-manifests', to);
    expect(findings).toEqual([]);
    expect(notes).toContain('only the current release has the error misspelt-directive');
  });

  test('an error stays if the next release hides its settings', async () => {
    const [from = '', to = ''] = files([{ conf: ['maxclient 9'] }, hidden]);
    const { findings } = await linted('--manifests', from, '--to-manifests', to);
    expect(findings.map(({ id }) => id)).toContain('misspelt-directive');
  });

  const misspelt = { container: { command: ['redis-server', '--maxclient', '9'] } };
  test.each<[string, Change, string[]]>([
    [
      'an error of a removed workload',
      [misspelt, { ...heir, ...hidden }],
      ['claim-takeover-unchecked'],
    ],
    ['an error that a renamed server no longer has', [{ conf: ['maxclient 9'] }, heir], []],
    [
      'an error that moves to the new name',
      [misspelt, { ...heir, ...misspelt }],
      ['misspelt-directive'],
    ],
    [
      'a quota that is now too small',
      [{}, { others: [quota({ pods: '0' })] }],
      ['quota-too-small'],
    ],
  ])('only the next release is blamed: %s', async (_, change, ids) => {
    const [from = '', to = ''] = files(change);
    const { findings } = await linted('--manifests', from, '--to-manifests', to);
    const own = findings.filter(({ id }) => id !== 'takeover-overlaps');
    expect(own.map(({ id, fix }) => [id, fix.place.file])).toEqual(ids.map((id) => [id, to]));
  });

  test('lint refuses a next release that cannot be read', async () => {
    const [from = ''] = files([{}, {}]);
    await expect(linted('--manifests', from, '--to-manifests', `${from}.gone`)).rejects.toThrow(
      /in the set-up to upgrade to/,
    );
  });

  test.each([
    { change: images('redis:7.4', 'redis:7.0'), count: 1 },
    { change: images('redis:7.0', 'redis:7.4'), count: 0 },
  ])('plan has $count warnings about the change of version', async ({ change, count }) => {
    const [from = '', to = ''] = files(change);
    const flags = ['--provider', 'kind', '--fault', 'upgrade', '--to-manifests', to];
    const invocation = parseArguments(['plan', '--json', '--manifests', from, ...flags]);
    if (invocation.command !== 'plan') throw new Error('not plan');
    await planCommand(invocation, signal);
    const { warnings } = JSON.parse(runner.log()) as { warnings: string[] };
    expect(warnings.filter((one) => one.includes('older-server-on-newer-data'))).toHaveLength(
      count,
    );
  });
});

test.each([
  ['no', 'dbfilename', 1],
  ['yes', 'appenddirname', 1],
  ['yes', 'dbfilename', 0],
])('with appendonly %s, a new %s hides the data %i times', (aof, name, count) => {
  const conf = [`appendonly ${aof}`];
  expect(
    found([{ conf }, { conf: [...conf, `${name} other`] }], 'data-folder-changed'),
  ).toHaveLength(count);
});
