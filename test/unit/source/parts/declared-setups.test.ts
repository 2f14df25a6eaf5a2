import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { checkPlan } from '../../../../src/run/check-plan.ts';
import { separateSetups } from '../../../../src/source/parts/declared-setups.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { openWorkspace, runTool } from '../../../support/run-tool.ts';
import { folderOf } from '../../kube/manifest-files.ts';

function workload(name: string, container: object = {}, replicas = 1): KubeObject {
  const labels = { app: name };
  const containers = [{ name: 'main', image: 'redis:7.2', ...container }];
  const template = { metadata: { labels }, spec: { containers } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

function server(name: string, container: object = {}, replicas = 1, port = 6379): KubeObject[] {
  const spec = { selector: { app: name }, ports: [{ port }] };
  return [
    workload(name, container, replicas),
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec },
  ];
}

const clustered = { args: ['--cluster-enabled', 'yes'] };
const two = [...server('cache'), ...server('queue')];

function job(script: string): KubeObject {
  const containers = [{ name: 'join', image: 'redis:7.2', command: ['sh', '-c', script] }];
  const spec = { template: { spec: { restartPolicy: 'Never', containers } } };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'join' }, spec };
}

async function fileOf(objects: readonly KubeObject[]): Promise<string> {
  const text = objects.map((object) => JSON.stringify(object)).join('\n---\n');
  return join(await folderOf({ 'all.yaml': text }), 'all.yaml');
}

async function warningsOf(
  objects: readonly KubeObject[],
  values: PlanValues = {},
): Promise<readonly string[]> {
  const flags = { values: { manifests: await fileOf(objects), ...values }, origins: {} };
  return (await checkPlan(await planFrom(null, flags, 'kind'), new AbortController().signal))
    .warnings;
}

describe('set-ups that nothing can join are refused, and each selector is accepted', () => {
  const web = workload('web', {
    image: 'web',
    env: [{ name: 'URLS', value: 'cache:6379,queue:6379' }],
  });
  it.each<[string, KubeObject[]]>([
    ['two single servers', two],
    ['two clusters', [...server('cache', clustered, 3), ...server('queue', clustered, 6)]],
    [
      'a cluster and a single server, whatever knows both',
      [...server('cache', clustered, 6), ...server('queue'), web],
    ],
  ])('%s', async (_, objects) => {
    await expect(warningsOf(objects)).rejects.toThrow(
      /2 separate Redis set-ups.*\n {2}--selector app=cache: .*\n {2}--selector app=queue: /,
    );
    for (const { selector } of separateSetups(objects)) {
      expect(await warningsOf(objects, { selector: selector ?? '' })).toEqual([]);
    }
  });

  it.each(['run', 'suite'])('by %s before it starts anything', async (command) => {
    using workspace = openWorkspace();
    const args = [command, '--provider', 'embedded', '--manifests', await fileOf(two)];
    const { exitCode, stderr } = await runTool(workspace, args);
    expect(stderr).toContain('--selector app=queue: 1 server (Deployment queue)');
    expect(exitCode).toBe(64);
    expect(existsSync(workspace.reportDir)).toBe(false);
  });
});

describe('one set-up in several workloads is accepted', () => {
  it.each<[string, KubeObject[]]>([
    [
      'a replica that names its master',
      [...server('a'), ...server('b', { args: ['--replicaof', 'a', '6379'] })],
    ],
    [
      'a replica of an address',
      [...server('a'), ...server('b', { args: ['--replicaof', '10.0.0.1', '6379'] })],
    ],
    ['servers that a Job joins', [...two, job('redis-cli -h queue.default replicaof cache 6379')]],
    [
      'masters whose hosts a Sentinel computes',
      [
        ...two,
        ...server('watch', { command: ['redis-sentinel', '/data/sentinel.conf'] }, 1, 26379),
      ],
    ],
    ['the nodes of a cluster', ['a', 'b', 'c'].flatMap((name) => server(name, clustered))],
    ['a server beside one that is scaled to 0', [...server('a'), ...server('b', {}, 0)]],
  ])('%s', async (_, objects) => {
    expect(separateSetups(objects)).toHaveLength(1);
    expect(await warningsOf(objects)).toEqual([]);
  });
});

describe('where only the running servers can tell, there is a warning', () => {
  const controller = workload('roles', { image: 'roles', args: ['cache:6379', 'queue:6379'] });
  const operated = {
    apiVersion: 'example.com/v1',
    kind: 'Replication',
    metadata: { name: 'pair' },
  };
  it.each<[string, KubeObject[]]>([
    [
      'an image that may configure its server',
      [...server('cache'), ...server('queue', { image: 'example.com/redis:7' })],
    ],
    ['a script that computes the hosts', [...two, job('redis-cli -h "$B" replicaof "$A" 6379')]],
    ['a program that knows both', [...two, controller]],
    ['a custom resource', [...two, operated]],
  ])('%s', async (_, objects) => {
    expect(await warningsOf(objects)).toEqual([
      expect.stringMatching(/seem to hold 2 .*--selector app=cache.*--selector app=queue/),
      ...(objects.includes(operated) ? [expect.stringContaining('to define Replication')] : []),
    ]);
  });
});
