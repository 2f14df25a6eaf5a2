import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  entrypoints,
  onlyProgram,
} from '../../../../src/provider/embedded/agent/image/entrypoints.ts';
import { redisExporter } from '../../../../src/provider/embedded/agent/image/exporter-stand-in.ts';
import { launcherScript } from '../../../../src/provider/embedded/agent/image/launcher.ts';
import {
  hostLookups,
  localServer,
  stepDown,
} from '../../../../src/provider/embedded/agent/image/stand-ins.ts';
import {
  youngerOptions,
  youngerOptionsIn,
} from '../../../../src/provider/embedded/agent/image/younger-options.ts';

/**
 * Goal: each entry point runs what the public image's own would run.
 * Method: the script itself, in a folder of programs that only say how they were called.
 */
let bin: string;
let data: string;

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), 'entrypoint-'));
  bin = join(folder, 'bin');
  data = join(folder, 'data');
  for (const one of [bin, data]) mkdirSync(one);
});
afterEach(() => rmSync(join(bin, '..'), { recursive: true }));

const scriptOf = (image: keyof typeof entrypoints, canChangeUser = true) =>
  launcherScript(entrypoints[image], canChangeUser);

const say = `#!/bin/sh\necho "RAN \${0##*/} $*"\n`;

function program(name: string, text = say): void {
  writeFileSync(join(bin, name), text);
  chmodSync(join(bin, name), 0o755);
}

/** Everything it said; the last line is what was run. */
function run(script: string, args: readonly string[], env: Record<string, string> = {}): string {
  program('docker-entrypoint.sh', script);
  const { stdout } = spawnSync(join(bin, 'docker-entrypoint.sh'), args, {
    cwd: data,
    encoding: 'utf8',
    env: { PATH: `${bin}:/usr/bin:/bin`, ...env },
  });
  return stdout.trim();
}

const ranLast = (text: string) => /RAN (.*)$/.exec(text)?.[1] ?? text;

/** A world in which we are root, and whoever changes that is told. */
function asRoot(capabilities: string): void {
  program('id', `#!/bin/sh\necho \${FAKE_UID-0}\n`);
  program(
    'setpriv',
    `#!/bin/sh
case "$1" in --dump) echo 'Capability bounding set: ${capabilities}'; exit ;; esac
while [ "\${1#--}" != "$1" ]; do
  [ "$1" = -- ] && { shift; break; }
  all="$all $1"; shift
done
[ "$1" = test ] && exec test -e "$3.usable"
echo "BECAME$all"
FAKE_UID=999 exec "$@"
`,
  );
  // its user is not one of this machine
  program(
    'find',
    '#!/bin/sh\ncase "$*" in *-user*) printf ".\\0" ;; *) exec /usr/bin/find "$@" ;; esac\n',
  );
  program('chown', '#!/bin/sh\necho "CHOWN $*"\n');
}

describe.each([
  ['redis before 8', scriptOf('redisBefore8'), 'redis-server'],
  ['redis from 8 on', scriptOf('redis'), 'redis-server'],
  ['valkey', scriptOf('valkey'), 'valkey-server'],
])('%s', (_, script, server) => {
  beforeEach(() => {
    for (const name of [server, 'other']) program(name);
    program('id', '#!/bin/sh\necho 1000\n');
  });

  it.each([
    ['options', ['--port', '1'], `${server} --port 1`],
    ['a configuration', ['/a/redis.conf', '--port', '1'], `${server} /a/redis.conf --port 1`],
    ['the server', [server, 'x'], `${server} x`],
    ['another program', ['other', 'a b', '-c'], 'other a b -c'],
  ])('runs %s', (__, args, expected) => {
    expect(ranLast(run(script, args))).toBe(expected);
  });

  it('narrows the usual umask only', () => {
    program('other', '#!/bin/sh\necho "RAN $(umask)"\n');
    expect(ranLast(run(`#!/bin/sh\numask 0022\n${script}`, ['other']))).toBe('0077');
    expect(ranLast(run(`#!/bin/sh\numask 0002\n${script}`, ['other']))).toBe('0002');
  });

  it('becomes the user as root with the server, not with another program', () => {
    asRoot('chown,setgid,setuid');
    const user = server.replace('-server', '');
    expect(run(script, [server])).toContain(`CHOWN ${user} .`);
    const became = run(script, [server]);
    expect(became).toMatch(new RegExp(`BECAME --reuid=${user} --regid=${user} --clear-groups`));
    expect(ranLast(became)).toBe(server);
    expect(run(script, ['other'])).toBe('RAN other');
  });
});

