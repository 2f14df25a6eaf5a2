/** Follows migration.md as an owner would: each command as printed, in one Bash, with kubectl or Helm. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { fix } from '../../src/api.ts';
import {
  orderedClusterWithoutAof,
  password,
  printedSteps,
  sentinelsWithoutAof,
  singleServer,
} from '../support/migration-setups.ts';
import { failedFor, patchedRepository } from '../unit/patch/repository.ts';
import { findLab, type LabCluster, openLabCluster } from './lab.ts';

const lab = findLab();
const slowly = { timeout: 180_000, interval: 1000 };
const nightly = { tags: 'nightly', timeout: 1_800_000 };
let cluster: LabCluster;
let folder: string;
let sites = 0;

/** A namespace with the set-up, and a home whose kubeconfig points at it. */
function deploy({ manifest, chart, pod, cli = 'redis-cli', oldPassword = password }) {
  const namespace = `migration-${++sites}`;
  const home = join(folder, namespace);
  mkdirSync(home);
  const env = {
    PATH: `${folder}:${process.env.PATH}`,
    HOME: home,
    KUBECONFIG: join(home, 'config'),
  };
  writeFileSync(env.KUBECONFIG, readFileSync(cluster.kubeconfig), { mode: 0o600 });
  const options = { env, encoding: 'utf8', timeout: 300_000 };
  const kubectl = (words, input = '') =>
    execFileSync('kubectl', words.split(' '), { ...options, input, stdio: 'pipe' });
  kubectl(`config set-context --current --namespace ${namespace}`);
  kubectl(`create namespace ${namespace}`);
  onTestFinished(() => kubectl(`delete namespace ${namespace} --wait=false`));
  const helm = (...words) => spawnSync('helm', words, { ...options, cwd: home });
  if (chart) {
    cpSync(join(import.meta.dirname, '../fixtures/migration', chart), join(home, 'old/store'), {
      recursive: true,
    });
    expect(helm('install', 'store', 'old/store')).toMatchObject({ status: 0 });
  } else kubectl('apply -f -', manifest);
  const site = {
    home,
    env,
    kubectl,
    helm,
    password: oldPassword,
    ask(commands, target = pod ?? 'service/kv') {
      const script = `read -r REDISCLI_AUTH; export REDISCLI_AUTH; ${cli} -c`;
      const input = `${[site.password, ...commands].join('\n')}\n`;
      return spawnSync('kubectl', ['exec', '-i', target, '-c', 'redis', '--', 'sh', '-c', script], {
        ...options,
        input,
      })
        .stdout.split(/\r?\n/)
        .filter((line) => line !== '' && !line.startsWith('-> Redirected'));
    },
  };
  return site;
}

const library = String.raw`FUNCTION LOAD "#!lua name=shop\nredis.register_function{function_name='answer', callback=function() return 42 end, flags={'no-writes'}}"`;

/** Each row has a write, the read that shows it, and the reply to that read. */
function dataRows({ isCluster, hasFunctions = true }) {
  const keys = (prefix) =>
    Array.from({ length: 30 }, (_, at) => [
      `SET ${prefix}${at} v${at}`,
      `GET ${prefix}${at}`,
      `v${at}`,
    ]);
  return [
    ...(hasFunctions ? [[library, 'FCALL_RO answer 0', '42']] : []),
    ...keys('a'),
    [String.raw`SET "bin\x00\xff" binary`, String.raw`GET "bin\x00\xff"`, 'binary'],
    ['SET session s EX 90000', `EVAL "return redis.call('ttl', KEYS[1]) > 80000" 1 session`, '1'],
    ...(isCluster ? [] : [['SELECT 1', 'SELECT 1', 'OK'], ...keys('b')]),
  ];
}

