import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { beyondTheRun } from '../../../src/report/text/projection-text.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { folderWith } from '../cli/searched-repository.ts';
import { folderOf } from '../kube/manifest-files.ts';

const server = (name: string, container: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec: {containers: [{name: main, ${container}}]}
---
apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: ${name}}, ports: [{port: 6379}]}
`;
const dragonfly = server('fly', 'image: "ghcr.io/dragonflydb/dragonfly:v1"');

async function warningsOf(...texts: readonly string[]): Promise<readonly string[]> {
  const manifests = join(await folderOf({ 'all.yaml': texts.join('---') }), 'all.yaml');
  const plan = await planFrom(null, { values: { manifests }, origins: {} }, 'kind');
  return (await checkPlan(plan, new AbortController().signal)).warnings;
}

test.each([
  ['256m', true],
  ['256Mi', false],
])('whether embedded leaves the memory limit %s to kind', async (memory, isLeft) => {
  const limited = server('kv', `image: "redis:7", resources: {limits: {memory: ${memory}}}`);
  const manifests = folderWith({ 'all.yaml': limited });
  const plan = await planFrom(null, { values: { manifests }, origins: {} }, 'kind');
  const { needsKind } = await checkPlan(plan, new AbortController().signal);
  expect(String(needsKind).includes('no server starts under a memory limit')).toBe(isLeft);
});

test('a plan for KeyDB warns that it is not supported', async () => {
  expect(await warningsOf(server('kv', 'image: "eqalpha/keydb:6"'))).toEqual([
    'Deployment kv runs KeyDB, which is not supported; it is judged as if it were Redis',
  ]);
});

test('a plan for Dragonfly alone is refused, and beside Redis it warns', async () => {
  await expect(warningsOf(dragonfly)).rejects.toThrow('Dragonfly is not supported');
  expect(await warningsOf(dragonfly, server('kv', 'image: "redis:8"'))).toEqual([
    'Deployment fly runs Dragonfly, which is not supported; it is not checked',
  ]);
});

test('a password needs --auth only when the manifests do not spell it out', async () => {
  const asking = (word: string) => server('kv', `image: "redis:8", args: [--requirepass, ${word}]`);
  expect(await warningsOf(asking('open-41'))).toEqual([]);
  await expect(warningsOf(asking('$(WORD)'))).rejects.toThrow('--auth');
});

test.each([
  ['[IPv6]', [expect.stringMatching(/^not tested: IPv6, .* Service kv/)]],
  ['[IPv4]', []],
  ['[IPv4, IPv6], ipFamilyPolicy: PreferDualStack', []],
])('a plan says whether the families %s are tested', async (families, warnings) => {
  const text = server('kv', 'image: "redis:8"').replace(
    'ports:',
    `ipFamilies: ${families}, ports:`,
  );
  expect(await warningsOf(text)).toEqual(warnings);
});

test.each([
  [
    '8.1.0',
    '--shutdown-on-sigterm, failover',
    /too old for the option shutdown-on-sigterm failover/,
  ],
  ['8.1.0', '--hash-seed, a', /too old for the option hash-seed/],
  ['8.1.0', '--shutdown-on-sigterm, save, --repl-mptcp, "no"', /^null$/],
  ['9.1.0', '--shutdown-on-sigterm, failover', /^null$/],
])('whether the local Valkey %s needs kind for %s', async (version, args, reason) => {
  const manifests = folderWith({
    'valkey-server': `#!/bin/sh\necho Valkey server v=${version}`,
    'all.yaml': server('kv', `image: "valkey/valkey:9.1", args: [${args}]`),
  });
  vi.stubEnv('PATH', `${manifests}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const plan = await planFrom(null, { values: { manifests }, origins: {} }, 'kind');
  expect(String((await checkPlan(plan, new AbortController().signal)).needsKind)).toMatch(reason);
});

test('an unknown field is dropped only as its refusal says, and the result lists it', async () => {
  const probe = 'readinessProbe: {enabled: true, tcpSocket: {port: 6379}}';
  const manifests = folderWith({ 'all.yaml': server('kv', `image: "redis:8", ${probe}`) });
  const dropping = async (...dropFields: string[]) => {
    const plan = await planFrom(null, { values: { manifests, dropFields }, origins: {} }, 'kind');
    return checkPlan(plan, new AbortController().signal);
  };
  await expect(dropping('livenessProbe.enabled')).rejects.toThrow(
    'list readinessProbe.enabled under setup.dropFields',
  );
  const { plan, setup } = await dropping('readinessProbe.enabled', 'readinessProbe.tcpSocket');
  expect(JSON.stringify(setup.applied)).toContain('"readinessProbe":{"tcpSocket":{"port":6379}}');
  expect(beyondTheRun({ plan })[0]?.lines).toContain('readinessProbe.enabled');
});

test.each([
  ['6.2', /takes the option appenddirname that the image's version lacks/],
  ['7.0', /^null$/],
])(
  'whether a newer local server would hide an option that Redis %s refuses',
  async (tag, reason) => {
    const manifests = folderWith({
      'redis-server': '#!/bin/sh\necho Redis server v=7.4.0',
      'all.yaml': server('kv', `image: "redis:${tag}", args: [--appenddirname, log]`),
    });
    vi.stubEnv('PATH', `${manifests}:${process.env.PATH}`);
    const plan = await planFrom(null, { values: { manifests }, origins: {} }, 'kind');
    expect(String((await checkPlan(plan, new AbortController().signal)).needsKind)).toMatch(reason);
  },
);
