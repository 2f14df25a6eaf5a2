import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { InterruptedError, UnsuitableFaultError, UsageError } from '../../../src/model/errors.ts';
import { withAllObstacles } from '../../../src/model/obstacles.ts';
import type { PlanValues } from '../../../src/plan/plan-values.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { plannedFaultLines } from '../../../src/run/planned-faults.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { folderOf } from '../kube/manifest-files.ts';

const server = ({ acl = [] as string[], args = '', replicas = 1, kind = 'StatefulSet' }) => `
apiVersion: v1
kind: Secret
metadata: {name: acl}
stringData: {users.acl: ${JSON.stringify(acl.map((line) => `user ${line}\n`).join(''))}}
---
apiVersion: apps/v1
kind: ${kind}
metadata: {name: kv}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      containers:
        - name: main
          image: redis:8
          args: [redis-server, --aclfile, /acl/users.acl, ${args}]
          volumeMounts: [{name: acl, mountPath: /acl}]
      volumes: [{name: acl, secret: {secretName: acl}}]
---
apiVersion: v1
kind: Service
metadata: {name: kv}
spec: {selector: {app: kv}, ports: [{port: 6379}]}
`;

async function checked(text: string | null, more: PlanValues = {}) {
  const own = text && { manifests: join(await folderOf({ 'all.yaml': text }), 'all.yaml') };
  const plan = await planFrom(null, { values: { ...own, ...more }, origins: {} }, 'kind');
  return checkPlan(plan, new AbortController().signal);
}

const web = 'web on >Zq81-first ~* +@all';
const twoUsers = ['default off', web, 'jobs on >Zq81-second ~* &* +@all -flushall'];
const clusterMode = '--cluster-enabled, "yes"';

describe('ACL users', () => {
  const digest = createHash('sha256').update('Zq81-first').digest('hex');
  test.each([
    ['passwords', twoUsers],
    ['a digest', ['default off', web, `jobs on #${digest} allkeys allcommands`]],
  ])('two with %s need a choice', async (_, acl) => {
    await expect(checked(server({ acl }))).rejects.toThrow(
      'several users of the set-up (web, jobs); choose one with --auth-user',
    );
    expect((await checked(server({ acl }), { authUser: 'web' })).setup.user).toBe('web');
  });

  test.each([
    ['the default user is on', ['default on >Zq81-third ~* +@all', ...twoUsers.slice(1)]],
    ['one is off', ['default off', web, 'jobs off >Zq81-second ~* +@all']],
    ['one lacks a category', ['default off', web, 'jobs on >Zq81-second ~* +@all -@dangerous']],
    ['one lacks a command', ['default off', web, 'jobs on >Zq81-second ~* +@all -role']],
    ['one lacks keys', ['default off', web, 'jobs on >Zq81-second ~jobs:* +@all']],
    ['one password is unknown', ['default off', web, `jobs on #${'0'.repeat(64)} ~* +@all`]],
  ])('none is needed if %s', async (_, acl) => {
    expect((await checked(server({ acl }))).setup.login?.open.user).toBe(true);
  });
});

describe('the topology', () => {
  const six = server({ args: clusterMode, replicas: 6 });
  test.each<[string, PlanValues, string]>([
    [server({}), { topology: 'cluster' }, 'topology cluster, but the servers are a standalone'],
    [six, { topology: 'sentinel' }, 'topology sentinel, but the servers are a cluster'],
    [server({}), { clusterReplicas: 1 }, 'this set-up is no Redis Cluster'],
    [six, { clusterReplicas: 2 }, '--cluster-replicas 2 needs 9 Redis pods'],
  ])('is refused where the files contradict it: %#', async (text, values, message) => {
    await expect(checked(text, values)).rejects.toThrow(message);
  });

  test.each<[string, PlanValues]>([
    [six, { topology: 'cluster', clusterReplicas: 1 }],
    // An image may start a Sentinel.
    [server({ replicas: 3 }), { topology: 'sentinel' }],
    // These two are defects, which a run must fail.
    [server({ replicas: 6 }), { topology: 'cluster' }],
    [server({ args: clusterMode, replicas: 2 }), { clusterReplicas: 1 }],
  ])('is otherwise left to the run: %#', async (text, values) => {
    expect((await checked(text, values)).plan.setup).toMatchObject(values);
  });
});

describe('several obstacles', () => {
  test('are all named, each once', async () => {
    const text = server({ acl: twoUsers }).replace(
      'image: redis:8',
      '$&\n          envFrom: [{configMapRef: {name: gone}}]',
    );
    const error = await checked(text, { fault: 'proxy-delete', topology: 'cluster' }).catch(String);
    expect(String(error).split('\nalso: ')).toEqual([
      expect.stringContaining('gone'),
      expect.stringContaining('proxy-delete'),
      expect.stringContaining('topology cluster'),
      expect.stringContaining('--auth-user'),
    ]);
  });

  const position = { file: 'a.yaml', line: 1, column: 2 };
  const endingWith = (last: Error) =>
    withAllObstacles(async (attempt) => {
      const first = new UnsuitableFaultError('first', { kind: 'several-setups', position });
      await attempt(() => Promise.reject(first));
      await attempt(() => Promise.reject(first));
      throw last;
    }).catch((error: unknown) => error);

  test('keep what callers know the first by, and the error that ended the checks', async () => {
    const error = await endingWith(new UsageError('last'));
    expect(error).toBeInstanceOf(UnsuitableFaultError);
    const message = 'a.yaml:1:2: first\nalso: last';
    expect(error).toMatchObject({ kind: 'several-setups', position, message });
  });

  test('do not hide an interruption', async () => {
    expect(await endingWith(new InterruptedError('stop'))).toBeInstanceOf(InterruptedError);
  });
});

describe('the faults that plan prints', () => {
  const linesOf = async (...args: Parameters<typeof checked>) =>
    plannedFaultLines(await checked(...args));

  test('follow the topology, and name what only the servers can tell', async () => {
    expect(await linesOf(server({}))).toEqual(['master-delete', 'process-kill']);
    expect(await linesOf(server({ args: clusterMode, replicas: 6 }))).toEqual([
      'master-delete',
      'master-delete with its return at once, if the master can restart without its data',
      'process-kill',
      'blackhole, if no earlier fault has needed an election',
    ]);
    expect(await linesOf(null, { topology: 'sentinel' })).toEqual([
      'master-delete with its return during the election',
      'master-delete with its return at once',
      'master-delete',
      'process-kill',
      'blackhole, if no earlier fault has needed an election',
    ]);
  });

  test('have no hold where no pod can be held', async () => {
    expect(await linesOf(server({ kind: 'Deployment' }))).toContain(
      'master-delete with its return at once',
    );
  });

  test('are those that the plan names', async () => {
    const named = await linesOf(server({}), { fault: 'process-kill', failovers: 3 });
    expect(named).toEqual(['process-kill', '3 times in all']);
    expect(await linesOf(server({}), { assertOnly: true })).toEqual(['no fault']);
  });

  test('are given for each topology if a script hides it', async () => {
    const text = server({ replicas: 3 }).replace(/args: .*/, 'command: [/start.sh]');
    expect(await linesOf(text)).toEqual([
      expect.stringMatching(/^in a cluster: master-delete; /),
      expect.stringMatching(/^in a Sentinel set-up: .*during the election/),
      'in a standalone set-up: master-delete; process-kill',
    ]);
  });
});