describe('the flags of the environment', () => {
  const env = { VALKEY_EXTRA_FLAGS: ' --cluster-announce-ip 10.0.0.1' };

  it('are appended by valkey, word by word, to any command, and once', () => {
    for (const name of ['valkey-server', 'other']) program(name);
    asRoot('chown');
    const valkey = scriptOf('valkey');
    expect(ranLast(run(valkey, ['/a.conf'], env))).toBe(
      'valkey-server /a.conf --cluster-announce-ip 10.0.0.1',
    );
    expect(ranLast(run(valkey, ['other', 'x'], env))).toBe(
      'other x --cluster-announce-ip 10.0.0.1',
    );
  });

  it('mean nothing to redis', () => {
    program('redis-server');
    for (const script of [scriptOf('redisBefore8', false), scriptOf('redis', false)]) {
      expect(ranLast(run(script, ['/a.conf'], env))).toBe('redis-server /a.conf');
    }
  });
});

describe('a local server in the place of a younger one', () => {
  const younger = youngerOptions(
    { family: 'valkey', version: '8.1' },
    { family: 'redis', version: '7.0.15' },
  );
  /** Whether it was told by a file or by standard input, it says what it was told. */
  const start = (args: readonly string[], options = younger, image = {}) => {
    program(
      'server',
      '#!/bin/sh\necho "RAN $*"\nif [ "$1" = - ]; then cat; elif [ -f "$1" ]; then cat "$1"; fi\n',
    );
    return run(localServer(join(bin, 'server'), options, image), args);
  };
  const lines = ['port 6379', 'primaryauth "a b"', 'log-format logfmt', '#log-format x', 'save ""'];
  const config = () => {
    const file = join(data, 'valkey.conf');
    writeFileSync(file, `${lines.join('\n')}\n`);
    return file;
  };
  const known = ['port 6379', 'masterauth "a b"', '#log-format x', 'save ""'].join('\n');

  it('is unprotected by a bind only for an image before Redis 7', () => {
    const file = join(data, 'bound.conf');
    writeFileSync(file, 'bind 0.0.0.0\nprotected-mode yes\n');
    expect(start([file], younger, { version: '6.2' })).toContain('--protected-mode no');
    expect(start([file], younger, { version: '7.0' })).not.toContain('--protected-mode no');
  });

  it('is not given unknown options from its config file', () => {
    const file = config();
    expect(start([file])).toBe(`RAN ${file} --protected-mode no\n${known}`);
  });

  it('reads them from standard input where its file cannot be written', () => {
    const file = config();
    const script = localServer(join(bin, 'server'), younger).replace('[ -w "$1" ]', 'false');
    start([]);
    expect(run(script, [file, '--port', '1'])).toBe(`RAN - --port 1 --protected-mode no\n${known}`);
    expect(readFileSync(file, 'utf8')).toContain('log-format logfmt');
  });

  it('nor by its arguments', () => {
    const args = [
      '--log-format',
      'logfmt',
      '--primaryauth',
      'x',
      '--availability-zone',
      '',
      '--save',
      '',
    ];
    expect(start(args)).toBe('RAN --masterauth x --save  --protected-mode no');
  });

  it('leaves protected mode to the arguments only where they name that very option', () => {
    expect(start(['--protected-mode', 'yes'])).toBe('RAN --protected-mode yes');
    expect(start(['--cluster-bus-port-protected-mode', 'no'])).toMatch(/ --protected-mode no$/);
  });

  it('is given every option when it is not older', () => {
    const file = config();
    const same = youngerOptions(
      { family: 'redis', version: '7.0' },
      { family: 'redis', version: '7.0.15' },
    );
    expect(same).toEqual({ leftOut: [], renamed: {}, telling: [], optOuts: [] });
    expect(start([file], same)).toContain('log-format logfmt');
  });
});

