import { expect, test } from 'vitest';
import { readPlanOptions } from '../../../src/plan/plan-source.ts';
import { hideChartSecrets } from '../../../src/redact/chart-secrets.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { hidingSecretsOf } from '../../../src/run/evidence/records.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import type { Setup } from '../../../src/source/setup.ts';

const redact = redactor({ anywhere: ['in,a-secret'], asWords: [] });
const plan = await planFrom(null, readPlanOptions([]), 'auto');

function shown(text: string) {
  const set = [text];
  const steps = [{ chart: 'operator', set }, { command: 'true' }];
  return hideChartSecrets({ ...plan, setup: { ...plan.setup, set, steps } }, redact).setup;
}

test.each([
  ['auth.password=two words', 'auth.password=******'],
  ['a=1,requirepass=x=y\\,z,b=2', 'a=1,requirepass=******,b=2'],
  ['users[0].passwords={a,b},c=3', 'users[0].passwords=******,c=3'],
  ['extraFlags=--requirepass hunter2', 'extraFlags=******'],
  ['login=in\\,a-secret', 'login=******'],
])('hides the secret of --set %s, in steps too', (text, hidden) => {
  expect(shown(text)).toMatchObject({
    set: [hidden],
    steps: [{ set: [hidden] }, { command: 'true' }],
  });
});

test.each([
  'replicas=3,image.tag=8.0',
  'auth.existingSecret=redis,tls.secretName=certs',
  'usePassword=false,auth.password=',
])('keeps --set %s, which a replay needs', (text) => {
  expect(shown(text).set).toEqual([text]);
});

test('splits the flag as Helm does, so that no part of a password remains', async () => {
  const flags = readPlanOptions([
    { id: 'chart', label: '--chart', texts: ['redis'] },
    { id: 'set', label: '--set', texts: ['password=ab\\,cd, hosts={a,b}\nreplicas=3,'] },
  ]);
  const given = await planFrom(null, flags, 'auto');
  expect(given.setup.set).toEqual(['password=ab\\,cd', 'hosts={a,b}', 'replicas=3']);
  expect(hideChartSecrets(given, redact).setup.set?.[0]).toBe('password=******');
});

function pod(name: string, container: object) {
  const spec = { containers: [{ name, ...container }] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
}

test.each([
  ['web.phrase=green apples fall down', true],
  ['web.login=sunflowers', true],
  ['misspelt=q7Lm2xV9pR4t', true],
  ['misspelt={a,q7Lm2xV9pR4t}', true],
  ['web.tag=4f9c2ab71e', false],
  ['redis.tag=9d1e77c0b3', false],
  ['architecture=replication', false],
  ['auth.existingSecret=shop-login', false],
])('judges --set and --to-set %s, although the run may not deploy it', (text, isHidden) => {
  const env = [{ name: 'PHRASE', value: 'green apples fall down' }];
  const secret = { kind: 'Secret', metadata: { name: 'web' }, stringData: { a: 'sunflowers' } };
  const setup = {
    objects: [pod('redis', { image: 'redis:9d1e77c0b3' })],
    leftOut: [pod('web', { image: 'shop:4f9c2ab71e', env }), secret],
    password: null,
    sentinelPassword: null,
  } as unknown as Setup;
  const expected = [isHidden ? text.replace(/=.*/, '=******') : text];
  const hide = (given: typeof plan) => hideChartSecrets(given, hidingSecretsOf(given, setup));
  expect(hide({ ...plan, setup: { ...plan.setup, set: [text] } }).setup.set).toEqual(expected);
  expect(hide({ ...plan, faults: { ...plan.faults, toSet: [text] } }).faults.toSet).toEqual(
    expected,
  );
});
