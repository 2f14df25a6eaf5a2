import { stringify } from 'yaml';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';

/** What differs from one server on a claim that reads /conf/redis.conf. */
export interface Parts {
  /** The StatefulSet's. */
  readonly name?: string;
  /** Lines of redis.conf. */
  readonly conf?: readonly string[];
  /** Lines of /conf/start.sh, which then is the command. */
  readonly script?: readonly string[];
  /** Lines of sentinel.conf; with them the pod has a Sentinel. */
  readonly sentinel?: readonly string[];
  readonly replicas?: number;
  readonly files?: Readonly<Record<string, string>>;
  readonly mode?: number;
  readonly container?: object;
  readonly sidecar?: object;
  readonly pod?: object;
  readonly workload?: object;
  readonly annotations?: object;
  readonly others?: readonly object[];
}

const text = (lines: readonly string[]) => `${lines.join('\n')}\n`;
export const shell = (script: string) => ({ exec: { command: ['sh', '-c', script] } });
export const mounts = [
  { name: 'conf', mountPath: '/conf' },
  { name: 'data', mountPath: '/data' },
  { name: 'run', mountPath: '/run/redis' },
];

/** A server whose data is on this claim, and not on that of a template. */
export const onClaim = (claimName: string): Parts => ({
  workload: { volumeClaimTemplates: [] },
  pod: {
    volumes: [
      { name: 'conf', configMap: { name: 'redis', defaultMode: 0o555 } },
      { name: 'run', emptyDir: {} },
      { name: 'data', persistentVolumeClaim: { claimName } },
    ],
  },
});

export const quota = (hard: object, more: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'team' },
  spec: { hard, ...more },
});

export function manifestText(parts: Parts): string {
  const { conf = [], script, sentinel, replicas = 1, mode = 0o555 } = parts;
  const labels = { app: 'redis' };
  const base = {
    image: 'redis:8.0',
    env: [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
    volumeMounts: mounts,
  };
  const command = script ? ['/conf/start.sh'] : ['redis-server', '/conf/redis.conf'];
  const startSentinel =
    'cp /conf/sentinel.conf /run/redis/; exec redis-sentinel /run/redis/sentinel.conf';
  const containers = [
    { name: 'redis', ...base, command, ...parts.container },
    ...(sentinel ? [{ name: 'sentinel', ...base, command: ['sh', '-c', startSentinel] }] : []),
    ...(parts.sidecar ? [parts.sidecar] : []),
  ];
  const volumes = [
    { name: 'conf', configMap: { name: 'redis', defaultMode: mode } },
    { name: 'run', emptyDir: {} },
  ];
  const data = {
    'redis.conf': text(conf),
    ...(script && { 'start.sh': text(['#!/bin/sh', ...script]) }),
    ...(sentinel && { 'sentinel.conf': text(sentinel) }),
    ...parts.files,
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const spec = {
    serviceName: 'redis',
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers, volumes, ...parts.pod } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    ...parts.workload,
  };
  const metadata = { name: parts.name ?? 'redis', annotations: parts.annotations };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'redis' }, data },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec },
    ...(parts.others ?? []),
  ]
    .map((object) =>
      stringify(object, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false }),
    )
    .join('---\n');
}

/** The manifests of a server with a memory request, for tests that list every finding. */
export function requestingText(parts: Parts): string {
  const resources = { requests: { memory: '64Mi' } };
  return manifestText({ ...parts, container: { resources, ...parts.container } });
}

export function objectsWith(parts: Parts): KubeObject[] {
  return parseManifests(manifestText(parts), 'redis.yaml');
}
