import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { fix } from '../../../src/api.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { readInput } from '../../../src/fix/input.ts';
import { Patching } from '../../../src/fix/patching.ts';
import { disposableQuestions } from '../../../src/fix/questions.ts';
import { fixResultLines } from '../../../src/fix/text.ts';
import { openDraft } from '../../../src/patch/draft.ts';
import { runProposals } from '../../../src/patch/run-proposals.ts';
import { plainText } from '../../../src/report/text/terminal-lines.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { printedSteps, singleServer } from '../../support/migration-setups.ts';
import { releasedFiles, shapeOf } from '../cli/released-fixture.ts';
import { failedFor, patchedRepository } from '../patch/repository.ts';

function repository(text) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'rkc-cure-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  execFileSync('git', ['init', '-q', root], { stdio: 'pipe' });
  const manifests = join(root, 'redis.yaml');
  writeFileSync(manifests, text);
  return { manifests, reportDir: join(root, 'report') };
}

const fixed = (text, options = {}) => fix({ ...repository(text), lintOnly: true, ...options });
const added = (patch) => (patch?.diff.match(/^\+(?!\+\+).*/gm) ?? []).join('\n');
const whyLeft = ({ left }, id) => left.find((one) => one.id === id)?.whyLeft;
const afterFailure = async (text, cause) =>
  (await patchedRepository({ 'redis.yaml': text }, failedFor(cause))).patch;
const fixture = (name) =>
  readFileSync(new URL(`../../fixtures/fix/${name}`, import.meta.url), 'utf8');
const server = (more) =>
  singleServer({ kind: 'StatefulSet', image: 'redis:7.0', volume: 'emptyDir', ...more });

describe('the cure', () => {
  const text = server({ config: ['appendonly yes', 'appendfsync no'] });

  test('has its own patch, leads the screen and states its cost', async () => {
    const result = await fixed(text);
    const { cure, patch } = result;
    expect(added(patch)).toMatch(/everysec.*volumeClaimTemplates/s);
    expect(added(cure)).toContain('volumeClaimTemplates');
    expect(added(cure)).not.toContain('everysec');
    execFileSync('git', ['-C', patch.root, 'apply', cure.path]);
    expect(plainText(fixResultLines(result))).toMatch(
      /^PASS.*\nCure\n.*\n {2}cost: kv gets 1Gi of claims.*\nHardening\n.*has not run alone/s,
    );
  });

  test('is the whole patch with --only cure, and is left out by another id', async () => {
    const { patch, cure, left } = await fixed(text, { only: ['cure'] });
    expect([patch.diff, left.map(({ id }) => id)]).toEqual([cure.diff, ['aof-never-synced']]);
    const other = await fixed(text, { only: ['aof-never-synced'] });
    expect([added(other.patch), other.cure, other.verdict]).toEqual([
      '+    appendfsync everysec',
      null,
      'fail',
    ]);
  });

  test('turns on appendonly for a replica with a claim too', async () => {
    const replica = server({ volume: 'claim', config: ['replicaof MASTER 6379'] })
      .replaceAll('kv', 'copy')
      .replace('MASTER', 'kv');
    const files = { 'a.yaml': server({ volume: 'claim' }), 'b.yaml': replica };
    const { applied } = await patchedRepository(files, failedFor('restarted-from-older-files'));
    const patched = expect.stringContaining('appendonly');
    expect(await applied()).toMatchObject({ 'a.yaml': patched, 'b.yaml': patched });
  });

  test('keeps every field of the fix.json of 1.8.0, with its type', async () => {
    const released = JSON.parse(releasedFiles('4fc3ec93-json')['fix.json']);
    expect(await fixed(text)).toEqual(shapeOf(released));
  });
});

test.each([
  { setup: {}, asks: true },
  { setup: { config: ['save ""'] }, asks: true },
  { setup: { config: ['save 60 1'] }, asks: false },
  { setup: { config: ['appendonly yes'] }, asks: false },
  { setup: { config: ['save ""'], volume: 'claim' }, asks: false },
])(
  'a loss on a server with $setup asks whether the data is disposable: $asks',
  async ({ setup, asks }) => {
    const { manifests, reportDir } = repository(server(setup));
    const { signal } = new AbortController();
    const input = await readInput(
      parseArguments(['fix', '--manifests', manifests, '--report-dir', reportDir]),
      signal,
    );
    const draft = await openDraft(input.plan, input.source.where, signal);
    onTestFinished(draft.remove);
    const patching = new Patching(input, draft);
    const remedy = { id: 'append-only', servers: [{ workload: 'kv', container: 'redis' }] };
    const checks = failedFor('only-copy-not-persisted').map((one) => ({ ...one, fix: { remedy } }));
    await patching.extend({
      causes: ['only-copy-not-persisted'],
      propose: (objects) =>
        runProposals({ checks }, factsOfServers({ objects, selector: null }), null),
    });
    expect(patching.cure.diff).not.toBe('');
    const questions = disposableQuestions(patching);
    expect(questions).toHaveLength(Number(asks));
    for (const question of questions) {
      const plan = join(draft.root, 'plan.yaml');
      writeFileSync(plan, question.split('\n')[1]);
      const answered = await readInput(
        parseArguments(['fix', plan, '--manifests', manifests, '--report-dir', reportDir]),
        signal,
      );
      expect(answered.plan.assert.loss).toBe('any');
    }
  },
);

