import { describe, expect, test } from 'vitest';
import { harmlessEdits } from '../../../src/change/compare/harmless-edits.ts';

/** Goal: comments and a policy that admits more start no run, and anything in doubt does. */

const files = (data, name = 'kv') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});
const server = { name: 'kv', image: 'redis:8', command: ['redis-server', '/c/redis.conf'] };
function pods(annotations = {}, volume = 'kv', container = {}, kind = 'StatefulSet') {
  const containers = [{ ...server, volumeMounts: [{ name: 'c', mountPath: '/c' }], ...container }];
  const spec = { containers, volumes: [{ name: 'c', configMap: { name: volume } }] };
  const template = { metadata: { annotations }, spec };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name: kind.toLowerCase() },
    spec: { template },
  };
}
const between = (old, now) => harmlessEdits(old, now, now);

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
  expect(between([files({ [key]: old }), pods()], [files({ [key]: now }), pods()])).toBe(
    isHarmless ? 'only comments change' : null,
  );
});

const [plain, commented] = ['dir /d', '# Why.\ndir /d'].map((text) => ({ 'redis.conf': text }));

// biome-ignore format: one case in each line
test.each([
  ['a start script', { command: ['sh', '-c', 'cp /c/* /d; grep -q dir /d/r.conf; redis-server /d/r.conf'] }],
  ['a probe', { readinessProbe: { exec: { command: ['grep', 'port', '/c/redis.conf'] } } }],
  ['another program', { image: 'node:26', command: ['node', 'app.js'] }],
])('a comment in a configuration counts where %s may read it', (_, container) => {
  const [old, now] = [plain, commented].map((data) => [files(data), pods({}, 'kv', container)]);
  expect(between(old, now)).toBeNull();
});

test('a generated name counts in a Job, whose pods cannot change', () => {
  const side = (text, hash) => [
    files({ 'a.sh': text }, `kv-${hash}`),
    pods({}, `kv-${hash}`, {}, 'Job'),
  ];
  expect(between(side('true', 'b2c4d5f6g7'), side('# Why.\ntrue', 'h8k9m2t4b5'))).toBeNull();
});

test('a checksum or a generated name restarts pods, and is harmless only beside a comment', () => {
  const summed = (data, digit) => [files(data), pods({ sum: digit.repeat(64) })];
  const named = (data, hash) => [files(data, `kv-${hash}`), pods({}, `kv-${hash}`)];
  const restarts = 'only comments change, but deploying that restarts pods';
  expect(between(summed(plain, 'a'), summed(commented, 'b'))).toBe(restarts);
  expect(between(named(plain, 'b2c4d5f6g7'), named(commented, 'h8k9m2t4b5'))).toBe(restarts);
  expect(between(summed(plain, 'a'), summed(plain, 'b'))).toBeNull();
  expect(between(summed(plain, 'a'), [files(commented), pods({ sum: 'on' })])).toBeNull();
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
    expect(between(policy(old), policy(now))).toBe(
      isHarmless ? 'only a NetworkPolicy admits more' : null,
    );
  });
});
