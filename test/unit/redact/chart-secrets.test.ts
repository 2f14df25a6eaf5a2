import { expect, test } from 'vitest';
import { readPlanOptions } from '../../../src/plan/plan-source.ts';
import { hideChartSecrets } from '../../../src/redact/chart-secrets.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { planFrom } from '../../../src/source/plan-from.ts';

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
