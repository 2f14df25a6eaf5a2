import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { shippedText } from '../../../src/kube/shipped.ts';
import { asMap } from '../../../src/model/json-value.ts';
import type { TopologyName } from '../../../src/model/plan.ts';
import type { SuiteReport } from '../../../src/model/suite.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { openWorkspace, readReport, startTool } from '../../support/run-tool.ts';
import { folderOf } from '../../unit/kube/manifest-files.ts';
import { RedisProcess } from '../support/redis-process.ts';

async function scriptOf(topology: TopologyName, name: string) {
  const [config] = parseManifests(await shippedText(topology), topology);
  return String(asMap(config?.data)[name]);
}

/** The script with all its files in the working directory. */
async function localScriptOf(topology: TopologyName, name: string) {
  return (await scriptOf(topology, name)).replaceAll(/\/(conf|data|etc|run\/redis)\//g, './');
}

function sh(script: string, cwd: string, variables = {}) {
  const env = { PATH: process.env.PATH, ...variables };
  return spawnSync('sh', ['-c', script], { cwd, env, encoding: 'utf8', timeout: 120_000 });
}

describe.each([
  ['cluster-hardened', 'start.sh', ['pair-delete', 'successor-delete', 'resync-delete']],
  ['sentinel-hardened', 'redis.sh', ['reused-address']],
] as const)('%s', (topology, startScript, onlyForOthers) => {
  const flags = ['--provider', 'embedded', '--topology', topology, '--zones', '3', '--rate', '60'];

  test.concurrent('hands over without a loss, with a password that needs quoting', async () => {
    using workspace = openWorkspace();
    workspace.env.PASSWORD = String.raw`odd "pass\word' $HOME #%s&`;
    const args = [
      '--auth',
      'env:PASSWORD',
      '--failovers',
      '1',
      '--hold',
      'none',
      '--loss',
      'strict',
    ];
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, ['run', ...flags, ...args]);
    expect(exitCode, stderr + stdout).toBe(0);
    expect(readReport(workspace.reportDir).report.faults[0]?.handover).toBeTruthy();
  });

  test('passes every row of the suite that applies', { tags: 'nightly' }, async () => {
    using workspace = openWorkspace();
    using _slot = await takeRunSlot('none');
    // A suite takes longer than runTool allows.
    const { child, result } = startTool(workspace, ['suite', ...flags, '--client', 'none']);
    onTestFinished(() => void child.kill());
    const { exitCode, stdout, stderr } = await result;
    expect(exitCode, stderr + stdout).toBe(0);
    const text = readFileSync(join(workspace.reportDir, 'suite.json'), 'utf8');
    const { rows } = JSON.parse(text) as SuiteReport;
    const others = rows.filter(({ claimed, outcome }) => !claimed || outcome !== 'pass');
    expect(
      others.map(({ id }) => id),
      stdout,
    ).toEqual(['sentinel-delete', 'long-outage', ...onlyForOthers, 'all-sentinels-delete']);
    for (const { id, figures } of rows.filter((row) =>
      /delete|drain|rolling|late|reused/.test(row.id),
    )) {
      if (figures) expect(figures.lost, id).toBe(0);
    }
  });

  /** Starts the second pod with this append-only file. No peer answers, and `true` is the server. */
  async function start(
    aof: string,
    password: string,
    file = 'appendonlydir/a.1.incr.aof',
    appendOnly = 'yes',
    prelude = '',
  ) {
    const local = (name: string) => localScriptOf(topology, name);
    const folder = await folderOf({
      'common.sh': await local('common.sh'),
      hosts: '10.0.0.1 redis-1.nodes\n',
      'dump.rdb': 'of a full sync',
      'redis.conf': `appendonly ${appendOnly}\n`,
      [file]: aof,
    });
    const pod = { POD_NAME: 'redis-1', POD_IP: '10.0.0.1', REPLICAS: '3', MASTER_NAME: 'm' };
    const script = `${prelude}timeout() { :; }; sleep() { exit; }; set -- true\n${await local(startScript)}`;
    const { status, stderr } = sh(script, folder, { ...pod, REDISCLI_AUTH: password });
    const read = (name: string) =>
      existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : null;
    return { status, stderr, aof: read(file), copy: read('before-repair.aof') };
  }

  const write = '*2\r\n$4\r\nINCR\r\n$1\r\na\r\n';
  const zeros = '\0'.repeat(5000);
  test.each([
    ['cuts zeros after a write', write + zeros, write],
    ['cuts zeros inside a write', write + write.slice(0, 10) + zeros, write],
    ['empties a file of zeros', zeros, ''],
    ['leaves other damage alone', `${write}?${write}`, `${write}?${write}`],
  ])('the start script %s', async (_, before, aof) => {
    const copy = before === aof ? null : before;
    expect(await start(before, 'p')).toMatchObject({ status: 0, aof, copy });
  });

  test('the start script leaves no part of a copy for which the claim has no room', async () => {
    const full = 'cp() { echo part > "$2"; return 1; }; ';
    expect(await start(write + zeros, 'p', undefined, 'yes', full)).toEqual({
      status: 1,
      stderr: expect.stringContaining('enlarge the claim'),
      aof: write + zeros,
      copy: null,
    });
  });

  test('the start script refuses a claim with only a snapshot, unless Redis would load it', async () => {
    const stderr = expect.stringContaining('only a snapshot');
    expect(await start('REDIS', 'p', 'dump.rdb')).toMatchObject({ status: 1, stderr });
    expect(await start('REDIS', 'p', 'dump.rdb', 'no')).toMatchObject({ status: 0 });
  });

  test.each(['', 'p\n'])('the start script refuses the password %j', async (password) => {
    const stderr = expect.stringContaining('empty or has a line break');
    expect(await start('', password)).toMatchObject({ status: 1, stderr });
  });
});

