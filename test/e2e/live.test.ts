import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import type { LiveResult } from '../../src/lint/result.ts';
import { leastUser } from '../support/least-user.ts';
import { manifestsOf } from '../support/paste.ts';
import { openWorkspace, runTool, type Workspace } from '../support/run-tool.ts';
import { root } from '../support/tool-program.ts';
import { type AuditedCluster, openAuditedCluster, output } from './audited-cluster.ts';
import { findLab } from './lab.ts';

/**
 * Goal: `lint --live` needs no more than the shipped Role and the manual's ACL user, and can do no harm. Method: run
 * it on the shipped Sentinels and two lone servers, and read the API server's and the servers' own records.
 */
const lab = findLab();
const hasKubectl = spawnSync('kubectl', ['help'], { stdio: 'ignore' }).status === 0;

const aclPassword = 'Acl-u8Zr41LkT0';
const monitor = readFileSync(join(root, 'manifests', 'live', 'monitor.yaml'), 'utf8');
const shipped: { rules: Record<'apiGroups' | 'resources' | 'verbs', string[]>[] } =
  parseAllDocuments(monitor)
    .find((one) => one.get('kind') === 'Role')
    ?.toJS();
/** The shipped Role, widened for a whole cluster as the manual says. */
const role = {
  ...shipped,
  kind: 'ClusterRole',
  rules: [
    ...shipped.rules.map(({ apiGroups, resources, verbs }) => ({ apiGroups, resources, verbs })),
    { apiGroups: [''], resources: ['nodes', 'namespaces'], verbs: ['list'] },
  ],
};
const [serverAcl = [], sentinelAcl = []] = leastUser(aclPassword);

/** By namespace, and that of the ACL user. */
const passwords = {
  sentinels: 'Sen-9fKq27xLmW',
  hangs: 'Han-pXw7Nc55Ab',
  refuses: 'Ref-v4Hh31QqZt',
  acl: aclPassword,
};
const loneServers = ['hangs', 'refuses'];
const secretName = 'redis-sentinel-auth';
const sentinelPods = ['redis-0', 'redis-1', 'redis-2'];

let workspace: Workspace;
let cluster: AuditedCluster;

const kubectl = (args: readonly string[], input = '') =>
  output('kubectl', ['--kubeconfig', cluster.kubeconfig, ...args], input).trim();
const redisCli = (namespace: string, pod: string, ...args: readonly string[]) =>
  kubectl(['exec', '-n', namespace, pod, '-c', 'redis', '--', 'redis-cli', ...args]);

/** Without the tool's sidecars, and without probes, whose commands would be in the servers' records. */
function deploy(namespace: keyof typeof passwords, file: string): void {
  const text = readFileSync(join(root, 'manifests', file), 'utf8');
  const objects = parseAllDocuments(text, { version: '1.1' }).map((one) => one.toJS());
  const pod = objects.find(({ kind }) => kind === 'StatefulSet').spec.template.spec;
  pod.volumes = pod.volumes.filter(({ name }: { name: string }) => name !== 'app');
  pod.containers = pod.containers.slice(0, 2);
  for (const container of pod.containers) {
    for (const probe of ['startup', 'readiness', 'liveness']) delete container[`${probe}Probe`];
    if (container.env) continue;
    const secretKeyRef = { name: secretName, key: 'password' };
    container.env = [{ name: 'REDISCLI_AUTH', valueFrom: { secretKeyRef } }];
    container.args.push('--requirepass', '$(REDISCLI_AUTH)');
  }
  const secrets = [secretName, 'unrelated'].map((name) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData: { password: name === secretName ? passwords[namespace] : 'other' },
  }));
  kubectl(['create', 'namespace', namespace]);
  kubectl(['create', '-n', namespace, '-f', '-'], manifestsOf([...secrets, ...objects]));
}

/** A ServiceAccount with a kubeconfig of its name, and these rules or else the built-in role of its name. */
function addAccount(name: string, rules?: typeof role.rules): void {
  if (rules) kubectl(['create', '-f', '-'], stringify({ ...role, metadata: { name }, rules }));
  kubectl(['create', 'serviceaccount', name]);
  const subject = `--serviceaccount=default:${name}`;
  kubectl(['create', 'clusterrolebinding', name, `--clusterrole=${name}`, subject]);
  const config = parse(readFileSync(cluster.kubeconfig, 'utf8'));
  config.users[0].user = { token: kubectl(['create', 'token', name]) };
  writeFileSync(join(workspace.dir, name), stringify(config), { mode: 0o600 });
}

/** Runs the command, and fails if it prints a password. */
async function lint(account: string, ...flags: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runTool(
    { ...workspace, env: { ...workspace.env, ACL_PASSWORD: passwords.acl } },
    ['lint', '--live', '--fail-on=failure', '--kubeconfig', join(workspace.dir, account), ...flags],
  );
  expect(exitCode, stderr + stdout).toBe(0);
  expectNoPassword(stderr + stdout);
  return stdout;
}

function expectNoPassword(text: string): void {
  const forms = Object.values(passwords).flatMap((one) => [one, btoa(one)]);
  expect(forms.filter((form) => text.includes(form))).toEqual([]);
}

async function judge(account: string, ...flags: readonly string[]) {
  const result: LiveResult = JSON.parse(await lint(account, '--json', ...flags));
  const rows = result.redises.map(({ namespace, failover }) => [namespace, failover.answer]);
  return { ...result, answers: Object.fromEntries(rows) };
}

