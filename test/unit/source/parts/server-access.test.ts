import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { SetupPlan } from '../../../../src/model/plan.ts';
import { requireAccess } from '../../../../src/source/parts/server-access.ts';

/**
 * A missing flag is reported before anything is touched, when the manifests are conclusive. What
 * depends on a script is left to the servers' replies.
 */
const configMap = (data: Readonly<Record<string, string>>): KubeObject =>
  ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'conf' }, data }) as KubeObject;

const workload = (
  args: readonly string[],
  more: { readonly env?: readonly unknown[]; readonly secret?: string } = {},
): KubeObject =>
  ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'kv' },
    spec: {
      template: {
        metadata: { labels: { app: 'kv' } },
        spec: {
          containers: [
            { name: 'exporter', image: 'exporter', args: ['--port 0', '--tls-port 1'] },
            {
              name: 'server',
              image: 'redis:8',
              args,
              env: more.env ?? [],
              ports: [{ containerPort: 6379 }],
              volumeMounts: [{ name: more.secret ? 'b' : 'a', mountPath: '/conf' }],
            },
          ],
          volumes: [
            { name: 'a', configMap: { name: 'conf' } },
            { name: 'b', secret: { secretName: more.secret ?? 'none' } },
          ],
        },
      },
    },
  }) as KubeObject;

const run = ['redis-server', '/conf/redis.conf'];
const auth: SetupPlan['auth'] = { kind: 'env', variable: 'PASSWORD' };

function refusalOf(
  server: KubeObject,
  others: readonly KubeObject[],
  given: SetupPlan['auth'] = null,
): string | null {
  try {
    requireAccess([server, ...others], [server], { auth: given });
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
const ofFile = (text: string, given: SetupPlan['auth'] = null) =>
  refusalOf(workload(run), [configMap({ 'redis.conf': text })], given);

describe('TLS on the only port', () => {
  test('is refused with the flag, from a file and from arguments', () => {
    expect(ofFile('port 0\ntls-port 6379\n', auth)).toMatch(
      /only accept TLS \(port 0, tls-port 6379\).*--tls secret:NAME\/KEY or --tls file:PATH/,
    );
    const args = ['redis-server', '--port', '0', '--tls-port', '6380'];
    expect(refusalOf(workload(args), [])).toContain('tls-port 6380');
  });
  test('names the Secret of the manifests that has the CA', () => {
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'kv-tls' },
      data: { 'ca.crt': 'eA==', 'tls.crt': 'eA==' },
    } as KubeObject;
    const args = ['redis-server', '--port', '0', '--tls-port', '6380'];
    expect(refusalOf(workload(args, { secret: 'kv-tls' }), [secret])).toContain(
      '--tls secret:kv-tls/ca.crt',
    );
  });
  test('is accepted with --tls, and --tls-client where a certificate is required', () => {
    const tls: SetupPlan['tls'] = { kind: 'file', path: 'ca.crt' };
    const tlsClient: SetupPlan['tlsClient'] = { kind: 'file', certificate: 'a', key: 'b' };
    const told = (text: string, more: Partial<SetupPlan>) => () =>
      requireAccess([workload(run), configMap({ 'redis.conf': text })], [workload(run)], {
        auth: null,
        tls,
        ...more,
      });
    const asking = 'port 0\ntls-port 6379\n';
    expect(told(asking, {})).toThrow(/ask for a client certificate.*--tls-client secret:NAME/);
    expect(told(`${asking}tls-auth-clients yes\n`, {})).toThrow(/--tls-client/);
    expect(told(asking, { tlsClient })).not.toThrow();
    for (const enough of ['no', 'optional']) {
      expect(told(`${asking}tls-auth-clients ${enough}\n`, {})).not.toThrow();
    }
  });
  test('is not inferred from a second port, a comment or an unused file', () => {
    expect(ofFile('port 6379\ntls-port 6380\n')).toBeNull();
    expect(ofFile('# port 0\n# tls-port 6379\n')).toBeNull();
    expect(
      refusalOf(workload(run), [configMap({ 'tls.conf': 'port 0\ntls-port 6379\n' })]),
    ).toBeNull();
    const won = workload([...run, '--port', '6379']);
    expect(refusalOf(won, [configMap({ 'redis.conf': 'port 0\ntls-port 6380\n' })])).toBeNull();
  });
});

