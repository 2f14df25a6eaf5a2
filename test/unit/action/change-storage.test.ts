import { expect, test } from 'vitest';
import { pullRequest, redis } from './pull-request.ts';

/** Goal: lint stops a change of storage only if it is refused, or loses data that the plan needs. */

const plan = 'setup: {manifests: deploy, onlyRedis: true}\n';
const file = 'deploy/redis.yaml';

test.each([
  [false, 'failure'],
  [true, 'success'],
])(
  'a larger claim template with OnDelete, forced by Flux: %s, is a %s',
  async (force, expected) => {
    const onDelete = redis.replace('replicas: 1', 'updateStrategy: {type: OnDelete}');
    const flux = `{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: shop}, spec: {path: ./deploy, force: ${force}}}`;
    const { outcome, log } = await pullRequest(
      { 'plan.yaml': plan, [file]: onDelete, 'flux.yaml': flux },
      { [file]: onDelete.replace('1Gi', '2Gi') },
    );
    const line = redis.split('\n').findIndex((text) => text.includes('1Gi')) + 1;
    expect(outcome).toBe(expected);
    expect(
      new RegExp(`^::error title=immutable-field-changed,file=.*${file},line=${line}:`, 'm').test(
        log,
      ),
    ).toBe(!force);
  },
);

test.each([
  ['any', 'success', 'warning'],
  ['window', 'failure', 'error'],
])('with loss: %s, a cache that drops its volume is a %s', async (loss, expected, severity) => {
  const withVolume = (source: string) =>
    redis
      .replace('appendonly no', 'maxmemory-policy volatile-lru\n    save 60 1')
      .replace(/ {2}volumeClaimTemplates.*/s, `        - {name: data, ${source}}\n`);
  const before = {
    'plan.yaml': `${plan}assert: {loss: ${loss}}\n`,
    [file]: withVolume('persistentVolumeClaim: {claimName: data}'),
    'deploy/claim.yaml':
      '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}',
  };
  const { outcome, log } = await pullRequest(before, {
    [file]: withVolume('emptyDir: {}'),
    'deploy/claim.yaml': null,
  });
  expect(outcome).toBe(expected);
  expect(log).toContain(`::${severity} title=claims-left-behind`);
  expect(log.includes('title=data-not-persistent')).toBe(loss !== 'any');
});
