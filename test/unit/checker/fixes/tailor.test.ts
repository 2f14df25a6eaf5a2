import { describe, expect, test } from 'vitest';
import { everyAdvice } from '../../../../src/checker/advice-catalogue.ts';
import { causes } from '../../../../src/checker/causes/catalogue.ts';
import type { Advice } from '../../../../src/checker/fixes/advice.ts';
import { tailoredAdvice } from '../../../../src/checker/fixes/tailor.ts';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { serverRules } from '../../../../src/lint/catalogue.ts';
import { lintObjects } from '../../../../src/lint/findings.ts';
import { fixWriter } from '../../../../src/lint/own-fix.ts';
import { subjectsOf } from '../../../../src/lint/subject.ts';
import { lintWithFixes } from '../../../../src/lint/with-fixes.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { type Snippet, shell } from '../../../../src/model/verdict/fix.ts';
import * as remedies from '../../../../src/remedy/remedies.ts';
import { isRemedy, type Remedy } from '../../../../src/remedy/remedy.ts';
import { serversOf } from '../../../../src/source/server/server.ts';
import { factsOfServers } from '../../../../src/source/server-facts.ts';
import { type Form, type OwnParts, ownSetup } from '../../../support/own-setup.ts';
import { manifestsOf, pasted } from '../../../support/paste.ts';
import { lintFix, runFix } from '../../../support/remedied.ts';
import { failedFor, patchedRepository } from '../../patch/repository.ts';

const advising = (change: Remedy | Snippet): Advice => ({
  summary: 'Change it',
  at: [],
  ...(isRemedy(change) ? { remedy: change } : { snippet: change }),
});
const textIn = (parts: OwnParts, snippet: Remedy | Snippet, form: Form = 'command') =>
  runFix(ownSetup(form, parts), advising(snippet)).snippet?.text;

const cluster = (...conf: string[]) => ({ conf: ['cluster-enabled yes', ...conf], replicas: 6 });
const monitor = 'sentinel monitor main cache-0.cache-pods 6379';
const watched = (replicas: number, quorum = 2) => ({
  sentinel: [`${monitor} ${quorum}`],
  replicas,
});

