import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { stubText } from '../../../scripts/build.ts';
import { nodePin } from '../../../src/cli/launcher/pinned-node.ts';
import { folderOf } from '../kube/manifest-files.ts';

/**
 * Goal: on an old Node the command runs on the pinned one, or says why it cannot.
 * Method: the real stub and launcher, with a mock npm whose package wraps the running Node.
 */
const root = join(import.meta.dirname, '../../..');
const name = `node-${process.platform}-${process.arch}`;
const cached = `redis-k8s-chaos/${name}-24.0.0`;
const [bundle] = buildSync({
  entryPoints: [join(root, 'src/cli/launcher/launcher.ts')],
  bundle: true,
  platform: 'node',
  write: false,
}).outputFiles;

async function install({
  version = '20.0.0',
  main = 'console.log("ran")',
  npm = '',
  node = `exec '${process.execPath}' "$@"`,
  pinned = name,
}) {
  const home = await folderOf({
    'cli.cjs': stubText('runCli'),
    'index.cjs': `exports.runCli = () => { ${main} };`,
    'bundle.cjs': bundle?.text ?? '',
    'launcher.cjs': `exports.launch = (...args) => require('./bundle.cjs').launch(...args, require('./pin.json'));`,
    'version.cjs': `Object.defineProperty(process.versions, 'node', { value: '${version}' });`,
    'package/bin/node': `#!/bin/sh\n${node}\n`,
    'bin/npm': `#!/bin/sh\npwd >> ~/calls\n${npm}\ncp ~/node.tgz ${name}-24.0.0.tgz\n`,
    'project/node_modules/.bin/npm': '#!/bin/sh\nexit 1\n',
    [`project/${cached}/node`]: '',
  });
  for (const file of ['package/bin/node', 'bin/npm', 'project/node_modules/.bin/npm']) {
    chmodSync(join(home, file), 0o755);
  }
  const archive = execFileSync('tar', ['-czf', '-', 'package'], { cwd: home });
  const integrity = { [pinned]: `sha512-${createHash('sha512').update(archive).digest('base64')}` };
  writeFileSync(join(home, 'node.tgz'), archive);
  writeFileSync(join(home, 'pin.json'), JSON.stringify({ version: '24.0.0', integrity }));
  const argv = ['--require', '../version.cjs', '../cli.cjs'];
  const cwd = join(home, 'project');
  const env = { HOME: home, PATH: `${cwd}/node_modules/.bin:${home}/bin:${process.env.PATH}` };
  const [calls, cache] = [join(home, 'calls'), join(home, '.cache', cached)];
  return {
    calls: () => (existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : []),
    cache: () => (existsSync(cache) ? readdirSync(cache) : []),
    /** Runs a shell line, in which "$@" is the command. */
    run: (line = '"$@"') =>
      spawnSync('sh', ['-c', line, 'sh', process.execPath, ...argv], {
        cwd,
        env,
        encoding: 'utf8',
        timeout: 60_000,
      }),
    start: () => {
      const child = spawn(process.execPath, argv, { cwd, env, detached: true });
      onTestFinished(() => void child.kill());
      let output = '';
      child.stdout.on('data', (chunk) => {
        output += chunk;
      });
      const status = once(child, 'close').then(([code]) => code);
      return { pid: Number(child.pid), output: () => output, status };
    },
  };
}

test('the pinned Node is the one of package.json', () => {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  expect(nodePin.version).toBe(devDependencies.node);
});

test.each([
  ['18.20.0', 3, 0],
  ['22.18.0', 0, 1],
  ['22.19.0', 0, 0],
])('Node %s exits with %i after %i fetches', async (version, status, fetches) => {
  const tool = await install({ version });
  expect([tool.run().status, tool.calls().length]).toEqual([status, fetches]);
});