describe("the owner's decision", () => {
  test.each([
    { id: 'no-room-for-fork', cost: 'a memory limit of 2Gi', line: 'memory: 2Gi' },
    { id: 'claim-too-small', cost: 'a claim of', line: 'storage:' },
  ])('$id is a question until --only names it', async ({ id, cost, line }) => {
    const container = { resources: { limits: { memory: '1100Mi' } } };
    const text = server({
      volume: 'claim',
      config: ['appendonly yes', 'maxmemory 1gb'],
      container,
    });
    const asked = await fixed(text);
    expect([asked.patch, whyLeft(asked, id)]).toEqual([null, expect.stringContaining(cost)]);
    expect(added((await fixed(text, { only: [id] })).patch)).toContain(line);
  });

  test('a new claim goes in with the question of the user id, and does not pass', async () => {
    const result = await fixed(server({ image: 'redis:8', config: ['appendonly yes'] }), {
      only: ['cure'],
    });
    expect(added(result.patch)).toContain('volumeClaimTemplates');
    expect(added(result.patch)).not.toContain('999');
    expect(whyLeft(result, 'entrypoint-skips-chown')).toContain('OpenShift');
    expect(plainText(fixResultLines(result))).toMatch(
      /^INCONCLUSIVE: .*?\n\nAnswer this first\n {2}Does the new claim of kv work/s,
    );
  });

  test("a new claim gets the fsGroup of the owner's own user", async () => {
    const container = { securityContext: { runAsUser: 1001 } };
    const { cure } = await fixed(server({ config: ['appendonly yes'], container }));
    expect(added(cure)).toContain('fsGroup: 1001');
  });

  const starting = (script, more = {}) =>
    server({
      container: {
        command: ['sh', '-c', `${script}\nexec redis-server /conf/redis.conf\n`],
        args: undefined,
      },
      ...more,
    });

  test.each([
    { script: 'rm -f /data/init.log', isPatched: true },
    { script: 'cp /conf/redis.conf /data/; chown -R 999 /data', isPatched: true },
    { script: '[ -e /data/dump.rdb ] || cp /backup/dump.rdb /data/', isPatched: false },
    { script: 'restic restore latest --target=/data', isPatched: false },
    { script: 'gunzip < /backup/last.gz > /data/dump.rdb', isPatched: false },
  ])('a loss after "$script" gets appendonly: $isPatched', async ({ script, isPatched }) => {
    expect(
      added(await afterFailure(starting(script), 'only-copy-not-persisted')).includes('appendonly'),
    ).toBe(isPatched);
  });

  test.each([
    { command: ['chown', '-R', '999', '/data'], isPatched: true },
    { command: ['/scripts/prepare.sh'], isPatched: false },
    { command: ['tar', 'xzf', 'latest.tgz', '-C', '/'], isPatched: false },
  ])(
    'an init container with $command leaves room for appendonly: $isPatched',
    async ({ command, isPatched }) => {
      const initContainers = [
        {
          name: 'init',
          image: 'tools',
          command,
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ];
      const { patch } = await fixed(
        server({ volume: 'claim', config: ['save ""'], initContainers }),
      );
      expect(patch !== null).toBe(isPatched);
    },
  );

  test('a start that copies in a snapshot has no tested migration', async () => {
    const { procedure } = await fixed(
      starting('cp /seed/dump.rdb /data/', { config: ['save 60 1'] }),
    );
    expect(procedure.isTested).toBe(false);
  });

  test('a claim that another workload uses does not get the live data', async () => {
    const text = singleServer({ volume: 'claim', config: ['appendonly yes'] }).replace(
      'mountPath: /data',
      'mountPath: /backup',
    );
    const pod =
      '{restartPolicy: Never, containers: [{name: a, image: tools}], volumes: [{name: b, persistentVolumeClaim: {claimName: kv}}]}';
    const job = `---\n{apiVersion: batch/v1, kind: Job, metadata: {name: prune}, spec: {template: {spec: ${pod}}}}\n`;
    expect(added((await fixed(text)).patch)).toContain('mountPath: /data');
    expect(whyLeft(await fixed(text + job), 'claim-beside-data')).toContain('Job prune uses too');
  });

  test('a start that may remove the data is a question, unless a run can decide', async () => {
    const text = starting('rm -f "$OLD"', { volume: 'claim', config: ['save ""'] });
    expect(whyLeft(await fixed(text), 'persistence-off')).toContain('may remove its files');
    expect(added(await afterFailure(text, 'only-copy-not-persisted'))).toContain('appendonly');
  });
});

describe('all changes fit the final state', () => {
  test('more Sentinels get their quorum, and the script asks all of them', async () => {
    const text = fixture('one-sentinel.yaml');
    const asked = await fixed(text);
    const { id } = asked.left.find((one) => one.whyLeft?.includes('3 pods'));
    const only = [id, ...asked.changes.flatMap(({ findings }) => findings.map((one) => one.id))];
    const lines = added((await fixed(text, { only })).patch);
    expect(lines).toMatch(/sentinel monitor .* 2$/m);
    expect(lines).toMatch(/for host in watch-0\S* watch-1\S* watch-2/);
  });

  test('a Deployment that becomes a StatefulSet gets no strategy first', async () => {
    const { patch, left } = await fixed(
      singleServer({ image: 'redis:7.0', volume: 'claim', config: ['save 900 1'] }),
    );
    expect([added(patch), left]).toEqual(['+kind: StatefulSet\n+  serviceName: kv', []]);
  });

  test('every announced name resolves in other namespaces', async () => {
    const text = fixture('replicas-apart.yaml');
    const short = text.replaceAll('.shop.svc.cluster.local', '');
    const names = async (manifest) =>
      added(await afterFailure(manifest, 'server-listed-twice'))
        .match(/(?<=announce-ip |monitor main ).*/g)
        ?.sort();
    expect(await names(text)).toEqual([
      '"$(hostname -f)"',
      '"$HOSTNAME.kv.shop.svc.cluster.local"',
    ]);
    expect(await names(short)).toEqual([
      '"$(hostname -f)"',
      '"$HOSTNAME.kv.shop.svc"',
      'kv-0.kv.shop.svc 6379 2',
    ]);
    expect(await names(short.replaceAll('  namespace: shop\n', ''))).toBeUndefined();
  });
});

describe('a migration', () => {
  const titlesOf = ({ procedure }) =>
    printedSteps(readFileSync(procedure.path, 'utf8')).flatMap(({ title, isWayBack }) =>
      isWayBack ? [] : title,
    );

  test('is one procedure for several changes, in fix.json too', async () => {
    const container = { args: ['/conf/redis.conf'] };
    const result = await fixed(
      server({ config: ['appendonly yes', 'requirepass $(PASS)'], container }),
    );
    const titles = titlesOf(result);
    expect(result.migrations).toHaveLength(2);
    expect(titles.map((title) => title.split(' ')[0]).join(' ')).toBe(
      'Define Enter Check Check Suspend Stop Save Copy Check Check Delete Apply Check Wait Check Restore Compare Start',
    );
    const inJson = result.migrations.flatMap(({ steps }) =>
      steps.map((step) => step.split('.')[0]),
    );
    expect(inJson.filter((title) => titles.includes(title))).toEqual(titles);
  });

  test('is needed to restart an only server without a claim, unless its data may be lost', async () => {
    const text = server({ config: ['daemonize yes'] });
    expect(titlesOf(await fixed(text))).toContain('Restore the copy');
    const cache = await fixed(text, { loss: 'any' });
    expect([cache.migrations, cache.procedure]).toEqual([[], null]);
    expect(existsSync(join(cache.patch.root, 'report/migration.md'))).toBe(false);
  });

  test('is needed for a master that keeps no data, and neither it nor a claim for its plain replica', async () => {
    const replica = (...config) =>
      server({ config: ['replicaof MASTER 6379', ...config] })
        .replaceAll('kv', 'copy')
        .replace('MASTER', 'kv');
    const both = (own, ofReplica) => `${server({ config: own })}---\n${replica(...ofReplica)}`;
    const reasons = async (text) =>
      (await fixed(text, { only: ['server-daemonizes'] })).migrations.map(({ reason }) => reason);
    expect(await reasons(both(['daemonize yes'], []))).toEqual([
      expect.stringContaining('kv: the rollout restarts a master'),
    ]);
    expect(await reasons(both([], ['daemonize yes']))).toEqual([]);
    const { report } = await afterFailure(both([], []), 'master-restarted-empty');
    expect(report.costs).toEqual([expect.stringMatching(/^kv gets/)]);
  });

  test('without a tested procedure has its traps, a copy and the check for the patch', async () => {
    const result = await fixed(fixture('sentinel-deployment.yaml'));
    expect(result.procedure.isTested).toBe(false);
    expect(readFileSync(result.procedure.path, 'utf8')).toContain(
      'A new Sentinel believes its file',
    );
    expect(titlesOf(result).filter((title) => !/^(Define|Enter)/.test(title))).toEqual([
      'Save',
      'Copy the data out of the cluster',
      'Check that the patch has arrived',
    ]);
  });
});