describe('options that are younger than the local server', () => {
  const local = { family: 'redis', version: '7.0.15' } as const;
  const leftOut = (version: string | null) =>
    youngerOptions({ family: 'redis', version }, local).leftOut;

  it('are those that the image knows: another one is a mistake there, too', () => {
    expect(leftOut('7.0')).toEqual([]);
    expect(leftOut('7.2')).toContain('set-max-listpack-entries');
    expect(leftOut('7.2')).not.toContain('replica-full-sync-buffer-limit');
    expect(leftOut('8')).toContain('replica-full-sync-buffer-limit');
    expect(leftOut(null)).toEqual(expect.arrayContaining([...leftOut('8')]));
    expect(leftOut(null)).not.toContain('availability-zone');
  });

  it('are named where they are set, and refused where they change what is tested', () => {
    const valkey = youngerOptions({ family: 'valkey', version: null }, local);
    const set = (text: string) =>
      youngerOptionsIn(
        [{ kind: 'ConfigMap', data: { 'valkey.conf': text } }],
        valkey,
        'valkey:9 is …',
      );
    expect(set('port 1\n log-format logfmt\n# availability-zone a\n')).toEqual(['log-format']);
    expect(set('shutdown-on-sigterm default\n')).toEqual([]);
    expect(() => set('port 1\nshutdown-on-sigterm failover\n')).toThrow(
      /too old for the option shutdown-on-sigterm failover/,
    );
  });
});

describe('redis from 8 on, as root,', () => {
  const script = scriptOf('redis');
  const all = 'chown,setgid,setuid,net_raw';
  beforeEach(() => {
    for (const name of ['redis-server', 'redis-sentinel']) program(name);
    asRoot(all);
  });

  it('knows the server by its path, and the sentinel', () => {
    expect(run(script, [join(bin, 'redis-server')])).toContain('BECAME');
    expect(run(script, ['redis-sentinel', '/s.conf'])).toContain('BECAME');
    expect(run(script, ['redis-sentinel', '/s.conf'])).not.toContain('Starting Redis Server');
  });

  it('stays root when configured to, or when it may not change user', () => {
    expect(run(script, ['redis-server'], { SKIP_DROP_PRIVS: '1' })).not.toContain('BECAME');
    asRoot('chown,setgid');
    expect(run(script, ['redis-server'])).not.toContain('BECAME');
  });

  it('keeps sys_resource, and no other capability', () => {
    expect(run(script, ['redis-server'])).toMatch(/--bounding-set=-all$/m);
    asRoot(`${all},sys_resource`);
    expect(run(script, ['redis-server'])).toContain('--bounding-set=-all,+sys_resource');
  });

  it('gives away what the user cannot use, in a folder that holds data only', () => {
    writeFileSync(join(data, 'dump.rdb'), '');
    expect(run(script, ['redis-server'])).toMatch(/CHOWN redis \.\nCHOWN redis \.\/dump\.rdb/);
    writeFileSync(join(data, 'dump.rdb.usable'), '');
    expect(run(script, ['redis-server'])).toContain('permissions are left alone');
  });

  it('leaves a folder with other files alone, and any folder when configured to', () => {
    writeFileSync(join(data, 'nodes.conf'), '');
    expect(run(script, ['redis-server'])).not.toContain('CHOWN');
    rmSync(join(data, 'nodes.conf'));
    expect(run(script, ['redis-server'], { SKIP_FIX_PERMS: '1' })).not.toContain('CHOWN');
  });

  it('gives a configuration away where it lies alone', () => {
    const config = join(data, 'own', 'redis.conf');
    mkdirSync(join(data, 'own'));
    writeFileSync(config, '');
    expect(run(script, ['redis-server', config])).toContain(`CHOWN redis ${config}`);
    writeFileSync(join(data, 'own', 'b'), '');
    expect(run(script, ['redis-server', config])).not.toContain('CHOWN');
  });
});

