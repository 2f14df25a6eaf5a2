import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { startRefusal } from '../../../src/checker/diagnostics/server-log.ts';
import { validateManifests } from '../../../src/kube/validate.ts';
import { findingKeys, lintProposals } from '../../../src/lint/proposals.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { askSentinelsAtStart } from '../../../src/remedy/ask-sentinels.ts';
import type { Remedy } from '../../../src/remedy/remedy.ts';
import {
  announceFullName,
  announceHostName,
  writableSentinelConf,
} from '../../../src/remedy/sentinels.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { type Form, forms, type OwnParts, ownSetup } from '../../support/own-setup.ts';
import { corrected, correctionFor, lintFix, runFix } from '../../support/remedied.ts';

const cluster = (...conf: string[]): OwnParts => ({
  conf: ['cluster-enabled yes', ...conf],
  replicas: 6,
});
const monitor = (quorum = 2) => `sentinel monitor main cache-0.cache-pods.shop.svc 6379 ${quorum}`;
const watched: OwnParts = { sentinel: [monitor()], replicas: 3 };
const runs = (script: string): OwnParts => ({ container: { command: ['sh', '-c', script] } });
const after = (objects: readonly KubeObject[], rule: string) =>
  corrected(objects, correctionFor(objects, rule));
const scriptAfter = (parts: OwnParts, rule: string) =>
  String(serversOf(after(ownSetup('command', parts), rule))[0]?.container.spec.command);
const file = '/etc/cache/cache.conf';
const readOnly = (container: object): OwnParts => ({ conf: [monitor()], replicas: 3, container });

function written(remedy: Remedy, objects: readonly KubeObject[], name = 'cache') {
  const servers = factsOfServers({ objects, selector: null });
  const server = servers.find(({ workload }) => workload.name === name);
  if (!server) throw new Error(`no server ${name}`);
  return remedy.write({ server, servers, victimWorkloads: [], outageBudgetMs: null });
}

test.each<[rule: string, parts: OwnParts, only?: readonly Form[]]>([
  ['variable-not-expanded', cluster('cluster-announce-ip $POD_IP')],
  ['variable-not-expanded', { conf: ['masterauth $CACHE_PASSWORD'], hasPassword: true }],
  ['address-not-announced', cluster()],
  [
    'address-rewrite-wrong',
    { ...cluster(), before: ['sed -i -E "/myself/ s/ [0-9.]*:/ POD_IP:/" /data/nodes.conf'] },
    ['script'],
  ],
  [
    'nodes-conf-required-at-first-start',
    { ...cluster(), before: ['set -e', 'grep myself /data/nodes.conf'] },
    ['script'],
  ],
  ['cluster-cannot-regroup', { ...cluster(), hasPassword: true }, ['flags', 'script']],
  ['cluster-cannot-regroup', cluster()],
  ['quorum-needs-every-sentinel', { ...watched, sentinel: [monitor(3)] }],
  ['quorum-needs-every-sentinel', { replicas: 2, sentinel: [monitor(3)] }],
  ['sentinel-identity-changes', watched],
  ['start-ignores-sentinels', { ...watched, hasPassword: true }],
  ['host-name-not-resolved', watched],
  ['sentinel-file-read-only', readOnly({ command: ['redis-sentinel', file] }), ['command']],
  ['sentinel-file-read-only', readOnly({ args: [file, '--sentinel'] }), ['flags']],
  [
    'sentinel-file-read-only',
    readOnly({ command: ['sh', '-c', `exec redis-sentinel ${file}`] }),
    ['command'],
  ],
  ['shell-swallows-sigterm', { isChild: true }, ['script']],
  ['shell-swallows-sigterm', runs('/etc/cache/run.sh'), ['script']],
  ['shell-swallows-sigterm', runs('redis-server &\nsleep 1\nwait'), ['script']],
  ['comment-after-directive', { conf: ['hz 20 # often', 'logfile "a #1" # here'] }, ['command']],
  ['script-has-crlf', { before: ['set -e\r'] }, ['script']],
])('the edits for %s remove that finding and bring none', (rule, parts, only = forms) => {
  for (const form of only) {
    const objects = ownSetup(form, parts);
    expect(correctionFor(objects, rule)).not.toHaveProperty('question');
    const edited = after(objects, rule);
    validateManifests(edited);
    expect(findingKeys(edited), form).not.toContain(rule);
    expect([...findingKeys(objects)], form).toEqual(
      expect.arrayContaining([...findingKeys(edited)]),
    );
  }
});

