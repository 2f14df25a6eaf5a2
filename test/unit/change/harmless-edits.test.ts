import { describe, expect, test } from 'vitest';
import { harmlessEdits } from '../../../src/change/compare/harmless-edits.ts';

/** Goal: comments and a policy that admits more start no run, and anything in doubt does. */

const files = (data, name = 'kv') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});
const pods = (annotations, volume = 'kv') => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  spec: {
    template: { metadata: { annotations }, spec: { volumes: [{ configMap: { name: volume } }] } },
  },
});

// biome-ignore format: one case in each line
test.each([
  ['a comment in a script', 'start.sh', 'set -e\n# Old.\nexec kv', 'set -e\n# New.\n  # More.\nexec kv', true],
  ['a comment in a script with a shebang', 'start', '#!/bin/bash\nkv', '#!/bin/bash\n# New.\nkv', true],
  ['a comment in a configuration', 'redis.conf', 'appendonly yes', '# Why.\nappendonly yes', true],
  ['a directive that becomes a comment', 'redis.conf', 'dir /d\nappendonly yes', 'dir /d\n# appendonly yes', false],
  ['a shebang', 'start.sh', '#!/bin/bash\nkv', '#!/bin/sh\nkv', false],
  ['a comment before the shebang', 'start.sh', '#!/bin/bash\nkv', '# New.\n#!/bin/bash\nkv', false],
  ['a line after a backslash', 'start.sh', 'kv \\\n  --save', 'kv \\\n  # New.\n  --save', false],
  ['a line within quotes', 'start.sh', 'echo "a\n# old\n"', 'echo "a\n# new\n"', false],
  ['a line in a here-document', 'start.sh', 'cat <<E\n# old\nE', 'cat <<E\n# new\nE', false],
  ['a line in an ACL file', 'users.acl', 'user app on', '# New.\nuser app on', false],
  ['a line in another language', 'job.lua', 'if x then return\n#a end', 'if x then return\n#b end', false],
])('%s', (_, key, old, now, isHarmless) => {
  expect(harmlessEdits([files({ [key]: old })], [files({ [key]: now })])).toBe(
    isHarmless ? 'only comments change' : null,
  );
});

const [plain, commented] = ['dir /d', '# Why.\ndir /d'].map((text) => ({ 'redis.conf': text }));

test('a comment counts where a script may turn it into a line', () => {
  const script = { 'start.sh': "sed -i 's/^# port/port/' redis.conf" };
  const sides = [plain, commented].map((data) => [files({ ...data, ...script })]);
  expect(harmlessEdits(...sides)).toBeNull();
});

test('a checksum or a generated name restarts pods, and is harmless only beside a comment', () => {
  const summed = (data, digit) => [files(data), pods({ sum: digit.repeat(64) })];
  const named = (data, hash) => [files(data, `kv-${hash}`), pods({}, `kv-${hash}`)];
  const restarts = 'only comments change, but deploying that restarts pods';
  expect(harmlessEdits(summed(plain, 'a'), summed(commented, 'b'))).toBe(restarts);
  expect(harmlessEdits(named(plain, 'b2c4d5f6g7'), named(commented, 'h8k9m2t4b5'))).toBe(restarts);
  expect(harmlessEdits(summed(plain, 'a'), summed(plain, 'b'))).toBeNull();
  expect(harmlessEdits(summed(plain, 'a'), [files(commented), pods({ sum: 'on' })])).toBeNull();
});

describe('a NetworkPolicy', () => {
  const policy = (spec) => [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      spec: { podSelector: {}, ...spec },
    },
  ];
  const from = (...apps) => ({
    from: apps.map((app) => ({ podSelector: { matchLabels: { app } } })),
  });
  const web = { ingress: [from('web')] };
  // biome-ignore format: one case in each line
  test.each([
    ['a further peer', web, { ingress: [from('web', 'job')] }, true],
    ['a further rule', web, { ingress: [from('job'), from('web')] }, true],
    ['another peer', web, { ingress: [from('job')] }, false],
    ['a first peer of a rule that admitted all', { ingress: [{ from: [] }] }, web, false],
    ['a first port', web, { ingress: [{ ...from('web'), ports: [{ port: 1 }] }] }, false],
    ['a first rule of egress', web, { ...web, egress: [{ ports: [{ port: 53 }] }] }, false],
    ['a further type', { ...web, policyTypes: ['Ingress'] }, { ...web, policyTypes: ['Ingress', 'Egress'] }, false],
    ['another selector', web, { ...web, podSelector: { matchLabels: { app: 'kv' } } }, false],
  ])('with %s', (_, old, now, isHarmless) => {
    expect(harmlessEdits(policy(old), policy(now))).toBe(
      isHarmless ? 'only a NetworkPolicy admits more' : null,
    );
  });
});
