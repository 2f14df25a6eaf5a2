/** Manifests of the tiny application in test/fixtures/applications, beside Sentinels. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestsOf } from './paste.ts';

const root = join(import.meta.dirname, '..', '..');

/** Both have a Secret of their own and a `down-after-milliseconds` of 2 s. */
export type Sentinels = 'fenced' | 'unfenced';

/** A role of app.mjs, and the mistake that it makes, if any. */
type Command = readonly [role: string, mistake?: string];

function template(name: string, command: Command, restartPolicy: string): object {
  const sentinels = [0, 1, 2].map((ordinal) => `redis-${ordinal}.redis-nodes`);
  const secretKeyRef = { name: 'redis-sentinel-auth', key: 'password' };
  const container = {
    name: 'app',
    image: 'node:26-slim',
    command: ['node', '/code/app.mjs', ...command],
    env: [
      { name: 'SENTINELS', value: sentinels.join(',') },
      { name: 'REDIS_PASSWORD', valueFrom: { secretKeyRef } },
    ],
    volumeMounts: [{ name: 'code', mountPath: '/code' }],
  };
  const volumes = [{ name: 'code', configMap: { name: 'code' } }];
  return {
    metadata: { labels: { app: name } },
    spec: { restartPolicy, containers: [container], volumes },
  };
}

export function deployment(name: string, command: Command, replicas = 1): object {
  const selector = { matchLabels: { app: name } };
  const spec = { replicas, selector, template: template(name, command, 'Always') };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}

export function job(name: string, command: Command): object {
  const spec = { backoffLimit: 0, template: template(name, command, 'Never') };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec };
}

export function service(name: string): object {
  const spec = { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
}

/** A command for `--probe` that writes once from a Deployment's container. */
export function checkIn(name: string): string {
  return `deployment/${name}: node /code/app.mjs check`;
}

/**
 * Writes Redis and these objects into a folder.
 * @returns the flags that deploy them
 */
export function writeApplication(
  dir: string,
  sentinels: Sentinels,
  objects: readonly object[],
): readonly string[] {
  const unfenced = readFileSync(join(root, 'manifests/known-bad/sentinel-no-fence.yaml'), 'utf8');
  const redis =
    sentinels === 'fenced' ? unfenced.replace(/^( +min-replicas-to-write) 0$/m, '$1 1') : unfenced;
  const data = {
    'app.mjs': readFileSync(join(root, 'test/fixtures/applications/app.mjs'), 'utf8'),
  };
  const code = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'code' }, data };
  const [redisFile, appFile] = [join(dir, 'redis.yaml'), join(dir, 'app.yaml')];
  writeFileSync(redisFile, redis);
  writeFileSync(appFile, manifestsOf([code, ...objects]));
  return ['--manifests', redisFile, '--manifests', appFile];
}