test.each(forms)('all corrections of a set-up fit together where the start is %s', (form) => {
  for (const parts of [
    watched,
    cluster(),
    readOnly({ command: ['redis-sentinel'], args: [file] }),
  ]) {
    const objects = ownSetup(form, parts);
    const edited = lintProposals(objects).reduce<readonly KubeObject[]>(
      (now, { correction }) => corrected(now, correction),
      objects,
    );
    expect([...findingKeys(edited)]).toEqual([]);
  }
});

test('lint still reads the flags of a server that asks the Sentinels', () => {
  const parts = { ...watched, ...runs('cd /data &&\n  exec redis-server \\\n  --hz 20 # fast') };
  const [server] = serversOf(after(ownSetup('command', parts), 'start-ignores-sentinels'));
  expect(server?.setting('hz')).toMatchObject({ state: 'set', words: ['20'] });
  expect(String(server?.container.spec.command)).toMatch(
    /cd \/data \|\| exit\n.*20 "\$@" # fast$/s,
  );
});

test.each([
  ['follows the Sentinels once DNS answers', 20, true, /^after 20 s: .*--replicaof cache-1 6379/],
  ['starts at once if DNS answers and no Sentinel does', 0, false, /^after 0 s: (?!.*cache-1)/],
  ['gives up on a name that never resolves', 999, false, /^after 120 s: (?!.*cache-1)/],
])('a server that asks the Sentinels %s', (_, dnsAfter, hasSentinels, expected) => {
  const setup = ownSetup('command', { ...watched, ...runs('exec redis-server --hz 20') });
  const [server] = serversOf(after(setup, 'start-ignores-sentinels'));
  const script = String(server?.container.spec.command[2])
    .replaceAll('$$', '$')
    .replace('exec redis-server', 'echo "after $now s:"')
    .replaceAll('redis-cli', 'cli');
  const standIns = `now=0
date() { echo $now; }
sleep() { now=$((now + 1)); }
timeout() { shift; "$@"; }
getent() { [ $now -ge ${dnsAfter} ] || return 2; }
cli() { ${hasSentinels} && getent && printf '%s\\n' name main ip cache-1 config-epoch 1 num-slaves 2 quorum 2 PONG; }
`;
  const { stdout, stderr } = spawnSync('sh', ['-c', standIns + script], { timeout: 60_000 });
  expect(String(stdout).trim(), String(stderr)).toMatch(expected);
});

test.each([
  ['shell-swallows-sigterm', 'redis-server\necho ended'],
  ['shell-swallows-sigterm', 'while true; do\nredis-server\ndone'],
  ['shell-swallows-sigterm', 'redis-server | tee /data/log'],
  ['shell-swallows-sigterm', 'redis-server &\nsleep infinity'],
  ['start-ignores-sentinels', 'test -e /data/stop ||\nexec redis-server'],
])('%s has no edit that would change what %j does', (rule, script) => {
  expect(() => scriptAfter({ ...watched, ...runs(script) }, rule)).toThrow(/no (edits|goals)/);
});

