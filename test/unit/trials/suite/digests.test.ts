import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import { privateFolder } from '../../../../src/platform/private-folder.ts';
import type { Setup } from '../../../../src/source/setup.ts';
import { renderingsOf, suiteDigests } from '../../../../src/trials/suite/digests.ts';

const hasHelm = spawnSync('helm', ['version']).status === 0;

const planOf = (values: PlanValues = {}, seed = 7) =>
  resolvePlan(null, { values, origins: {} }, { seed, provider: 'embedded', traits: {} });

const object = (kind: string, fields: object, namespace = 'a'): KubeObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'redis', namespace },
  ...fields,
});
const config = (text: string) => object('ConfigMap', { data: { 'redis.conf': text } });
const pod = (container: object) => object('Pod', { spec: { containers: [container] } });

const setup = { password: null, sentinelPassword: null } as Setup;
const digests = (plan: Plan, ...renderings: (readonly KubeObject[])[]) =>
  suiteDigests(plan, 'embedded', setup, renderings);

function probing(path: string, token: string): Plan {
  const request = { service: 'web', port: null, method: 'POST', expect: null };
  const secrets = { path: `${path}?t=${token}`, headers: { Cookie: token }, body: token };
  const target = { kind: 'url', ...request, ...secrets } as const;
  const probe = { name: 'page', timeoutMs: 1000, everyMs: 100, outageBudgetMs: null, target };
  return { ...planOf(), probes: [probe] };
}

test('the digests ignore the seed, the report folder and the namespace', () => {
  expect(digests(planOf({ reportDir: 'other' }, 8), [object('Service', {}, 'b')])).toEqual(
    digests(planOf(), [object('Service', {})]),
  );
});

test('other settings and other probes have another digest', () => {
  const plans = [planOf(), planOf({ loss: 'strict' }), probing('/a', 'x'), probing('/b', 'x')];
  expect(new Set(plans.map((plan) => digests(plan, []).settingsSha256)).size).toBe(4);
});

test.each<[string, (digit: string) => KubeObject]>([
  ['replicas', (digit) => object('StatefulSet', { spec: { replicas: Number(digit) } })],
  ['a setting beside a password', (digit) => config(`requirepass hunter\nhz ${digit}`)],
  ['an argument', (digit) => pod({ args: ['--requirepass', 'hunter', '--hz', digit] })],
  ["an image's digest", (digit) => pod({ image: `valkey@sha256:${digit.repeat(64)}` })],
])('the digest changes with %s', (_, of) => {
  expect(digests(planOf(), [of('4')])).not.toEqual(digests(planOf(), [of('5')]));
});

test.each<[string, (digit: string) => KubeObject]>([
  ['a Secret', (digit) => object('Secret', { stringData: { any: `hunter${digit}` } })],
  ['a directive', (digit) => config(`requirepass hunter${digit}`)],
  ['a line of a file', (digit) => config(`api:\n  token: hunter${digit}`)],
  ['a short argument', (digit) => pod({ args: ['--requirepass', digit] })],
  ['a variable', (digit) => pod({ env: [{ name: 'API_TOKEN', value: `hunter${digit}` }] })],
  ['a checksum', (digit) => pod({ env: [{ name: 'ROLL', value: digit.repeat(64) }] })],
  [
    'a generated name',
    (digit) => pod({ envFrom: [{ secretRef: { name: `a-${digit.repeat(10)}` } }] }),
  ],
])('no digest depends on a secret in %s', (_, of) => {
  expect(digests(planOf(), [of('4')])).toEqual(digests(planOf(), [of('5')]));
});

test("no digest depends on a secret in a probe or in a chart's values", () => {
  expect(digests(probing('/a', 'hunter4'), [])).toEqual(digests(probing('/a', 'hunter5'), []));
  const of = (word: string) => digests(planOf({ chart: 'c', set: [`a=1,b.password=${word}`] }), []);
  expect(of('hunter4')).toEqual(of('hunter5'));
});

test('a drawn value does not count, whether or not it looks random enough to be hidden', () => {
  const drawing = (...words: string[]) =>
    digests(planOf(), ...words.map((word) => [config(`save 1 1\nrename-command KEYS ${word}`)]));
  expect(drawing('gZpUDIBibAzuzYeQ', 'xfNsSTnbkTMPTngA')).toEqual(
    drawing('IcyNwfsufAwOsxME', 'MLVMSYfdIrJlswqG'),
  );
});

test.skipIf(!hasHelm)(
  "a chart's ConfigMap counts, without what is drawn or its namespace",
  async () => {
    await using folder = privateFolder();
    const chart = folder.path;
    mkdirSync(join(chart, 'templates'));
    writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: kv\nversion: 1.0.0\n');
    async function of(setting: string, namespace: string) {
      const drawn = 'requirepass {{ randAlpha 16 }}\nrename-command KEYS {{ randAlpha 16 }}';
      const text = `${drawn}\nreplicaof kv.{{ .Release.Namespace }} 6379\n${setting}`;
      const template = JSON.stringify({ ...config(text), metadata: { name: 'kv' } });
      writeFileSync(join(chart, 'templates/config.yaml'), template);
      const plan = planOf({ chart, namespace });
      const { signal } = new AbortController();
      return digests(plan, ...(await renderingsOf(plan, signal, { sleep: async () => {} })));
    }
    const first = await of('appendonly yes', 'one');
    expect(await of('appendonly yes', 'two')).toEqual(first);
    expect(await of('appendonly no', 'one')).not.toEqual(first);
  },
);