test('two first starts at once each say one line, and a later one fetches nothing', async () => {
  const tool = await install({ npm: 'until [ $(wc -l < ~/calls) = 2 ]; do sleep 0.01; done' });
  const both = tool.run('"$@" & "$@"; wait');
  expect(both.stdout).toBe('ran\nran\n');
  expect(both.stderr).toMatch(/^(.*fetching Node 24\.0\.0.*\n){2}$/);
  expect(tool.run()).toMatchObject({ status: 0, stdout: 'ran\n', stderr: '' });
  expect([tool.calls().length, tool.cache()]).toEqual([2, ['node']]);
});

test.each([
  ['is empty', ':'],
  ['crashes', "printf '#!/bin/sh\\nexit 139'"],
])('a cached Node that %s is fetched again', async (_name, write) => {
  const tool = await install({});
  expect(tool.run(`"$@"; ${write} > ~/.cache/${cached}/node; "$@"`).stdout).toBe('ran\nran\n');
  expect(tool.calls()).toHaveLength(2);
});

test('arguments, standard input, a named descriptor and the exit code pass through', async () => {
  const tool = await install({
    main: `const read = (file) => require('fs').readFileSync(file, 'utf8');
      console.log(JSON.stringify([read(0), read(process.argv[2]), ...process.argv.slice(3)]));
      process.exitCode = 64;`,
  });
  const { status, stdout } = tool.run(`echo b > b; echo a | "$@" /dev/fd/7 '' '$c d' 7< b`);
  expect([status, JSON.parse(stdout)]).toEqual([64, ['a\n', 'b\n', '', '$c d']]);
});

test('the current project supplies neither npm, its settings nor the cache', async () => {
  const tool = await install({ npm: '[ -z "$npm_config_registry" ] || exit 1' });
  const ran = tool.run('XDG_CACHE_HOME=. npm_execpath=npm npm_config_registry=project "$@"');
  expect(ran.stdout).toBe('ran\n');
  expect(tool.calls()).toEqual([expect.stringContaining(`/.cache/${cached}/`)]);
});

test.each([
  ['npm failed (E401)', { npm: `echo '{"code": "E401"} s3cret'; echo s3cret >&2; exit 1` }],
  ['does not have the pinned checksum', { npm: 'echo >> ~/node.tgz' }],
  ['node failed (exit code 127)', { node: 'exit 127' }],
  ['no checksum is pinned', { pinned: 'node-other' }],
])('it exits with 3 and keeps nothing: %s', async (reason, options) => {
  const tool = await install(options);
  const { status, stdout, stderr } = tool.run();
  expect([status, stdout, tool.cache()]).toEqual([3, '', []]);
  expect(stderr).toContain(reason);
  expect(stderr).toContain('needs Node 22.19 or newer; this is Node 20.0.0');
  expect(stderr).not.toContain('s3cret');
});

test('an interrupted fetch keeps nothing', async () => {
  const tool = await install({ npm: 'kill -INT $PPID; exec sleep 600' });
  expect([tool.run().status, tool.cache()]).toEqual([130, []]);
});

const waits = `process.on('SIGINT', () => console.log('SIGINT'));
  process.on('SIGWINCH', () => console.log('SIGWINCH'));
  require('./bundle.cjs').whenLauncherDies(() => { console.log('alone'); process.exit(); });
  setTimeout(() => {}, 60000);
  console.log('ready');`;

test('a signal arrives once, whether it is sent to the process group or to the launcher', async () => {
  const { pid, output, status } = (await install({ main: waits })).start();
  await expect.poll(output).toBe('ready\n');
  process.kill(-pid, 'SIGINT');
  await expect.poll(output).toContain('SIGINT');
  process.kill(pid, 'SIGWINCH');
  await expect.poll(output).toContain('SIGWINCH');
  process.kill(pid, 'SIGTERM');
  expect([await status, output()]).toEqual([143, 'ready\nSIGINT\nSIGWINCH\n']);
});

test('the command stops when its launcher is killed', async () => {
  const { pid, output, status } = (await install({ main: waits })).start();
  await expect.poll(output).toBe('ready\n');
  process.kill(pid, 'SIGKILL');
  await status;
  expect(output()).toBe('ready\nalone\n');
});