test("an unexpanded address gets the owner's variable, and a new password is a migration", () => {
  const env = [
    { name: 'NODE_IP', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } },
    { name: 'THE_PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'secret' } } },
  ];
  const parts = {
    ...cluster('cluster-announce-ip $NODE_IP', 'requirepass $THE_PASSWORD'),
    container: { env },
  };
  const rule = 'variable-not-expanded';
  expect(scriptAfter(parts, rule)).toContain('-ip,$(NODE_IP),--requirepass,$(THE_PASSWORD)');
  expect(correctionFor(ownSetup('command', parts), rule)?.migration).toBeDefined();
});

test('a variable among the flags does not keep a server from announcing its name', () => {
  const kinds = (flags: string) => {
    const script = `[ "$HOSTNAME" = cache-0 ] || more="${flags}"\nexec redis-server --hz 20 $more`;
    const objects = ownSetup('command', { ...watched, ...runs(script) });
    return written(announceHostName, objects)?.goals?.map(({ kind }) => kind);
  };
  expect(kinds('--replicaof cache-0 6379')).toContain('script');
  expect(kinds('--replica-announce-ip $NAME')).not.toContain('script');
});

test('an image that may have no shell gets none around its command', () => {
  const parts = { ...watched, container: { image: 'example.test/minimal/redis:8.0' } };
  expect(() => scriptAfter(parts, 'start-ignores-sentinels')).toThrow('no edits');
});

test('a liveness probe cannot end the wait for a failover', () => {
  const container = { livenessProbe: { tcpSocket: { port: 6379 } } };
  const objects = after(ownSetup('command', { ...watched, container }), 'start-ignores-sentinels');
  expect(serversOf(objects)[0]?.container.spec).toHaveProperty('startupProbe');
});

test('only a server that the Sentinels watch becomes a replica, and that is a migration', () => {
  const objects = [...ownSetup('command', watched), ...ownSetup('command', { name: 'other' })];
  expect(written(askSentinelsAtStart, objects)?.migration).toBeDefined();
  expect(written(askSentinelsAtStart, objects, 'other')?.question).toContain('belong to these');
});

test('a server announces its name as the Sentinels spell it, in place of its address', () => {
  const script = `cp ${file} /tmp/c\necho "replica-announce-ip $(hostname -i)" >> /tmp/c\nexec redis-server /tmp/c`;
  const objects = ownSetup('command', { ...watched, ...runs(script) });
  const edited = corrected(objects, written(announceHostName, objects));
  const [server, sentinel] = serversOf(edited);
  expect(server?.container.spec.command).toContain(
    `cp ${file} /tmp/c\nexec redis-server /tmp/c --replica-announce-ip "$HOSTNAME.cache-pods.shop.svc"`,
  );
  expect(sentinel?.setting('sentinel announce-hostnames')).toMatchObject({ words: ['yes'] });
  expect(written(announceHostName, edited)?.goals).toEqual([]);
});

test('a name that a script computes is announced in full once a run has seen it so', () => {
  const flagFor = (remedy: typeof announceFullName, sentinel: string[]) =>
    runFix(ownSetup('command', { ...watched, sentinel }), { summary: '', remedy, at: [] }).snippet
      ?.text;
  const computed = ['sentinel monitor main $MASTER 6379 2'];
  expect(flagFor(announceFullName, computed)).toContain('$(hostname -f)');
  expect(flagFor(announceHostName, computed)).toContain('$HOSTNAME.cache-pods');
  expect(flagFor(announceFullName, watched.sentinel)).toContain('$HOSTNAME.cache-pods.shop.svc');
});

test("no snippet writes to a Sentinel's read-only file, and its log leads to the copy", () => {
  const objects = ownSetup('command', readOnly({ command: ['redis-sentinel', file] }));
  const { text } = lintFix(objects, 'sentinel-identity-changes')?.snippet ?? {};
  expect(text).toContain('>> /run/sentinel/sentinel.conf');
  expect(text).not.toContain(`> ${file}`);
  const line = `# Sentinel config file ${file} is not writable: Read-only file system. Exiting...`;
  expect(startRefusal([line], true)?.advice.remedy).toBe(writableSentinelConf);
});
