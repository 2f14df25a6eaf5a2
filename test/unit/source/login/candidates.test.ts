import { describe, expect, test } from 'vitest';
import { secretValueOf } from '../../../../src/kube/secret.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan, SetupPlan } from '../../../../src/model/plan.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import {
  openQuestions,
  upgradedCredentials,
} from '../../../../src/run/setup/login/pending-login.ts';
import { candidatesOf } from '../../../../src/source/login/candidates.ts';
import {
  missingSecretError,
  requireSecrets,
} from '../../../../src/source/login/secret-references.ts';
import { withPartLabel } from '../../../../src/source/parts/part.ts';
import { requireAccess } from '../../../../src/source/parts/server-access.ts';

const object = (apiVersion: string, kind: string, name: string, rest: object = {}) =>
  ({ apiVersion, kind, metadata: { name }, ...rest }) as KubeObject;
const secret = (name: string, stringData: object) => object('v1', 'Secret', name, { stringData });
const podSpec = (container: object, more: object = {}) => ({
  containers: [{ name: 'server', image: 'redis:8', ...container }],
  ...more,
});
const server = (container: object, more: object = {}) =>
  object('apps/v1', 'StatefulSet', 'kv', {
    spec: { template: { metadata: {}, spec: podSpec(container, more) } },
  });
const fromKey = (key: string, more: object = {}) => ({
  env: [{ name: 'WORD', valueFrom: { secretKeyRef: { name: 'login', key, ...more } } }],
});
const mounting = (volume: object) =>
  server({ volumeMounts: [{ name: 'v' }] }, { volumes: [{ name: 'v', ...volume }] });

const login = secret('login', { word: 'first-word', other: 'second-word' });
const unrelated = secret('unrelated', { password: 'third-word' });
const setup = { manifests: 'k8s', chart: null, auth: null } as SetupPlan;

describe('the candidates', () => {
  const passwordsOf = (workload: KubeObject, given = login) =>
    candidatesOf([given, unrelated], [workload]).passwords.map(({ value }) => value);

  test('are the values that the pods get, whatever they are called', () => {
    const both = ['first-word', 'second-word'];
    expect(passwordsOf(server(fromKey('word')))).toEqual(['first-word']);
    expect(passwordsOf(server({ envFrom: [{ secretRef: { name: 'login' } }] }))).toEqual(both);
    expect(passwordsOf(mounting({ secret: { secretName: 'login' } }))).toEqual(both);
    const sources = [{ secret: { name: 'login', items: [{ key: 'other' }] } }];
    expect(passwordsOf(mounting({ projected: { sources } }))).toEqual(['second-word']);
    expect(passwordsOf(server({}, { imagePullSecrets: [{ name: 'login' }] }))).toEqual([]);
  });

  test('include the passwords and users within a mounted file', () => {
    const acl = secret('login', {
      'users.acl': 'user default off\nuser app on >app-word ~* +@all\n# user old on >old-word\n',
    });
    const workload = mounting({ secret: { secretName: 'login' } });
    expect(passwordsOf(workload, acl)).toEqual(['app-word']);
    const { users } = candidatesOf([acl], [workload]);
    expect(users).toContain('app');
    expect(users).not.toContain('old');
  });

  test('include the value of a file without its line break', () => {
    const file = secret('login', { word: 'first-word\n' });
    expect(passwordsOf(server(fromKey('word')), file)).toContain('first-word');
  });
});