describe('lint, the report and the patch agree', () => {
  const badSed = 'sed -i -E "/myself/ s/[0-9]+[.][0-9]+/$POD_IP/" /data/nodes.conf';
  const env = [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
  test.each<[string, string, OwnParts, Form?]>([
    ['address-not-announced', 'address-not-rewritten', cluster()],
    ['variable-not-expanded', 'placeholder-address', cluster('cluster-announce-ip $POD_IP')],
    [
      'address-rewrite-wrong',
      'partial-address-rewrite',
      { ...cluster(), before: [badSed], container: { env } },
      'script',
    ],
    ['nodes-conf-not-persistent', 'nodes-conf-lost', { ...cluster(), isEphemeral: true }],
    [
      'nodes-conf-not-persistent',
      'nodes-conf-lost-data-kept',
      cluster('cluster-config-file /run/cache/nodes.conf'),
    ],
    ['full-coverage-required', 'full-coverage-required', cluster()],
    ['persistence-off', 'only-copy-not-persisted', { conf: ['save ""'] }],
    ['quorum-needs-every-sentinel', 'sentinel-quorum-lost', watched(3, 3)],
    ['no-write-fence', 'old-master-not-fenced', { ...watched(3), conf: ['appendonly yes'] }],
  ])('on %s and %s', async (rule, id, parts, form = 'command') => {
    const objects = ownSetup(form, parts);
    const snippet = lintFix(objects, rule)?.snippet;
    const advice = causes.find((cause) => cause.id === id)?.fix;
    if (!snippet || !advice) throw new Error('no fix');
    expect(runFix(objects, advice).snippet).toEqual(snippet);

    // A run's patch would also correct lint's other errors.
    const others = lintObjects(objects).findings.filter(
      (one) => one.severity === 'error' && one.id !== rule,
    );
    const annotations = { 'redis-k8s-chaos/lint-ignore': others.map((one) => one.id).join() };
    const alone = objects.map((one) => ({ ...one, metadata: { ...one.metadata, annotations } }));
    const repository = await patchedRepository({ 'a.yaml': manifestsOf(alone) }, failedFor(id));
    const patched = parseManifests((await repository.applied())['a.yaml'] ?? '', 'a.yaml');
    const effect = (all: readonly KubeObject[]) =>
      serversOf(all).map(({ settings, beforeStart, workload }) => ({
        settings: new Map(settings.directives.map(({ name, words }) => [name, words])),
        rewrites: beforeStart.steps.flatMap(({ program, words }) =>
          program === 'sed' ? words : [],
        ),
        claims: (workload.spec as Record<string, unknown>).volumeClaimTemplates,
      }));
    const byHand = pasted(objects, snippet);
    // A nodes.conf that is kept has the old address, which the patch corrects as well.
    const next = id.startsWith('nodes-conf') && lintFix(byHand, 'address-not-announced')?.snippet;
    expect(effect(next ? pasted(byHand, next) : byHand)).toEqual(effect(patched));
  });
});

test("no snippet has the example's names in a set-up with others", () => {
  const objects = ownSetup('script', watched(3));
  const texts = everyAdvice.flatMap((advice) => runFix(objects, advice).snippet?.text ?? []);
  expect(texts.length).toBeGreaterThan(50);
  const example = /app: redis|mymaster|redis-\d\.redis|\/conf\/redis\.conf|statefulset redis/;
  expect(texts.filter((text) => example.test(text))).toEqual([]);
});

test('a run that recorded no servers gets the example', () => {
  const { snippet } = tailoredAdvice(advising(remedies.spreadOverNodes), {
    victimWorkloads: [],
  }).fix;
  expect(snippet).toEqual({ language: 'yaml', text: expect.stringContaining('app: redis') });
});

test("of two workloads, a snippet has the victim's labels only if the defect is the victim's", () => {
  const objects = [...ownSetup('command', { name: 'a' }), ...ownSetup('command', { name: 'b' })];
  const advice = advising(remedies.spreadOverNodes);
  expect(runFix(objects, { ...advice, inVictim: true }, 'b').snippet?.text).toContain('name: b,');
  expect(runFix(objects, advice, 'b').snippet?.text).not.toMatch(/name: [ab]\b/);
});

test.each<[string, Remedy, OwnParts]>([
  ['a directive', remedies.appendOnly, { conf: ['appendonly yes'] }],
  ['a claim', remedies.dataClaim, {}],
  ['an fsGroup', remedies.ownVolume, { pod: { securityContext: { fsGroup: 1001 } } }],
  [
    'a spread constraint',
    remedies.spreadOverNodes,
    { pod: { topologySpreadConstraints: [{ topologyKey: 'kubernetes.io/hostname' }] } },
  ],
  ['six pods', remedies.podsForReplicas, { replicas: 9 }],
  ['masterauth', remedies.samePassword, { conf: ['requirepass a', 'masterauth a'] }],
])('%s is proposed only where it is missing', (_, snippet, parts) => {
  expect(textIn(parts, snippet)).toBeUndefined();
  expect(textIn({ isEphemeral: true }, snippet)).toBeDefined();
});

test('a limit that is to be raised is never lowered', () => {
  expect(textIn({ conf: ['maxmemory 8gb'] }, remedies.moreMemory)).toMatch(/ 16gb$/);
  expect(textIn({ conf: ['maxmemory 1gb'] }, remedies.moreMemory)).toMatch(/ 4gb$/);
  const grace = remedies.graceForHook;
  expect(textIn({ pod: { terminationGracePeriodSeconds: 90 } }, grace)).toMatch(/ 180$/);
});

test('a directive that an argument overrides is given as an argument', () => {
  const objects = ownSetup('command', { container: { args: ['--appendonly', 'no'] } });
  const { snippet } = runFix(objects, advising(remedies.appendOnly));
  const [server] = serversOf(pasted(objects, snippet as Snippet));
  expect(server?.setting('appendonly')).toMatchObject({ words: ['yes'] });
});

test('with one replica, the write fence waits for a second', () => {
  const fix = lintFix(ownSetup('command', watched(2)), 'no-write-fence');
  expect(fix?.snippet?.text).toMatch(/\nreplicas: 3$/);
  expect(fix?.summary).toContain('two replicas');
  expect(textIn(cluster(), remedies.fence)).toBeUndefined();
  expect(textIn(watched(3), remedies.fence)).toMatch(
    /\nmin-replicas-to-write 1\nrepl-diskless-sync-delay 0$/,
  );
});

test('an example does not take a wrapper’s command, whose "$@" means something else', () => {
  const example = shell('exec redis-server /conf/redis.conf "$@"');
  const textFor = (script: string, ...args: string[]) =>
    textIn({ container: { command: ['sh', '-c', script], args } }, example);
  expect(textFor('exec redis-server --hz 20')).toBe('exec redis-server --hz 20 "$@"');
  expect(textFor('exec "$@" --hz 20', 'sh', 'redis-server')).toContain(example.text);
});

test('the write fence also raises a lag of 0, which would switch it off', () => {
  const fenceFor = (...conf: string[]) => textIn({ ...watched(3), conf }, remedies.fence);
  expect(fenceFor('min-slaves-max-lag 0')).toMatch(/max-lag 10\nmin-replicas-to-write 1$/m);
  expect(fenceFor('min-replicas-to-write 2', 'min-replicas-max-lag 0')).not.toContain('to-write');
  expect(fenceFor('min-replicas-max-lag 3')).not.toContain('max-lag');
});

describe('where a script hides the settings, the advice to persist', () => {
  const adviceFor = (line: string) => {
    const script = `{ ${line}; cat /extra/*; } | tee /tmp/own.conf; exec redis-server /tmp/own.conf`;
    const container = { command: ['sh', '-c', script], args: [] };
    return runFix(
      ownSetup('command', { isEphemeral: true, container }),
      advising(remedies.appendOnly),
    );
  };

  test('has a claim for the folder that the script writes', () => {
    expect(adviceFor('echo "dir /data"').snippet?.text).toContain('volumeClaimTemplates');
  });

  test('says that appendonly alone is not enough if the folder is unknown', () => {
    expect(adviceFor('echo "dir $(pick)"').summary).toContain('also mount a claim');
  });
});

test('the replicas of another workload count for the write fence, whichever has the finding', () => {
  const fenceFor = (replicas: number, name: string) => {
    const subjects = subjectsOf([
      ...ownSetup('command', { name: 'main', conf: ['appendonly yes'] }),
      ...ownSetup('command', { name: 'copy', conf: ['replicaof main-0.main-pods 6379'], replicas }),
    ]);
    const rule = serverRules.find(({ id }) => id === 'no-write-fence');
    const server = subjects.find(({ workload }) => workload.metadata.name === name);
    if (!rule || !server) throw new Error('not found');
    const problem = { origin: server.container.origin, message: '' };
    return fixWriter(subjects)(rule, problem, server).proposal?.correction.goals;
  };
  for (const name of ['main', 'copy']) {
    expect(fenceFor(2, name)).toMatchObject([
      { name: 'min-replicas-to-write', value: '1' },
      { name: 'repl-diskless-sync-delay', value: '0' },
    ]);
    expect(fenceFor(1, name)).toBeUndefined();
  }
});

test("the same maxmemory is the master's, and a cache stays a cache", () => {
  const server = (name: string, ...conf: string[]) => ownSetup('command', { name, conf });
  const master = server('main', 'maxmemory 300mb', 'maxmemory-policy allkeys-lru');
  const proposed = (...conf: string[]) =>
    runFix([...master, ...server('copy', ...conf)], advising(remedies.sameMaxmemory), 'main')
      .snippet?.text.split('\n')
      .filter((line) => !line.startsWith('#'));
  expect(proposed('maxmemory 9mb', 'maxmemory-policy allkeys-lru')).toEqual(['maxmemory 300mb']);
  expect(proposed('maxmemory 300mb')).toEqual(['maxmemory-policy allkeys-lru']);
  expect(proposed('maxmemory 300mb', 'maxmemory-policy allkeys-lru')).toBeUndefined();
  expect(remedies.sameMaxmemory.example.text).not.toContain('noeviction');
});

test.each([
  ['--requirepass', 'hunter2'],
  ['--requirpass', 'hunter2'],
  ['--masterauth', 'hunter2'],
  ['--user', 'app', 'on', '#hunter2'],
  ['--requirepass hunter2'],
])('the password of %j is in no fact and no snippet', async (...flags) => {
  const commands = [
    ['redis-server', ...flags],
    ['sh', '-c', `redis-server ${flags.map((flag) => `'${flag}'`).join(' ')}; sleep 1`],
  ];
  for (const command of commands) {
    const objects = ownSetup('command', { ...watched(3), container: { command } });
    const facts = factsOfServers({ objects, selector: null });
    expect(facts.map(({ start }) => start)).not.toContain(null);
    expect(JSON.stringify([facts, await lintWithFixes({ objects }, {})])).not.toContain('hunter2');
  }
});

test.each([
  [{}, 'redis-server /etc/cache/cache.conf'],
  [
    { args: ['--save', '', '--requirepass', '$(WORD)'] },
    `redis-server /etc/cache/cache.conf --save "" --requirepass "\${WORD}"`,
  ],
  [
    { command: undefined, args: ['--port', '7000'] },
    'docker-entrypoint.sh redis-server --port 7000',
  ],
  [{ args: ['--requirepass', 'hunter2'] }, 'redis-server /etc/cache/cache.conf'],
])('the example of a start script starts a container with %j by %s', (container, line) => {
  const init = {
    name: 'ask',
    image: 'redis:8.0',
    command: ['sh', '-c', 'redis-cli -h a role >/run/cache/role'],
    volumeMounts: [{ name: 'run', mountPath: '/run/cache' }],
  };
  const parts = { ...watched(3), container, pod: { initContainers: [init] } };
  expect(textIn(parts, remedies.askSentinelsAtStart)).toContain(`\nset -- ${line} #`);
});
