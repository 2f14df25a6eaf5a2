/** A set-up that shares no name with the examples of our snippets. */
import { parseManifests } from '../../src/kube/manifest-text.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { manifestsOf } from './paste.ts';

/** A command with a file, the image's entry point with flags only, or a mounted script. */
export const forms = ['command', 'flags', 'script'] as const;
export type Form = (typeof forms)[number];

export interface OwnParts {
  readonly name?: string;
  readonly conf?: readonly string[];
  /** Lines of the script before the server starts. */
  readonly before?: readonly string[];
  /** The script starts the server without exec. */
  readonly isChild?: boolean;
  /** Lines of its configuration; with them the pod has a Sentinel. */
  readonly sentinel?: readonly string[];
  readonly replicas?: number;
  readonly hasPassword?: boolean;
  readonly isEphemeral?: boolean;
  readonly mode?: number;
  readonly container?: object;
  readonly sidecar?: object;
  readonly pod?: object;
  /** A Deployment with a claim of its own. */
  readonly isDeployment?: boolean;
  readonly others?: readonly object[];
}

const text = (lines: readonly string[]) => `${lines.join('\n')}\n`;

function startOf(form: Form, { conf = [], hasPassword }: OwnParts) {
  const login = hasPassword ? ['--requirepass', '$(CACHE_PASSWORD)'] : [];
  if (form === 'script') return { command: ['/etc/cache/run.sh'] };
  if (form === 'command') return { command: ['redis-server', '/etc/cache/cache.conf', ...login] };
  const flags = conf.flatMap((line) => `--${line}`.replace('""', '').split(' '));
  return { args: ['--loglevel', 'notice', ...flags, ...login] };
}

export function ownSetup(form: Form, parts: OwnParts): KubeObject[] {
  const { name = 'cache', conf = [], before = [], sentinel, hasPassword, isEphemeral } = parts;
  const labels = { 'app.kubernetes.io/name': name, shard: '1' };
  const secretKeyRef = { name: 'cache-login', key: 'secret' };
  const base = {
    image: 'redis:8.0',
    ...(hasPassword && { env: [{ name: 'CACHE_PASSWORD', valueFrom: { secretKeyRef } }] }),
    volumeMounts: [
      { name: 'files', mountPath: '/etc/cache' },
      { name: 'store', mountPath: '/data' },
      { name: 'run', mountPath: '/run/cache' },
    ],
  };
  const watch =
    'cat /etc/cache/watch.conf > /run/cache/w.conf; exec redis-server /run/cache/w.conf --sentinel';
  const containers = [
    { name: 'server', ...base, ...startOf(form, parts), ...parts.container },
    ...(sentinel ? [{ name: 'watch', ...base, command: ['sh', '-c', watch] }] : []),
    ...(parts.sidecar ? [parts.sidecar] : []),
  ];
  const volumes = [
    { name: 'files', configMap: { name, defaultMode: parts.mode ?? 0o555 } },
    { name: 'run', emptyDir: {} },
    ...(isEphemeral ? [{ name: 'store', emptyDir: { sizeLimit: '3Gi' } }] : []),
  ];
  const launch = `redis-server /etc/cache/cache.conf${hasPassword ? ' --requirepass "$CACHE_PASSWORD"' : ''}`;
  const data = {
    'cache.conf': text(conf),
    'run.sh': text(['#!/bin/sh', ...before, parts.isChild ? launch : `exec ${launch}`]),
    ...(sentinel && { 'watch.conf': text(sentinel) }),
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const spec = {
    serviceName: `${name}-pods`,
    replicas: parts.replicas ?? 1,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels: { ...labels, version: 'v2' } },
      spec: { containers, volumes, ...parts.pod },
    },
    ...(!isEphemeral && { volumeClaimTemplates: [{ metadata: { name: 'store' }, spec: claim }] }),
  };
  const headless = { clusterIP: 'None', selector: labels, ports: [{ port: 6379 }] };
  const store = { name: 'store', persistentVolumeClaim: { claimName: 'store' } };
  const deployed = {
    strategy: { type: 'RollingUpdate' },
    selector: spec.selector,
    template: { ...spec.template, spec: { containers, volumes: [...volumes, store] } },
  };
  const workload = parts.isDeployment
    ? [
        { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: deployed },
        {
          apiVersion: 'v1',
          kind: 'PersistentVolumeClaim',
          metadata: { name: 'store' },
          spec: claim,
        },
      ]
    : [{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec }];
  const objects = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data },
    ...workload,
    { apiVersion: 'v1', kind: 'Service', metadata: { name: `${name}-pods` }, spec: headless },
    ...(parts.others ?? []),
  ];
  return parseManifests(manifestsOf(objects), 'cache.yaml');
}