describe('a password without --auth', () => {
  const workload = server({ ...fromKey('word'), args: ['--requirepass', '$(WORD)'] });
  const access = (given: SetupPlan) => () =>
    requireAccess([workload, login], [workload], given, openQuestions(given, [login], [workload]));

  test('is left to the servers when their pods name a Secret', () => {
    expect(openQuestions(setup, [login], [workload])).toMatchObject({ password: true });
    expect(access(setup)).not.toThrow();
  });

  test('is refused for an existing set-up, with the Secret to name', () => {
    expect(access({ ...setup, existing: true })).toThrow('--auth secret:login/word');
  });

  test('follows an upgrade, unless the installation generated it', () => {
    const upgraded = (password: string) =>
      upgradedCredentials(
        { setup } as Plan,
        { user: null, password, sentinelPassword: null, tls: null },
        [login],
        [secret('login', { word: 'next-word' })],
      ).credentials.password;
    expect(upgraded('first-word')).toBe('next-word');
    expect(upgraded('generated')).toBe('generated');
  });

  test.each([
    ['follows a variable to another Secret', { name: 'v2' }, 'word', 'next-word'],
    ['follows a variable to another key', {}, 'other', 'second-word'],
    ['stays beside a Secret that no server gets', {}, 'word', 'first-word'],
  ])('%s', (_, more, key, expected) => {
    const after = upgradedCredentials(
      { setup } as Plan,
      { user: null, password: 'first-word', sentinelPassword: null, tls: null },
      [login, ...withPartLabel([server(fromKey('word'))], 'redis')],
      [
        login,
        secret('v2', { word: 'next-word' }),
        ...withPartLabel([server(fromKey(key, more))], 'redis'),
      ],
    );
    expect(after.credentials.password).toBe(expected);
    expect(after.plan.setup.auth).toEqual({ kind: 'secret', name: 'login', key, ...more });
  });
});

test('the Secret that --auth names is read again from the cluster only for a chart', () => {
  const named = { ...setup, auth: { kind: 'secret', name: 'login', key: 'word' } } as SetupPlan;
  const servers = [server(fromKey('word'))];
  expect(openQuestions(named, [login], servers)).toBeNull();
  expect(openQuestions({ ...named, chart: 'kv' }, [login], servers)).toMatchObject({
    password: false,
  });
});

test('a wrong name or key lists what there is, without values', () => {
  const read = (name: string, key: string) => () =>
    secretValueOf([login, unrelated], { name, key }, '--auth');
  expect(read('logon', 'word')).toThrow(/they have login \(word, other\), unrelated \(password\)$/);
  expect(read('login', 'ward')).toThrow(/it has word, other$/);
});

describe('a missing Secret', () => {
  const needing = server(fromKey('word'));
  const check =
    (
      objects: readonly KubeObject[],
      { provider = 'kind', namespace = 'ours', steps = [{}] } = {},
    ) =>
    () =>
      requireSecrets(
        { provider: { name: provider }, setup: { steps } } as unknown as Plan,
        objects,
        {
          namespace,
          where: { namespace: 'ours', clusterScoped: 'allow' },
        },
      );

  test('is refused before the start when nothing could create it', () => {
    const monitor = object('monitoring.coreos.com/v1', 'ServiceMonitor', 'kv');
    expect(check([needing, unrelated, monitor])).toThrow(
      /StatefulSet kv: needs Secret login.*they have unrelated/,
    );
    expect(check([needing, login])).not.toThrow();
  });

  test('is accepted when it is optional or a pull secret', () => {
    expect(check([server(fromKey('word', { optional: true }))])).not.toThrow();
    expect(check([server({}, { imagePullSecrets: [{ name: 'login' }] })])).not.toThrow();
  });

  test('is accepted when it may exist or be created', () => {
    const rules = [{ verbs: ['create'], resources: ['secrets'] }];
    const role = object('rbac.authorization.k8s.io/v1', 'Role', 'maker', { rules });
    expect(check([needing, role])).not.toThrow();
    expect(check([needing, object('vault.example/v1', 'VaultSecret', 'x')])).not.toThrow();
    expect(check([needing], { steps: [{ command: 'true' }] })).not.toThrow();
    expect(check([needing], { provider: 'kubeconfig', namespace: 'theirs' })).not.toThrow();
  });

  test('is named when a pod still waits for it', async () => {
    const pod = object('v1', 'Pod', 'kv-0', {
      spec: podSpec(fromKey('word')),
      status: { phase: 'Pending' },
    });
    const errorWith = (secrets: readonly KubeObject[]) =>
      missingSecretError(
        { provider: { list: async () => secrets } } as unknown as RunContext,
        [pod],
        new Error('0 of 1 started'),
      );
    expect((await errorWith([unrelated]))?.message).toMatch(/Pod kv-0 needs Secret login/);
    expect(await errorWith([login])).toBeNull();
  });
});
