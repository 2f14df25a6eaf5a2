import { describe, expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { reachedBy } from '../../../src/source/parts/redis-service.ts';
import { proxyService } from '../../../src/source/parts/services/proxy.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { lintFix } from '../../support/remedied.ts';
import { objectsWith, type Parts } from './build.ts';

/** Goal: a server's login, a selector's pods and a set-up's managers each have one answer. */

const found = (parts: Parts, id: string) =>
  lintObjects(objectsWith(parts)).findings.find((one) => one.id === id);
const cluster = (...conf: string[]): Parts => ({
  conf: ['cluster-enabled yes', ...conf],
  replicas: 6,
});
const object = (kind: string, name: string, spec: object) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  spec,
});
const template = (labels: object, container: object) => ({
  metadata: { labels },
  spec: { containers: [{ name: 'main', ...container }] },
});

describe('how a server asks for a password', () => {
  const withAcl = (text: string, ...conf: string[]): Parts => ({
    ...cluster('aclfile /conf/users.acl', ...conf),
    files: { 'users.acl': text },
  });
  const closed = 'user default on >example ~* +@all';

  test.each<[string, Parts]>([
    ['requirepass', cluster('requirepass example')],
    ['requirepass', cluster('requirepass example', 'user app on nopass')],
    ['user', cluster(closed)],
    ['user', cluster('user default off', 'user app on >example')],
    ['aclfile', withAcl(closed)],
    ['aclfile', withAcl(`user default ON nopass #${'a'.repeat(64)} +@all`)],
    ['none', cluster()],
    ['none', cluster('requirepass ""')],
    ['none', cluster('requirepass example', 'user default on >example NOPASS +@all')],
    ['none', withAcl('user app on >example', 'requirepass example')],
    ['unknown', cluster('aclfile /elsewhere/users.acl', 'requirepass example')],
    ['unknown', withAcl('')],
    ['unknown', withAcl('user default on __LOGIN__ +@all')],
    ['unknown', cluster('include /elsewhere/more.conf')],
  ])('%s, in case %#', (by, parts) => {
    expect(serversOf(objectsWith(parts))[0]?.login().by).toBe(by);
    expect(found(parts, 'masterauth-missing') !== undefined).toBe(!/none|unknown/.test(by));
  });

  test("the fix adds only masterauth, from the variable with the default user's password", () => {
    const env = [
      { name: 'REDISCLI_AUTH', value: 'of-the-probe' },
      { name: 'WORD', value: 'example' },
    ];
    const parts = { ...withAcl(`${closed}\nuser probe on >of-the-probe`), container: { env } };
    const fix = lintFix(objectsWith(parts), 'masterauth-missing');
    expect(fix?.snippet?.text).toMatch(/masterauth\W+WORD/);
    expect(JSON.stringify(fix)).not.toMatch(/requirepass|example|all clients/);
  });

  test('Sentinels need the password of an ACL file too', () => {
    const sentinel = ['sentinel monitor main redis-0.redis 6379 2'];
    const parts = { ...withAcl(closed), conf: ['aclfile /conf/users.acl'], sentinel };
    const withPass = { ...parts, sentinel: [...sentinel, 'sentinel auth-pass main example'] };
    expect(found(parts, 'sentinel-without-password')).toBeDefined();
    expect(found(withPass, 'sentinel-without-password')).toBeUndefined();
  });
});

describe('which pods a selector reaches', () => {
  const proxies = (labels: object) =>
    object('Deployment', 'front', {
      replicas: 3,
      template: template(labels, { image: 'haproxy:3', ports: [{ containerPort: 6379 }] }),
    });
  const alike = proxies({ app: 'redis', part: 'proxy' });
  const service = (name: string, selector: object, more: object = {}) =>
    object('Service', name, { selector, ports: [{ port: 6379 }], ...more });
  const peers = service('a-peers', { app: 'redis' }, { clusterIP: 'None' });
  const shared = service('a-shared', { app: 'redis' });
  const own = service('front', { part: 'proxy' });

  test('each with its part', () => {
    const others = [
      ['app', { image: 'shop:1' }],
      ['watch', { image: 'redis:8.0', command: ['redis-sentinel', '/data/s.conf'] }],
    ] as const;
    const deployments = others.map(([name, container]) =>
      object('Deployment', name, { template: template({ app: 'redis' }, container) }),
    );
    const objects = objectsWith({ others: [alike, ...deployments, peers] });
    const parts = reachedBy(objects, objects.at(-1)).map((one) => one.part);
    expect(parts).toEqual(['server', 'proxy', 'other', 'sentinel']);
  });

  test.each([
    ['front', [peers, shared, own]],
    ['a-shared', [peers, shared]],
    [undefined, [peers]],
  ])("the proxies' Service is %s", (name, services) => {
    const objects = objectsWith({ others: [alike, ...services] });
    const servers = objects.filter(({ kind }) => kind === 'StatefulSet');
    expect(proxyService(objects, servers)?.name).toBe(name);
  });

  test('a budget that counts proxies lets all servers go', () => {
    const beside = (front: object, limit: object): Parts => ({
      replicas: 3,
      sentinel: ['sentinel monitor main redis-0.redis 6379 2'],
      others: [
        front,
        object('PodDisruptionBudget', 'all', {
          selector: { matchLabels: { app: 'redis' } },
          ...limit,
        }),
      ],
    });
    const id = 'budgets-allow-whole-shard';
    expect(found(beside(alike, { minAvailable: 2 }), id)?.message).toContain(
      'counts the pods of front too, 3 of the 3 servers',
    );
    expect(found(beside(alike, { maxUnavailable: 1 }), id)).toBeUndefined();
    expect(found(beside(proxies({ app: 'front' }), { minAvailable: 2 }), id)).toBeUndefined();
  });
});

describe('what manages a set-up', () => {
  const tool = (script: string, kind = 'Deployment', name = 'keeper') =>
    object(kind, name, {
      template: template({ app: name }, { image: 'redis:8.0', command: ['sh', '-c', script] }),
    });
  const neighbour = tool('redis-server', 'StatefulSet', 'queue');

  describe.each([
    ['nodes-conf-not-persistent', cluster('dir /tmp'), 'cluster forget "$ID"'],
    ['address-not-announced', cluster(), 'cluster meet "$IP" 6379'],
    ['cluster-cannot-regroup', cluster(), 'cluster meet "$IP" 6379'],
  ])('%s', (id, parts, command) => {
    const at = (host: string) => `redis-cli -h ${host} ${command}`;

    test.each([
      ['that names the servers', [tool(at('redis-0.redis')), neighbour]],
      ['that finds them itself', [tool(at('"$HOST"'))]],
    ])('is excused by a manager %s', (_, others) => {
      expect(found({ ...parts, others }, id)).toBeUndefined();
    });

    test('is silent under an operator', () => {
      const objects = objectsWith(parts);
      const owner = { apiVersion: 'example.com/v1', kind: 'Store', name: 'kv', controller: true };
      Object.assign(objects[1].metadata, { ownerReferences: [owner] });
      expect(lintObjects(objects).findings.map((one) => one.id)).not.toContain(id);
    });

    test.each([
      ['a Job, which runs once', [tool(at('redis-0.redis'), 'Job')]],
      ['the manager of other servers', [tool(at('queue-0.queue')), neighbour]],
      ['a workload that sends other commands', [tool('redis-cli -h redis-0.redis cluster reset')]],
    ])('is not excused by %s', (_, others) => {
      expect(found({ ...parts, others }, id)).toBeDefined();
    });
  });
});
