import { expect, test } from 'vitest';
import { strategyNotes } from '../../../src/fix/rollout-notes.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { findingKeys } from '../../../src/lint/proposals.ts';
import { readGoal } from '../../../src/patch/goals/read-goal.ts';
import { ownSetup } from '../../support/own-setup.ts';
import { corrected, correctionFor, lintFix } from '../../support/remedied.ts';
import { shell } from '../lint/build.ts';
import { server } from '../patch/drafted.ts';

/** Goal: a correction assumes nothing of the image or the cluster that the manifests do not show. */

const strictPing = { livenessProbe: { exec: { command: ['redis-cli', '-e', 'ping'] } } };
const probed = (container: object) =>
  ownSetup('command', { conf: ['dir /data'], container: { ...strictPing, ...container } });
const probeFor = (container: object) => correctionFor(probed(container), 'liveness-kills-loading');

test('a probe with a shell is a question for an image that may have none', () => {
  const image = 'registry.test/hardened/redis:8.0';
  expect(probeFor({ image })?.question).toContain('sh and grep');
  expect(lintFix(probed({ image }), 'liveness-kills-loading')?.snippet?.text).toContain(
    'sh and grep',
  );
  for (const known of [{}, { image, readinessProbe: shell('redis-cli ping') }])
    expect(Object.keys(probeFor(known) ?? {})).toEqual(['goals']);
});

const reading = (script: string) => ({
  command: ['bash', '-c', script],
  env: [{ name: 'KEY_FILE', value: '/secret/password' }],
});

test.each([
  'exec redis-server --requirepass "$(cat $KEY_FILE)"',
  'export KEY="$(< "$KEY_FILE")"\nexec redis-server --requirepass "$KEY"',
  'REDIS_PASSWORD="$(< $KEY_FILE)"\nexec redis-server "--requirepass" "$REDIS_PASSWORD"',
])('a new probe reads the password from the file of %j', (script) => {
  const correction = probeFor(reading(script));
  expect(correction).not.toHaveProperty('question');
  const edited = corrected(probed(reading(script)), correction);
  expect(JSON.stringify(edited)).toContain(
    JSON.stringify('REDISCLI_AUTH="$(cat "$KEY_FILE")" redis-cli ping').slice(0, -1),
  );
  expect([...findingKeys(edited)]).toEqual([]);
});

test.each([
  'exec redis-server --requirepass "$(cat $KEY_FILE | base64 -d)"',
  'exec redis-server --requirepass "$(cat $KEY_FILE)-salt"',
  'KEY_FILE=/other\nexec redis-server --requirepass "$(cat $KEY_FILE)"',
  'OTHER="$(cat $KEY_FILE)"\nexec redis-server --requirepass "$(fetch)"',
])('a new probe is a question where the file of %j is not the password', (script) => {
  expect(probeFor(reading(script))?.question).toContain('REDISCLI_AUTH');
});

test.each([
  ['a'.repeat(52), true],
  ['a'.repeat(53), false],
  ['cache.eu', false],
])('a Deployment named %s can become a StatefulSet: %s', (name, fits) => {
  const objects = ownSetup('command', { isDeployment: true, name });
  const { goals: [goal] = [], caveat = '' } =
    correctionFor(objects, 'replacement-before-save') ?? {};
  expect(goal && readGoal(goal, objects).edits !== null).toBe(fits);
  expect(caveat.includes('rename it')).toBe(!fits);
});

test('the move to a StatefulSet is a migration, whose kind says whether the files follow', () => {
  for (const [objects, rule, kind] of [
    [ownSetup('command', { isDeployment: true }), 'replacement-before-save', 'pod-replaced'],
    [
      parseManifests(server.replace('"no"', '"yes"'), 'store.yaml'),
      'data-not-persistent',
      'files-left-behind',
    ],
  ] as const)
    expect(correctionFor(objects, rule)?.migration?.kind).toBe(kind);
});

test('the command before Recreate never relies on the current namespace', () => {
  const objects = ownSetup('command', { isDeployment: true });
  const correction = correctionFor(objects, 'rollout-shares-claim');
  const after = corrected(objects, correction);
  const inShop = objects.map((one) => ({
    ...one,
    metadata: { ...one.metadata, namespace: 'shop' },
  }));
  expect(correction?.caveat).toContain('deployment cache -n NAMESPACE -p');
  expect(correctionFor(inShop, 'rollout-shares-claim')?.caveat).toContain('cache -n shop -p');
  expect(strategyNotes(objects, after, 'shop').join()).toContain('cache -n shop -p');
  expect(strategyNotes(objects, after, 'default').join()).toContain('cache -n NAMESPACE -p');
});

test("the image's user is a question for a start script, which may need root", () => {
  const userFor = (container: object) =>
    correctionFor(ownSetup('flags', { container }), 'entrypoint-skips-chown');
  const script = 'echo "appendonly yes" > /etc/c\nexec docker-entrypoint.sh redis-server /etc/c';
  expect(userFor({ ...shell(script).exec, args: [] })).toMatchObject({
    question: expect.stringContaining('root'),
    caveat: expect.stringContaining('only fsGroup'),
  });
  expect(userFor({})?.goals).toBeDefined();
  expect(userFor({})).not.toHaveProperty('question');
});