/** No fake programs here: the kernel says who the server is and what it may do. */
describe.skipIf(process.getuid?.() !== 0)('with real users and capabilities', () => {
  // `daemon` is a user and a group on every Linux; the images' own users exist only in pods.
  const uid = Number(spawnSync('id', ['-u', 'daemon'], { encoding: 'utf8' }).stdout);
  const start = (image: 'redis' | 'redisBefore8' | 'valkey', args: string[], without?: string) => {
    const row = entrypoints[image];
    const script = launcherScript({ ...row, server: { ...row.server, user: 'daemon' } }, true);
    program('entry', script);
    const bounding = `--bounding-set=-sys_resource${without ? `,-${without}` : ''}`;
    return spawnSync('setpriv', [bounding, join(bin, 'entry'), ...args], {
      cwd: data,
      encoding: 'utf8',
      env: { PATH: `${bin}:/usr/bin:/bin` },
    });
  };
  const ownerOf = (...path: string[]) => statSync(join(data, ...path)).uid;
  beforeEach(() => {
    chmodSync(join(bin, '..'), 0o755);
    const tell = '#!/bin/sh\necho "uid $(id -u) pid $$"\ncat /proc/self/status\n';
    for (const name of ['redis-server', 'redis-sentinel', 'valkey-server']) program(name, tell);
  });

  it.each(['redisBefore8', 'valkey'] as const)('%s gets its whole working directory', (image) => {
    mkdirSync(join(data, 'a b'));
    writeFileSync(join(data, 'a b', 'nodes.conf'), '');
    const { stdout, stderr, pid } = start(image, ['--port', '1']);
    expect(stdout).toContain(`uid ${uid} pid ${pid}\n`);
    expect(stderr).toBe('');
    expect([ownerOf(), ownerOf('a b', 'nodes.conf')]).toEqual([uid, uid]);
  });

  it('redis before 8 stays root when called by its path', () => {
    expect(start('redisBefore8', [join(bin, 'redis-server')]).stdout).toContain('uid 0 ');
  });

  it.each(['chown', 'setuid'])('redis before 8 does not start without %s', (capability) => {
    const { status, stdout } = start('redisBefore8', ['redis-server'], capability);
    expect(status).not.toBe(0);
    expect(stdout).toBe('');
  });

  it('valkey warns of a directory that its user cannot write to', () => {
    chmodSync(data, 0o555);
    expect(start('valkey', ['valkey-server']).stderr).toContain(`cannot write to ${data}`);
  });

  it('redis from 8 on is confined, and gets its data', () => {
    mkdirSync(join(data, 'appendonlydir'));
    writeFileSync(join(data, 'appendonlydir', 'base.aof'), '', { mode: 0o400 });
    const { stdout, pid } = start('redis', ['redis-server']);
    expect(stdout).toContain(`Starting Redis Server\nuid ${uid} pid ${pid}\n`);
    expect(stdout).toMatch(/^CapBnd:\s+0+$/m);
    expect(stdout).toMatch(/^NoNewPrivs:\s+1$/m);
    const { uid: owner, mode } = statSync(join(data, 'appendonlydir', 'base.aof'));
    expect([owner, mode & 0o777]).toEqual([uid, 0o600]);
  });

  it('redis from 8 on starts without chown, and as root without setuid', () => {
    expect(start('redis', ['redis-server'], 'chown').stdout).toMatch(
      new RegExp(`^warning: .*uid ${uid} `, 's'),
    );
    expect(start('redis', ['redis-server'], 'setuid').stdout).toContain('uid 0 ');
  });

  it('a hidden file makes a directory foreign', () => {
    writeFileSync(join(data, '.keep'), '');
    expect(start('redis', ['redis-server']).stdout).toContain('also holds .keep');
    expect(ownerOf()).toBe(0);
  });

  it.each([
    [['redis-server'], [], false],
    [['redis-sentinel'], [], true],
    [['redis-server'], ['--sentinel'], true],
  ])(
    '%j %j becomes the owner of a configuration that it can only read: %s',
    (command, flags, isGiven) => {
      mkdirSync(join(data, 'etc'));
      writeFileSync(join(data, 'etc', 'a.conf'), '');
      start('redis', [...command, join(data, 'etc', 'a.conf'), ...flags]);
      expect(ownerOf('etc', 'a.conf')).toBe(isGiven ? uid : 0);
      expect(ownerOf()).toBe(0);
    },
  );
});