/** With `causes`, the patch is that of a failed run. */
async function patchOf({ manifest, chart, causes, only }, home) {
  if (chart) {
    const root = join(home, 'new');
    cpSync(join(home, 'old'), root, { recursive: true });
    execFileSync('git', ['init', '-q', root]);
    const reportDir = join(home, 'report');
    const { procedure, patch } = await fix({
      chart: join(root, 'store'),
      lintOnly: true,
      reportDir,
    });
    execFileSync('git', ['-C', root, 'apply', patch.path]);
    return { markdown: readFileSync(procedure.path, 'utf8') };
  }
  if (causes) {
    const { patch, applied } = await patchedRepository(
      { 'redis.yaml': manifest },
      failedFor(...causes),
    );
    return { markdown: patch.migration, patched: (await applied())['redis.yaml'] };
  }
  const manifests = join(home, 'redis.yaml');
  writeFileSync(manifests, manifest);
  execFileSync('git', ['init', '-q', home]);
  const { procedure, patch } = await fix({
    manifests,
    only,
    lintOnly: true,
    reportDir: join(home, 'report'),
  });
  execFileSync('git', ['-C', home, 'apply', patch.path]);
  return {
    markdown: readFileSync(procedure.path, 'utf8'),
    patched: readFileSync(manifests, 'utf8'),
  };
}

function openTerminal(env) {
  const bash = spawn('bash', [], { env, detached: true });
  onTestFinished(() => process.kill(-bash.pid));
  const lines = createInterface({ input: bash.stdout })[Symbol.asyncIterator]();
  bash.stdin.write('exec 2>&1\n');
  return async (commands) => {
    bash.stdin.write(`${commands}\necho END-OF-STEP\n`);
    const output = [];
    for (
      let line = await lines.next();
      !line.done && !line.value.endsWith('END-OF-STEP');
      line = await lines.next()
    )
      output.push(line.value);
    return output;
  };
}

async function prepare(setup) {
  const site = deploy(setup);
  const { markdown, patched } = await patchOf(setup, site.home);
  expect(markdown).not.toContain(password);
  await expect.poll(() => site.ask(['PING']), slowly).toEqual(['PONG']);
  const master = await setup.failOver?.(site);
  // An old snapshot is there, as in production.
  site.ask(['SAVE'], master);
  const rows = dataRows(setup);
  const write = () =>
    site.ask(
      rows.map(([command]) => command),
      master,
    );
  const read = () =>
    site.ask(
      rows.map((row) => row[1]),
      master,
    );
  const data = rows.map((row) => row[2]);
  // A new cluster refuses writes for a moment, although its replicas are linked.
  await expect.poll(() => write() && read(), slowly).toEqual(data);
  const paste = openTerminal(site.env);
  const { oldPassword = password } = setup;
  /** @returns the steps that did not end with their line, each with its output */
  const follow = async (steps, { goesOn = false, helmFlags = [] } = {}) => {
    const failed = [];
    for (const { title, commands, expected, isWayBack } of steps) {
      if (setup.chart && /^(Apply|Run the skipped hooks)/.test(title)) {
        const flags = [...helmFlags, ...(title.endsWith('without hooks') ? ['--no-hooks'] : [])];
        const { status, stderr } = site.helm(
          'upgrade',
          'store',
          isWayBack ? 'old/store' : 'new/store',
          ...flags,
        );
        if (status !== 0) return [...failed, { title, output: [stderr] }];
      } else if (title.startsWith('Apply')) {
        site.kubectl('apply -f -', isWayBack ? setup.manifest : patched);
        site.password = isWayBack ? oldPassword : password;
      }
      if (commands === undefined) continue;
      const output = await paste(
        title === 'Enter the password' ? `${commands}\n${oldPassword}` : commands,
      );
      expect(output.join()).not.toContain(password);
      if (output.at(-1) !== expected) failed.push({ title, output });
      if (failed.length > 0 && !goesOn) break;
    }
    return failed;
  };
  const { forward, back } = Object.groupBy(printedSteps(markdown), (one) =>
    one.isWayBack ? 'back' : 'forward',
  );
  const copies = () =>
    globSync(join(site.home, 'redis-copy.*/*.rdb')).map((file) => readFileSync(file, 'latin1'));
  return { site, forward, back, follow, read, data, copies };
}