describe('a pod of sentinel-hardened', () => {
  async function lastView(pod: string) {
    const folder = await folderOf({
      hosts: `10.0.0.1 ${pod}.nodes.copy.svc\n`,
      'sentinel/sentinel.conf':
        'sentinel monitor m redis-1.nodes.production.svc 6379 2\nsentinel config-epoch m 4\n',
    });
    const script = `${await localScriptOf('sentinel-hardened', 'common.sh')}\nlast_view`;
    return sh(script, folder, { POD_NAME: pod, REPLICAS: '3', REDISCLI_AUTH: 'p' });
  }

  test("looks for a copied claim's master in its own namespace", async () => {
    expect((await lastView('redis-2')).stdout).toBe('4 redis-1.nodes.copy.svc\n');
  });

  test.each([
    ['resumes as the master from its snapshot', 'REDIS', 'the master is this server'],
    ['does not resume as the master without data', '', 'waiting for the other pods'],
  ])('without an append-only file %s', async (_, snapshot, said) => {
    const folder = await folderOf({
      'common.sh': await localScriptOf('sentinel-hardened', 'common.sh'),
      hosts: '10.0.0.1 redis-0.nodes\n',
      'redis.conf': 'appendonly no\n',
      'dump.rdb': snapshot,
    });
    // Every Sentinel names this pod, no server answers, and the first pause ends the script.
    const answers = `timeout() { case $* in
      *get-master-addr-by-name*) echo redis-0.nodes ;; *'sentinel master'*) printf 'config-epoch\\n1\\n' ;; esac; }`;
    const start = await localScriptOf('sentinel-hardened', 'redis.sh');
    const script = `${answers}\nsleep() { kill $$; }; set -- true\n${start}`;
    const pod = { POD_NAME: 'redis-0', REPLICAS: '3', MASTER_NAME: 'm', REDISCLI_AUTH: 'p' };
    expect(sh(script, folder, pod).stdout).toContain(said);
  });

  test('refuses to start beyond REPLICAS', async () => {
    const stderr = expect.stringContaining('change REPLICAS');
    expect(await lastView('redis-3')).toMatchObject({ status: 1, stderr });
  });
});

test('the command in the header of cluster-hardened spreads masters and shards over the zones, once', async () => {
  const zones = new Map<RedisProcess, string>();
  for (const zone of 'aabcbc') {
    const server = await RedisProcess.start(['--cluster-enabled', 'yes']);
    onTestFinished(() => server.dispose());
    zones.set(server, zone);
  }
  const folder = await folderOf({
    'form.sh': await scriptOf('cluster-hardened', 'form.sh'),
    pods: [...zones].map(([{ port }, zone]) => `127.0.0.1:${port} ${port}-${zone}\n`).join(''),
  });
  // On loopback, the servers differ in their ports.
  const kubectl = `kubectl() { case $2 in
    pods) cat pods ;; node) echo "$3" | cut -d - -f 2 ;; -i) sed 's/:6379$//' | sh form.sh ;; esac; }`;
  const [header = ''] =
    /# +kubectl get pods.*?form\.sh/s.exec(await shippedText('cluster-hardened')) ?? [];
  const form = () => sh(`${kubectl}\n${header.replaceAll(/^#/gm, '')}`, folder);
  const { status, stdout, stderr } = form();
  expect(status, stdout + stderr).toBe(0);
  expect(form()).toMatchObject({ status: 1, stdout: expect.stringContaining('is not empty') });

  const pairs = [];
  for (const [server, zone] of zones) {
    const info = String(await server.call('INFO', 'replication'));
    const master = [...zones].find(([{ port }]) => info.includes(`master_port:${port}\r`));
    if (master) pairs.push(`${zone} copies ${master[1]}`);
  }
  expect(pairs.sort()).toEqual(['a copies c', 'b copies a', 'c copies b']);
});
