import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { withPartLabel } from '../../../../src/source/parts/part.ts';
import {
  cannotFormItself,
  formsItself,
  wantedPods,
} from '../../../../src/source/parts/wanted-pods.ts';
import type { Setup } from '../../../../src/source/setup.ts';

/** A hook or Job forms the cluster only if its commands do. */

function redis(postStart?: unknown): KubeObject {
  const server = { name: 'redis', image: 'redis:8.0', ports: [{ containerPort: 6379 }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'redis' },
    spec: {
      replicas: 6,
      template: {
        metadata: { labels: { app: 'redis' } },
        spec: { containers: [postStart ? { ...server, lifecycle: { postStart } } : server] },
      },
    },
  } as unknown as KubeObject;
}

const job = (command: readonly string[]) =>
  ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'job' },
    spec: { template: { spec: { containers: [{ name: 'job', image: 'redis:8.0', command }] } } },
  }) as unknown as KubeObject;

const script = (text: string) =>
  ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'scripts' },
    data: { 'form.sh': text },
  }) as unknown as KubeObject;

const hook = (...command: readonly string[]) => redis({ exec: { command } });
const create = 'redis-cli --cluster create $NODES --cluster-yes';

test.each([
  ['a Job with arguments', [redis(), job(['redis-cli', '--cluster', 'create', '10.0.0.1:6379'])]],
  ['a Job with a script', [redis(), job(['sh', '-c', `sleep 5\n${create}`])]],
  ['a Job with a mounted script', [redis(), job(['sh', '/scripts/form.sh']), script(create)]],
  ['a hook', [hook('sh', '-c', 'redis-cli -h redis-0 cluster meet $POD_IP 6379')]],
  [
    'a hook with a mounted script',
    [hook('/scripts/form.sh'), script('redis-cli CLUSTER ADDSLOTS 1')],
  ],
])('%s that forms the cluster', (_, objects) => {
  expect(formsItself({ objects, selector: null })).toBe(true);
});

test.each([
  ['a comment', [hook('/scripts/tune.sh'), script(`#!/bin/sh\n# by hand: ${create}\ntrue`)]],
  ['nothing of the kind', [redis()]],
  ['a script without a hook or Job', [redis(), script(create)]],
  ['a Job that loads data', [redis(), job(['redis-cli', '-c', 'set', 'hits', '0'])]],
  ['a hook that sets something', [hook('redis-cli', 'config', 'set', 'appendonly', 'yes')]],
  ['a hook that asks the cluster', [hook('sh', '-c', 'redis-cli cluster info; true')]],
])('%s does not form it', (_, objects) => {
  expect(formsItself({ objects, selector: null })).toBe(false);
});

test('sums the replicas of the Redis workloads, 1 by default', () => {
  const app = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'app' },
    spec: {
      template: {
        metadata: { labels: { app: 'web' } },
        spec: { containers: [{ name: 'web', image: 'nginx:1' }] },
      },
    },
  } as unknown as KubeObject;
  const given = { objects: [redis(), app, job(['true'])], selector: null };
  expect([wantedPods(given, 'redis'), wantedPods(given, 'others')]).toEqual([6, 1]);
});

describe('whether nothing can form the cluster', () => {
  const server = {
    name: 'redis',
    image: 'redis:8',
    volumeMounts: [{ name: 'scripts', mountPath: '/scripts' }],
  };
  const pod = (own: object, spec: object = {}) =>
    ({
      ...redis(),
      spec: {
        template: {
          metadata: {},
          spec: {
            containers: [{ ...server, ...own }],
            volumes: [{ name: 'scripts', configMap: { name: 'scripts' } }],
            ...spec,
          },
        },
      },
    }) as KubeObject;
  const beside = (other: object) => pod({}, { containers: [server, { name: 'other', ...other }] });
  const sh = (text: string) => ({ command: ['sh', '-c', text] });
  const probe = (exec: object) => pod({ readinessProbe: { exec } });
  const annotated = (annotations: object) =>
    ({ ...script(''), metadata: { name: 'hook', annotations } }) as KubeObject;
  const exporter = { image: 'oliver006/redis_exporter:v1.62.0' };
  const resource = {
    apiVersion: 'redis.example.com/v1',
    kind: 'RedisCluster',
    metadata: { name: 'redis' },
  };
  const isCertain = (objects: readonly KubeObject[], more: Partial<Setup> = {}) =>
    cannotFormItself({ objects, existing: null, ...more } as Setup);

  test.each([
    ['the entry point of the image', [pod({})]],
    ['Valkey with flags', [pod({ image: 'valkey/valkey:9', args: ['--cluster-enabled', 'yes'] })]],
    [
      'a password among the arguments',
      [pod({ args: ['redis-server', '--requirepass', '$(PASSWORD)'] })],
    ],
    ['a shell that only starts the server', [pod(sh('exec redis-server --port "$PORT"'))]],
    [
      'a mounted script that only starts it',
      [pod({ command: ['/scripts/form.sh'] }), script('#!/bin/sh\nexec redis-server')],
    ],
    ['an exporter', [beside(exporter)]],
    ['a probe that only asks', [probe(sh('redis-cli cluster info | grep -q cluster_state:ok'))]],
    [
      "the run's own pods",
      [
        pod({}),
        ...(['app', 'observer'] as const).flatMap((part) =>
          withPartLabel([pod({ image: 'node:26' })], part),
        ),
      ],
    ],
  ])('is certain with %s', (_, objects) => {
    expect(isCertain(objects)).toBe(true);
  });

  test.each([
    ['a postStart hook', [hook('true')]],
    ['a Job', [pod({}), job(['redis-cli', 'ping'])]],
    ['a sidecar', [beside({ image: 'acme/agent:1' })]],
    ["a sidecar with the server's image", [beside({ image: 'redis:8', ...sh('sleep 1') })]],
    ['an exporter with a command', [beside({ ...exporter, ...sh('/join; /redis_exporter') })]],
    ['an init container', [pod({}, { initContainers: [{ name: 'init', image: 'busybox' }] })]],
    ['an unknown image', [pod({ image: 'acme/redis:8', command: ['redis-server'] })]],
    ["Bitnami's image", [pod({ image: 'bitnami/redis-cluster:8.0' })]],
    ['a start script that does more', [pod(sh('redis-cli $JOIN & exec redis-server'))]],
    ['a command substitution', [pod(sh('exec redis-server --port "$(redis-cli $JOIN)"'))]],
    ['a start script that the manifests lack', [pod({ command: ['sh', '/data/start.sh'] })]],
    [
      'a probe that meets',
      [probe({ command: ['redis-cli', 'CLUSTER', 'MEET', '10.0.0.1', '6379'] })],
    ],
    ['a probe whose script forms it', [probe({ command: ['/scripts/form.sh'] }), script(create)]],
    ['a probe whose script the manifests lack', [probe({ command: ['/data/ready.sh'] })]],
    ["an operator's resource", [pod({}), resource]],
    ['a hook of Helm', [pod({}), annotated({ 'helm.sh/hook': 'post-install' })]],
    ['a hook of Argo CD', [pod({}), annotated({ 'argocd.argoproj.io/hook': 'PostSync' })]],
  ])('is in doubt with %s', (_, objects) => {
    expect(isCertain(objects)).toBe(false);
  });

  test('is in doubt after steps, and for an existing set-up', () => {
    expect(isCertain([pod({})], { before: [] })).toBe(false);
    expect(isCertain([pod({})], { existing: new Map() })).toBe(false);
  });
});