it('without a second user, a server stays who it is', () => {
  program('redis-server');
  asRoot('chown,setgid,setuid');
  expect(run(scriptOf('redisBefore8', false), ['redis-server'])).toBe('RAN redis-server');
});

it('an image that is one program gets every argument, whatever its name', () => {
  const name = `it's $(an) app`;
  for (const one of [name, 'other']) program(one);
  const script = launcherScript(onlyProgram(join(bin, name)), true);
  for (const args of [[], ['other'], ['-x'], ['a.conf'], ['missing']]) {
    expect(run(script, args)).toBe(['RAN', name, ...args].join(' '));
  }
});

it.each(['plain', 'node', 'haproxy', 'redis', 'valkey'] as const)(
  '%s passes arguments and environment on unchanged',
  (image) => {
    program('other', '#!/bin/sh\nprintf "[%s]" "$@" "$name" "$path" "$one"\n');
    const env = { name: 'n', path: 'p', one: 'o' };
    expect(run(scriptOf(image), ['other', '', 'a  b', '*'], env)).toBe('[][a  b][*][n][p][o]');
  },
);

it('node runs scripts and options, and any other program as it is', () => {
  for (const name of ['node', 'other']) program(name);
  writeFileSync(join(data, 'app.js'), '');
  expect(ranLast(run(scriptOf('node'), ['app.js', '-x']))).toBe('node app.js -x');
  expect(ranLast(run(scriptOf('node'), ['--version']))).toBe('node --version');
  expect(ranLast(run(scriptOf('node'), ['./app.js']))).toBe('node ./app.js');
  expect(ranLast(run(scriptOf('node'), ['other', 'a b']))).toBe('other a b');
});

it('haproxy stays in the foreground as master and worker', () => {
  for (const name of ['haproxy', 'other']) program(name);
  expect(ranLast(run(scriptOf('haproxy'), ['-f', '/a.cfg']))).toBe('haproxy -W -db -f /a.cfg');
  expect(ranLast(run(scriptOf('haproxy'), ['haproxy', '-f', '/a']))).toBe('haproxy -W -db -f /a');
  expect(ranLast(run(scriptOf('haproxy'), ['other', '-f']))).toBe('other -f');
});

it.each([
  ['sentinel monitor main kv 6379 2', [], true],
  ['sentinel monitor main 10.0.0.1 6379 2\n# sentinel monitor main absent 6379 2', [], true],
  ['SENTINEL monitor main "absent" 6379 2', [], false],
  ['sentinel monitor main kv 6379 2\nsentinel known-replica main absent 6379', [], false],
  ['port 26379', ['--sentinel', 'monitor', 'main', 'absent', '6379', '2'], false],
])('a Sentinel before 6.2 with %j and %j gets past its lookups: %s', (text, args, starts) => {
  program('getent', '#!/bin/sh\n[ "$2" = kv ]\n');
  writeFileSync(join(data, 'sentinel.conf'), text);
  const said = run(`#!/bin/sh\nexec 2>&1\n${hostLookups}\necho started`, [
    'sentinel.conf',
    ...args,
  ]);
  expect(said).toMatch(starts ? /^started$/ : /cannot resolve absent$/);
});

