import { describe, expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { redundancyOf, subjectsOf } from '../../../src/lint/subject.ts';
import { objectsWith, type Parts } from './build.ts';

const sentinel = ['sentinel monitor main redis-0.redis 6379 2'];
const cluster = (replicas: number): Parts => ({ conf: ['cluster-enabled yes'], replicas });
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'master' },
  spec: { selector: { app: 'redis' }, ports: [{ port: 6379 }] },
};
const autoscaler = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'more' },
  spec: { maxReplicas: 3, scaleTargetRef: { kind: 'StatefulSet', name: 'redis' } },
};
const other = (replicas: number, ...flags: string[]) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'other' },
  spec: {
    replicas,
    template: {
      metadata: { labels: { app: 'other' } },
      spec: {
        containers: [{ name: 'redis', image: 'redis:8.0', args: ['redis-server', ...flags] }],
      },
    },
  },
});
const followed = [service, other(1, '--replicaof', 'master', '6379')];
const nodes = (replicas: number) => other(replicas, '--cluster-enabled', 'yes');
const findings = (parts: Parts) => lintObjects(objectsWith(parts)).findings;
const finding = (rule: string, parts: Parts) => findings(parts).find(({ id }) => id === rule);

test.each<[string, Parts, string]>([
  ['one server', {}, 'no none'],
  ['one server with a Sentinel', { sentinel }, 'no sentinel'],
  ['an autoscaled server with a Sentinel', { sentinel, others: [autoscaler] }, 'yes sentinel'],
  ['three servers with Sentinels', { sentinel, replicas: 3 }, 'yes sentinel'],
  ['a master that another workload follows', { others: followed }, 'yes none'],
  ['a server beside a cluster', { others: [nodes(6)] }, 'unknown none'],
  ['a cluster of three', cluster(3), 'unknown cluster'],
  ['a cluster of four', cluster(4), 'partly cluster'],
  ['a cluster of six', cluster(6), 'yes cluster'],
  ['a cluster in two workloads', { ...cluster(3), others: [nodes(3)] }, 'yes cluster'],
  ['a hidden configuration', { conf: ['include /own.conf'], replicas: 3 }, 'unknown unknown'],
])('the redundancy of %s', (_, parts, expected) => {
  const [server] = subjectsOf(objectsWith(parts));
  const { replicas, elector } = redundancyOf(server);
  expect(`${replicas} ${elector}`).toBe(expected);
});

test.each<[string, Parts, string]>([
  ['a cluster of one pod', cluster(1), 'error'],
  ['a cluster of six pods', cluster(6), 'warning'],
])('persistence-off follows whether anything can replace %s', (_, parts, severity) => {
  const conf = [...(parts.conf ?? []), 'save ""'];
  expect(finding('persistence-off', { ...parts, conf })?.severity).toBe(severity);
});

describe('a memory limit', () => {
  const limited = (memory: unknown, ...conf: string[]): Parts => ({
    conf,
    container: { resources: { limits: { memory } } },
  });

  test('needs room for a fork in a master that only syncs its replicas', () => {
    const parts = limited('1Gi', 'maxmemory 900mb', 'save ""');
    expect(finding('no-room-for-fork', parts)).toBeUndefined();
    expect(finding('no-room-for-fork', { ...parts, others: followed })?.message).toMatch(/sync/);
  });

  test.each([
    ['save 60 1', 'a snapshot'],
    ['save ""', 'its data alone'],
  ])('of 256m is one byte, which maxmemory exceeds with %s', (save, cause) => {
    const found = finding('no-room-for-fork', limited('256m', 'maxmemory 100mb', save));
    expect(found?.message).toContain(`maxmemory is 100 MiB and the limit 1 B: ${cause}`);
  });

  test.each([[[]], [['maxmemory 100mb']]])('of one byte gives usable advice with %j', (conf) => {
    const text = JSON.stringify(findings(limited('256m', ...conf)));
    expect(text).toContain(' 1 B');
    expect(text).not.toMatch(/NaN|Infinity|--data (0|-)|maxmemory 0/);
  });

  test.each(['1024Mi', '1048576Ki', '1073741824', 2 ** 30, '1073741824000m', '1.073741824e9'])(
    'of %j is the same as 1Gi',
    (memory) => {
      const messages = (one: unknown) =>
        findings(limited(one, 'maxmemory 900mb')).map(({ message }) => message);
      expect(messages(memory)).toEqual(messages('1Gi'));
      expect(messages(memory).join()).toContain('the limit 1 GiB');
    },
  );
});