/** @returns the promoted pod */
async function promote(site, pods, command) {
  const linked = () =>
    pods.filter((pod) => site.ask(['INFO replication'], pod).includes('master_link_status:up'));
  const count = pods.length === 6 ? 3 : 2;
  await expect.poll(linked, slowly).toHaveLength(count);
  const replicas = linked();
  await expect.poll(() => command(replicas[0]), slowly).toContain('OK');
  const promoted = () => replicas.find((pod) => site.ask(['ROLE'], pod)[0] === 'master');
  await expect.poll(promoted, slowly).toBeDefined();
  await expect.poll(linked, slowly).toHaveLength(count);
  return promoted();
}

const podsOf = (name, count) => Array.from({ length: count }, (_, at) => `${name}-${at}`);
const sentinels = {
  manifest: sentinelsWithoutAof(),
  only: ['persistence-off', 'pods-not-spread'],
  pod: 'redis-0',
  failOver: (site) =>
    promote(site, podsOf('redis', 3), () =>
      site.kubectl('exec redis-1 -c sentinel -- redis-cli -p 26379 sentinel failover mymaster'),
    ),
};
const underShell = {
  command: [
    'sh',
    '-c',
    'echo starting\nredis-server /conf/redis.conf --requirepass "$PASS"\necho stopped\n',
  ],
  args: undefined,
};
const onEmptyDir = (image, ...config) =>
  singleServer({ kind: 'StatefulSet', image, volume: 'emptyDir', config });
const noPods =
  'apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: none}\nspec: {hard: {pods: 0}}\n';
const [restore, turnOnAof] = ['Restore the copy', 'Turn on appendonly in the running servers'];

/** `protection` is the step without which the data is lost, and `guard` the first check to notice. */
const setups = [
  {
    name: 'a Deployment without a volume gets a claim',
    manifest: singleServer({ config: ['appendonly yes'] }),
    protection: restore,
    guard: 'Compare every database',
  },
  {
    name: 'a Deployment whose shell keeps SIGTERM becomes a StatefulSet',
    manifest: singleServer({ volume: 'claim', config: ['save 900 1'], container: underShell }),
    protection: 'Save',
    guard: 'Check that nothing has been written since',
  },
  {
    name: 'a single server gets appendonly',
    manifest: singleServer({ kind: 'StatefulSet', volume: 'claim', config: ['save ""'] }),
    protection: turnOnAof,
    guard: 'Check that appendonly is still on',
  },
  {
    name: 'a server gets its real password and still no volume',
    manifest: singleServer({
      config: ['requirepass $(PASS)'],
      container: { args: ['/conf/redis.conf'] },
    }),
    oldPassword: '$(PASS)',
    protection: restore,
    guard: 'Compare every database',
  },
  {
    name: 'Redis 6.0 gets a claim',
    manifest: onEmptyDir('redis:6.0', 'appendonly yes'),
    hasFunctions: false,
  },
  {
    name: 'Redis 7.0 without CONFIG gets a claim',
    manifest: onEmptyDir(
      'redis:7.0',
      'save 900 1',
      'dbfilename kv.rdb',
      'rename-command CONFIG ""',
    ),
  },
  {
    name: 'Valkey gets a claim',
    manifest: onEmptyDir('valkey/valkey:8.1', 'appendonly yes'),
    cli: 'valkey-cli',
  },
  { name: 'servers with Sentinels get appendonly', ...sentinels },
  {
    name: 'a cluster gets appendonly and a parallel start',
    manifest: orderedClusterWithoutAof(),
    causes: ['ordered-start-deadlock', 'master-restarted-empty'],
    isCluster: true,
    pod: 'redis-cluster-0',
    failOver: (site) =>
      promote(site, podsOf('redis-cluster', 6), (pod) => site.ask(['CLUSTER FAILOVER'], pod)),
    protection: turnOnAof,
    guard: 'Check that appendonly is still on',
  },
];