describe('a password that is not given', () => {
  test('is refused with the flag to use, without revealing the value', () => {
    const said = ofFile('requirepass hunter22\n');
    expect(said).toContain('--auth env:VARIABLE or --auth secret:NAME/KEY');
    expect(said).not.toContain('hunter22');
    expect(refusalOf(workload(['redis-server', '--requirepass', '$(PASS)']), [])).toContain(
      '--auth',
    );
    const passOn = configMap({ 'start.sh': '#!/bin/sh\nexec "$@"\n' });
    const env = [{ name: 'PASS', valueFrom: { secretKeyRef: { name: 'auth', key: 'pw' } } }];
    const args = ['/conf/start.sh', 'redis-server', '--requirepass', '$(PASS)'];
    expect(refusalOf(workload(args, { env }), [passOn])).toContain('--auth');
    expect(ofFile('user default on >hunter22 ~* +@all\n')).toContain('--auth');
  });
  test('suggests the Secret that the server reads it from', () => {
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'kv-auth' },
    } as KubeObject;
    const env = [
      { name: 'REDIS_PASSWORD', valueFrom: { secretKeyRef: { name: 'kv-auth', key: 'pw' } } },
    ];
    const server = workload([...run, '--requirepass', '$(REDIS_PASSWORD)'], { env });
    expect(refusalOf(server, [secret])).toContain('--auth secret:kv-auth/pw');
  });
  test('is accepted when given, empty, commented out, or set by a script', () => {
    expect(ofFile('requirepass hunter22\n', auth)).toBeNull();
    expect(ofFile('requirepass ""\n')).toBeNull();
    expect(ofFile('# requirepass hunter22\n')).toBeNull();
    expect(ofFile('requirepass foobared\nappendonly yes\nrequirepass ""\n')).toBeNull();
    expect(ofFile('requirepass ""\nrequirepass hunter22\n')).toContain('--auth');
    expect(ofFile('user default on nopass ~* +@all\n')).toBeNull();
    const script =
      '#!/bin/sh\n[ -n "$P" ] && echo "\nrequirepass $P" >> /conf/x\nexec redis-server\n';
    expect(refusalOf(workload(['/conf/start.sh']), [configMap({ 'start.sh': script })])).toBeNull();
    const inline = workload([
      'sh',
      '-c',
      'if [ "$P" ]; then exec redis-server --requirepass "$P"; fi',
    ]);
    expect(refusalOf(inline, [])).toBeNull();
  });
});

test('an empty argument overrides the file', () => {
  const files = [configMap({ 'redis.conf': 'requirepass foobared\nport 0\ntls-port 6379\n' })];
  const none = ['--requirepass', '', '--port', '6379'];
  expect(refusalOf(workload(['redis-server', ...none]), [])).toBeNull();
  expect(refusalOf(workload([...run, ...none]), files)).toBeNull();
  expect(refusalOf(workload([...run, '--requirepass', '']), files)).toContain('only accept TLS');
  expect(refusalOf(workload([...run, '--port', '6379']), files)).toContain('--auth');
  const other = configMap({
    'redis.conf': 'requirepass ""\n',
    'users.acl': 'user default on >x\n',
  });
  const acl = workload([...run, '--aclfile', '/conf/users.acl', '--requirepass', '']);
  expect(refusalOf(acl, [other])).toContain('--auth');
});

test('a default user that is switched off is refused, password or not', () => {
  const acl = configMap({
    'redis.conf': 'aclfile /conf/users.acl\n',
    'users.acl': 'user default off\nuser app on >x ~* +@all\n',
  });
  expect(refusalOf(workload(run), [acl], auth)).toContain('disables the default user; pass a user');
  expect(() =>
    requireAccess([workload(run), acl], [workload(run)], { auth, authUser: 'app' }),
  ).not.toThrow();
  expect(refusalOf(workload(run), [acl])).toContain('disables the default user');
});

test('a configuration in a Secret is read as well', () => {
  const data = { 'redis.conf': Buffer.from('requirepass hunter22\n').toString('base64') };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 's' }, data } as KubeObject;
  expect(refusalOf(workload(run, { secret: 's' }), [secret])).toContain('redis.conf');
});

test.each(['# do not edit', 'io-threads-do-reads yes', 'user app on +exec'])(
  'a file with the line `%s` is no script',
  (line) => {
    expect(ofFile(`${line}\nrequirepass secret\n`)).toContain('ask for a password');
  },
);

test('the password of a Sentinel beside the server is not that of the server', () => {
  const files = configMap({ 'watch.conf': 'sentinel monitor m kv 6379 2\nrequirepass secret\n' });
  const both = ['sh', '-c', 'watch /conf/watch.conf & redis-server'];
  expect(refusalOf(workload(both), [files])).toBeNull();
});

test('a templated or overridden password is not conclusive', () => {
  expect(ofFile(`requirepass \${PASSWORD}\n`)).toBeNull();
  const including = (rest: string) =>
    refusalOf(workload(run), [
      configMap({ 'redis.conf': `include /conf/base.conf\n${rest}`, 'base.conf': 'requirepass x' }),
    ]);
  expect(including('requirepass ""')).toBeNull();
  expect(including('')).toContain('ask for a password');
});

test('the file counts where a script starts the server in one of several ways', () => {
  const script =
    'if [ "$M" ]; then redis-server /conf/redis.conf; else redis-server /conf/redis.conf --replicaof m 1; fi';
  const files = [configMap({ 'redis.conf': 'requirepass hunter22\n' })];
  expect(refusalOf(workload(['sh', '-c', script]), files)).toContain('ask for a password');
});

test('an argument overrides the file, also where a script names the setting', () => {
  const script =
    'grep requirepass /conf/redis.conf; exec redis-server /conf/redis.conf --requirepass ""';
  const files = [configMap({ 'redis.conf': 'requirepass hunter22\n' })];
  expect(refusalOf(workload(['sh', '-c', script]), files)).toBeNull();
});