/** The log also has the requests that were forbidden, so the Role itself hides none. */
function expectOnlyListedRequests(account: string): void {
  const listed = role.rules.flatMap(({ apiGroups, resources, verbs }) =>
    verbs.flatMap((verb) => resources.map((resource) => `${verb} ${apiGroups[0]}/${resource}`)),
  );
  const requests = cluster.requestsOf(account);
  const sent = requests.map(({ verb, requestURI, objectRef }) => {
    if (!objectRef) return `${verb} ${requestURI}`;
    const { apiGroup = '', resource, subresource } = objectRef;
    return `${verb} ${apiGroup}/${resource}${subresource ? `/${subresource}` : ''}`;
  });
  expect(sent).toContainEqual(expect.stringMatching(/portforward$/));
  expect([...new Set(sent)].filter((one) => !listed.includes(one))).toEqual([]);
  expect(sent.filter((one) => !/^(get|list) |^create \/pods\/portforward$/.test(one))).toEqual([]);
  const secrets = requests.filter(({ objectRef }) => objectRef?.resource === 'secrets');
  expect(secrets.filter(({ objectRef }) => objectRef?.name !== secretName)).toEqual([]);
}

describe.skipIf(lab.missing !== null || !hasKubectl)('lint --live', { tags: 'nightly' }, () => {
  beforeAll(async () => {
    workspace = { ...openWorkspace(), withDefaultOutput: true };
    cluster = openAuditedCluster(lab.nodeImage, workspace.dir);
    deploy('sentinels', 'sentinel.yaml');
    deploy('hangs', 'standalone.yaml');
    deploy('refuses', 'standalone.yaml');
    addAccount('view');
    addAccount('documented', role.rules);
    const withoutSecrets = role.rules.filter(({ resources }) => !resources.includes('secrets'));
    addAccount('without-secrets', withoutSecrets);
    const healthy = { hangs: 'none', refuses: 'none', sentinels: 'yes' };
    const answers = async () => (await judge('admin.kubeconfig')).answers;
    await vi.waitFor(async () => expect(await answers()).toEqual(healthy), {
      timeout: 300_000,
      interval: 1000,
    });
  });

  afterAll(() => {
    cluster?.close();
    workspace?.[Symbol.dispose]();
  });

  // Without the pods' Secrets the ACL user is the only way in, and ACL LOG has whatever else it tried.
  test('the ACL user is enough, and sends nothing that it is denied', async () => {
    const servers = sentinelPods.flatMap((pod) => [
      { pod, port: '6379', acl: serverAcl },
      { pod, port: '26379', acl: sentinelAcl },
    ]);
    for (const { pod, port, acl } of servers) {
      expect(redisCli('sentinels', pod, '-p', port, ...acl)).toBe('OK');
      redisCli('sentinels', pod, '-p', port, 'ACL', 'LOG', 'RESET');
    }
    const login = ['--auth-user', serverAcl[2] ?? '', '--auth', 'env:ACL_PASSWORD'];
    const { answers } = await judge('without-secrets', '--namespace', 'sentinels', ...login);
    expect(answers).toEqual({ sentinels: 'yes' });
    for (const { pod, port } of servers) {
      expect(redisCli('sentinels', pod, '-p', port, 'ACL', 'LOG')).toBe('');
    }
    expectOnlyListedRequests('without-secrets');
  });

  test("with a pod's full login, only the listed requests and commands arrive", async () => {
    for (const namespace of loneServers) redisCli(namespace, 'redis-0', 'CONFIG', 'RESETSTAT');
    const sarif = join(workspace.dir, 'live.sarif');
    expect(await lint('documented', '--sarif', sarif)).toMatch(/can fail over: +yes/);
    expectNoPassword(readFileSync(sarif, 'utf8'));
    expectOnlyListedRequests('documented');
    const listed = [
      'auth',
      'config|resetstat',
      'config|get',
      ...serverAcl.map((rule) => rule.slice(1)),
    ];
    for (const namespace of loneServers) {
      const stats = redisCli(namespace, 'redis-0', 'INFO', 'commandstats');
      const arrived = [...stats.matchAll(/^cmdstat_([^:]+)/gm)].map(([, name = '']) => name);
      expect(arrived).toContain('config|get');
      expect(arrived.filter((name) => !listed.includes(name))).toEqual([]);
      // Another pod's password, or a guess, would be a refused login.
      expect(redisCli(namespace, 'redis-0', 'ACL', 'LOG')).toBe('');
    }
  });

  test('the view role lints the objects, and is told which rights it lacks', async () => {
    const { answers, findings, notes } = await judge('view');
    expect(answers).toEqual({ hangs: 'unread', refuses: 'unread', sentinels: 'unread' });
    expect(findings.filter(({ id }) => id !== 'state-unread')).not.toEqual([]);
    expect(notes?.join()).toContain('pods/portforward');
    expect(notes?.join()).toContain(`Secret sentinels/${secretName}`);
  });

  test('a server that hangs or refuses the login is unread, and the rest are judged', async () => {
    redisCli('hangs', 'redis-0', 'CLIENT', 'PAUSE', '900000', 'ALL');
    redisCli('refuses', 'redis-0', 'CONFIG', 'SET', 'requirepass', 'rotated');
    const { answers, findings } = await judge('documented');
    expect(answers).toEqual({ hangs: 'unread', refuses: 'unread', sentinels: 'yes' });
    const unread = findings.filter(({ id }) => id === 'state-unread');
    expect(unread).toMatchObject(
      loneServers.map((namespace) => ({ namespace, severity: 'warning' })),
    );
  });
});