const configInSecret = {
  name: 'a server with its configuration in a Secret gets appendonly',
  manifest: singleServer({
    kind: 'StatefulSet',
    volume: 'claim',
    config: ['# appendonly yes', 'save ""'],
  })
    .replace(/kind: ConfigMap\n(.*?name: )kv\ndata:/s, 'kind: Secret\n$1conf\nstringData:')
    .replace(/configMap:\s+name: kv/, 'secret: {secretName: conf}'),
};

describe.skipIf(lab.missing !== null)(
  `a printed migration${lab.missing ? `: ${lab.missing}` : ''}`,
  () => {
    beforeAll(async () => {
      cluster = await openLabCluster(lab);
      folder = mkdtempSync(join(tmpdir(), 'rkc-migration-'));
      const node = `${cluster.context.replace(/^kind-/, '')}-control-plane`;
      const program = execFileSync('docker', ['exec', node, 'sh', '-c', 'command -v kubectl'], {
        encoding: 'utf8',
      });
      execFileSync('docker', ['cp', '-L', `${node}:${program.trim()}`, join(folder, 'kubectl')]);
    });
    afterAll(async () => {
      await cluster?.close();
      if (folder) rmSync(folder, { recursive: true });
    });

    for (const setup of setups) {
      test(`keeps all data, also on the way back: ${setup.name}`, nightly, async () => {
        const { forward, back, follow, read, data, copies } = await prepare(setup);
        const copied = forward.findIndex(({ title }) => title.startsWith('Copy')) + 1;
        expect(await follow(forward.slice(0, copied))).toEqual([]);
        const taken = copies();
        for (const steps of [forward.slice(copied), back]) {
          expect(await follow(steps)).toEqual([]);
          expect(read()).toEqual(data);
        }
        // A new terminal does not know the copy.
        const step = back.find(({ title }) => title === restore) ?? back.at(-2);
        expect(await follow([{ ...step, commands: `copy=\n${step.commands}` }])).toHaveLength(1);
        expect(read()).toEqual(data);
        expect(taken.join()).toContain('binary');
        expect(copies()).toEqual(taken);
      });
    }

    for (const setup of setups.filter(({ protection }) => protection)) {
      test(
        `loses data without "${setup.protection}", and says so: ${setup.name}`,
        nightly,
        async () => {
          const { site, forward, follow, read } = await prepare(setup);
          const failed = await follow(
            forward.filter(({ title }) => title !== setup.protection),
            { goesOn: true },
          );
          expect(failed[0]?.title).toBe(setup.guard);
          expect(site.ask(['PING'])).toEqual(['PONG']);
          expect(read().filter((reply) => /^v\d+$/.test(reply)).length).toBeLessThan(30);
        },
      );
    }

    test(
      'stops at a cut copy and at a late write, and stays in its namespace',
      nightly,
      async () => {
        const { site, forward, back, follow, read, data } = await prepare(setups[0]);
        const named = (start) => forward.find(({ title }) => title.startsWith(start));
        const [copy, quiet] = [named('Copy'), named('Check that nothing')];
        expect(await follow(forward.slice(0, forward.indexOf(copy)))).toEqual([]);

        const cut = {
          ...copy,
          commands: copy.commands.replace('cat "$file"', 'head -c 99 "$file"'),
        };
        const refused = [
          cut,
          named('Delete'),
          back[0],
          back.find(({ title }) => title === restore),
        ];
        expect(await follow(refused, { goesOn: true })).toHaveLength(refused.length);
        expect(read()).toEqual(data);

        expect(await follow([copy, quiet])).toEqual([]);
        site.ask(['DEL session']);
        expect(await follow([named('Compare')])).toEqual([]);
        site.ask(['SET late 1', 'SAVE']);
        expect(await follow([quiet])).toHaveLength(1);

        site.kubectl('config set-context --current --namespace default');
        expect(await follow([named('Check who')])).toEqual([]);
      },
    );

    const upTo = (steps, start) => steps.findIndex(({ title }) => title.startsWith(start));
    const titles = (failed) => failed.map(({ title }) => title);
    const arrival = 'Check that the patch has arrived';

    test(
      'with Helm, runs a hook that needs Redis after the restore, in both directions',
      nightly,
      async () => {
        const { site, forward, back, follow, read, data } = await prepare({
          chart: 'hook',
          pod: 'service/store-redis',
        });
        const applied = upTo(forward, 'Apply');
        expect(await follow(forward.slice(0, applied))).toEqual([]);
        const withHooks = await follow([{ title: 'Apply the change' }]);
        expect(withHooks[0].output.join()).toContain('pre-upgrade hooks failed');

        for (const steps of [forward.slice(applied), back]) {
          const skipped = upTo(steps, 'Run the skipped hooks');
          expect(await follow(steps.slice(0, skipped))).toEqual([]);
          expect(titles(await follow(steps.slice(skipped + 1)))).toEqual([
            'Check that the hooks have run',
          ]);
          expect(site.ask(['GET schema'])).toEqual([]);
          expect(await follow(steps.slice(skipped))).toEqual([]);
          expect([site.ask(['GET schema']), read()]).toEqual([['migrated'], data]);
        }
        site.kubectl('rollout restart deployment/store-redis');
        site.kubectl('rollout status deployment/store-redis');
        const [restarted] = await follow([back.at(-2)]);
        expect(restarted.output).toContain('Redis has restarted');
      },
    );

    test(
      'with Helm, stops where --reuse-values has dropped the patch, and its advice works',
      nightly,
      async () => {
        const { site, forward, back, follow, read, data } = await prepare({
          chart: 'claim',
          pod: 'store-redis-0',
          cli: 'valkey-cli',
        });
        const [reusing, resetting] = ['--reuse-values', '--reset-then-reuse-values'].map(
          (flag) => ({ helmFlags: [flag] }),
        );
        const [missed] = await follow(forward, reusing);
        expect(missed).toEqual({
          title: arrival,
          output: expect.arrayContaining([
            expect.stringMatching(/^differs: .*volumeClaimTemplates/),
          ]),
        });

        expect(
          await follow([back[0], ...forward.slice(upTo(forward, 'Apply'))], resetting),
        ).toEqual([]);
        site.kubectl('delete pod store-redis-0');
        await expect.poll(read, slowly).toEqual(data);

        expect(titles(await follow(back, reusing))).toEqual([
          'Check that the old files have arrived',
        ]);
        expect(await follow(back, resetting)).toEqual([]);
        expect(read()).toEqual(data);
      },
    );

    for (const setup of [...setups, configInSecret]) {
      test(`tells the live old files from the patched ones: ${setup.name}`, nightly, async () => {
        const site = deploy({ manifest: `${noPods}---\n${setup.manifest}` });
        const { markdown, patched } = await patchOf(setup, site.home);
        const [define, ...steps] = printedSteps(markdown);
        const [isPatched, isOld] = steps.filter(({ title }) => title.endsWith('arrived'));
        const paste = openTerminal(site.env);
        await paste(define.commands);
        const differs = expect.stringMatching(/^differs: /);
        expect(await paste(isOld.commands)).toEqual([isOld.expected]);
        expect((await paste(isPatched.commands)).at(-1)).toEqual(differs);
        site.kubectl('delete statefulset,deployment --all');
        site.kubectl('apply -f -', patched);
        expect(await paste(isPatched.commands)).toEqual([isPatched.expected]);
        expect((await paste(isOld.commands)).at(-1)).toEqual(differs);
      });
    }

    test('only takes a copy of each pod where no procedure fits', nightly, async () => {
      const manifest = sentinels.manifest.replace(
        'podManagementPolicy',
        'updateStrategy: {type: OnDelete}\n  $&',
      );
      const { forward, back, follow, read, data, copies } = await prepare({
        ...sentinels,
        manifest,
      });
      expect(titles(await follow(forward))).toEqual([arrival]);
      expect([back, read()]).toEqual([undefined, data]);
      expect(copies().map((copy) => copy.includes('binary'))).toEqual([true, true, true]);
    });
  },
);