describe('redis_exporter', () => {
  const told = (args: readonly string[], env: Record<string, string> = {}) => {
    program(
      'node',
      `#!/bin/sh\necho "RAN $* for $REDIS_USERNAME:$REDIS_PASSWORD@$REDIS_HOST:$REDIS_PORT at $PORT"\n`,
    );
    return ranLast(run(redisExporter('pod.cjs'), args, env));
  };
  it('is our own, with its flags and variables', () => {
    expect(told([])).toBe('pod.cjs exporter for :@localhost:6379 at 9121');
    const flags = ['--redis.addr=redis://10.0.0.1:7001', '-web.listen-address', '0.0.0.0:9200'];
    expect(told(flags, { REDIS_PASSWORD: 'p', REDIS_USER: 'u' })).toBe(
      'pod.cjs exporter for u:p@10.0.0.1:7001 at 9200',
    );
    expect(told(['-redis.password=q'], { REDIS_ADDR: 'localhost' })).toBe(
      'pod.cjs exporter for :q@localhost:6379 at 9121',
    );
    expect(told([], { REDIS_ADDR: 'redis://u:p:q@redis:7001/0' })).toBe(
      'pod.cjs exporter for u:p:q@redis:7001 at 9121',
    );
  });
  const address = 'the form of its address';
  it.each([
    [[], { REDIS_ADDR: 'rediss://localhost:6379' }, address],
    [[], { REDIS_ADDR: 'valkeys://localhost:6379' }, address],
    [[], { REDIS_ADDR: 'redis://u:p%40q@localhost' }, address],
    [[], { REDIS_ADDR: '' }, address],
    [['-redis.addr', 'unix:///run/redis.sock'], {}, address],
    [['--web.listen-address=127.0.0.1:9121'], {}, 'the address on which it listens'],
    [['--basic-auth-password=secret'], {}, 'the flag --basic-auth-password'],
    [[], { REDIS_EXPORTER_NAMESPACE: 'kv' }, 'the variable REDIS_EXPORTER_NAMESPACE'],
    [[], { REDIS_PASSWORD_FILE: '/p' }, 'a password file'],
    [[], { REDIS_PASSWORD_FILE: '/p', REDIS_PASSWORD: 'p' }, ''],
    [['--redis.password', '-secret', '--check-keys', 'a', '--debug'], {}, ''],
    [[], { REDIS_EXPORTER_INCL_SYSTEM_METRICS: 'true', REDIS_EXPORTER_SCRIPT: '' }, ''],
    [[], { REDIS_EXPORTER_SERVICE_HOST: '10.0.0.1', REDIS_EXPORTER_PORT: 'tcp://a:1' }, ''],
  ])('with %j and %j, refuses %j', (args, env, refused) => {
    program('node', '#!/bin/sh\necho "RAN [$REFUSED_INPUT]"\n');
    expect(ranLast(run(redisExporter('pod.cjs'), args, env))).toBe(`[${refused}]`);
  });
  it('is what its image runs, unless something else is asked for', () => {
    program('redis_exporter');
    expect(ranLast(run(scriptOf('exporter'), []))).toBe('redis_exporter');
    expect(ranLast(run(scriptOf('exporter'), ['--debug']))).toBe('redis_exporter --debug');
    expect(ranLast(run(scriptOf('exporter'), ['sh', '-c', 'redis_exporter -x']))).toBe(
      'redis_exporter -x',
    );
  });
});

it.each([
  ['redis', 'setpriv --reuid=redis --regid=redis'],
  ['999:1000', 'setpriv --reuid=999 --regid=1000'],
])('gosu %s becomes that user, then the program', (user, wanted) => {
  program('setpriv');
  const script = stepDown(bin, true).replace(/\$\{0##.{3}/, 'setpriv');
  expect(run(script, [user, 'redis-server', 'a b'])).toBe(
    `RAN ${wanted} --clear-groups redis-server a b`,
  );
});
