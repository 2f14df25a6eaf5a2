import { expect, test } from 'vitest';
import type { Plan } from '../../../../../src/model/plan.ts';
import {
  refuseChangedSentinelUser,
  withAddedLogin,
} from '../../../../../src/run/setup/login/added-login.ts';
import type { Credentials } from '../../../../../src/source/login/credentials.ts';

const servers = (...args: string[]) => [
  {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'kv' },
    spec: {
      template: {
        metadata: { labels: { 'redis-k8s-chaos/part': 'redis' } },
        spec: { containers: [{ name: 'redis', image: 'redis:8', args: ['--hz', '10', ...args] }] },
      },
    },
  },
];
const none = { password: null } as Credentials;
const required = ['--requirepass', 'made-up'];

test.each([
  ['turns a password on', [], required, 'made-up'],
  ['has two candidates', [], [...required, '--masterauth', 'other'], null],
  ['requires none', [], ['--masterauth', 'made-up'], null],
  ['may keep an old one, which the servers will show', required, required, null],
])('the password of an upgrade that %s', (_, old, next, password) => {
  const setups = { given: none, before: servers(...old), objects: servers(...next) };
  expect(withAddedLogin({ faults: {} } as Plan, none, setups).password).toBe(password);
});

test.each([
  [undefined, 'sentinel', /from user default to user sentinel/],
  ['sentinel', undefined, /from user sentinel to user default/],
  ['sentinel', 'sentinel', null],
  [undefined, undefined, null],
])("an upgrade from the Sentinels' user %s to %s", (before, sentinelUser, refusal) => {
  const foundLogin = { sentinels: { place: 'Secret kv, key word', index: 0 }, sentinelUser };
  const upgrade = () =>
    refuseChangedSentinelUser({ faults: { toLogin: { foundLogin } } }, { sentinelUser: before });
  if (refusal) expect(upgrade).toThrow(refusal);
  else expect(upgrade).not.toThrow();
});
