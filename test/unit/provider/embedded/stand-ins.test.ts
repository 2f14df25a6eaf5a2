import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import {
  featureMissingIn,
  lacksPipefail,
} from '../../../../src/provider/embedded/agent/image/build-features.ts';
import { failurePipe } from '../../../../src/provider/embedded/agent/image/busybox.ts';
import {
  isAnotherVersion,
  type Refusal,
  refusalInLog,
  refusalMessage,
  type StandIn,
  youngerCommands,
} from '../../../../src/provider/embedded/agent/image/refusals.ts';
import { localCli, localServer } from '../../../../src/provider/embedded/agent/image/stand-ins.ts';
import { youngerOptions } from '../../../../src/provider/embedded/agent/image/younger-options.ts';
import { refuseImageScripts } from '../../../../src/provider/embedded/image-scripts.ts';
import { withStandInNotices } from '../../../../src/provider/embedded/stand-in-notices.ts';
import type { Provider } from '../../../../src/provider/provider.ts';

/** Goal: what only the stand-in lacks ends the run, and a mistake of the set-up does not. */

function standIn(image: string, local = '7.0.15'): StandIn {
  const [family, version = null] = image.split(':');
  return {
    named: { family: family === 'valkey' ? 'valkey' : 'redis', version },
    local: { family: 'redis', version: local },
    chosen: false,
  };
}

function outcome(of: StandIn, refusal: Refusal | null): string {
  const message = refusal && refusalMessage(of, refusal, 'IMAGE is the local SERVER');
  if (message === null) return 'judged';
  expect(message).toContain('--provider kind');
  return message.includes('cannot tell') ? 'undecided' : 'gap';
}

test.each([
  ['redis:7.0.4', false],
  ['redis:7.2', true],
  ['redis:6.2', true],
  ['redis:7', true],
  ['redis', true],
  ['valkey:7.0', true],
])('Redis 7.0.15 is another version than %s: %s', (image, expected) => {
  expect(isAnotherVersion(standIn(image))).toBe(expected);
});

test.each([
  ['redis:8.0', '-t', 'gap'],
  ['valkey:8.1', '-t', 'gap'],
  ['redis', '-t', 'gap'],
  ['redis:7.2', '-t', 'judged'],
  ['redis:8.0', '--timeout', 'judged'],
  ['valkey:9.1', '--keystats', 'judged'],
  ['redis:8.8', '--name', 'gap'],
  ['redis:8.2', '--name', 'undecided'],
  ['redis:6.2', '--name', 'judged'],
  ['redis:9.0', '--timeout', 'undecided'],
  ['redis:8', '--timeout', 'undecided'],
  ['redis', '--timeout', 'undecided'],
])('for %s, a refused redis-cli %s is: %s', (image, name, expected) => {
  expect(outcome(standIn(image), { kind: 'flag', name })).toBe(expected);
});

describe('a server that does not start', () => {
  const bad = 'Bad directive or wrong number of arguments';
  const log = (line: string, reason = bad) =>
    `\n*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***\nReading the configuration file, at line 3\n>>> '${line}'\n${reason}\n`;
  const acl = (rule: string) =>
    `# Error loading ACL rule '${rule}' for the user named 'a': Unknown command or category name in ACL`;
  const module = "# Can't load module from /usr/local/lib/redis/modules/rejson.so: server aborting";
  test.each([
    ['valkey:9.1', log('hash-seed "x"'), 'gap'],
    ['redis:8.0', log('hash-seed "x"'), 'judged'],
    ['redis:8.0', log('apendonly yes'), 'judged'],
    ['redis', log('apendonly yes'), 'undecided'],
    ['redis', log('maxmemory lots', 'argument must be a memory value'), 'judged'],
    ['redis:8.6', log('maxmemory-policy "allkeys-lrm"', 'argument(s) must be one of'), 'gap'],
    ['redis:8.0', log('maxmemory-policy allkeys-lrm', 'argument(s) must be one of'), 'judged'],
    ['redis:7.2', acl('+client|setinfo'), 'gap'],
    ['redis:7.2', acl('+client|setinf'), 'judged'],
    ['redis:8.0', module, 'gap'],
    ['redis:7.4', module, 'judged'],
    ['redis:8.0', log('search-timeout 100'), 'gap'],
    ['redis:8.0', log('search-_numeric-compress no'), 'gap'],
    ['redis:7.4', log('search-timeout 100'), 'judged'],
    ['redis:8.0', acl('+@search'), 'gap'],
    ['redis:8.0', acl('+json.get'), 'gap'],
    ['redis:8.0', acl('+@raed'), 'judged'],
    ['redis:7.4', acl('+@search'), 'judged'],
    ['redis:9.0', log('New_Option 1'), 'undecided'],
    ['redis:8.0', log('append_only yes'), 'judged'],
    ['redis:8.0', log('loglevel nothing', 'argument(s) must be one of'), 'gap'],
    ['redis:8.0', log('loglevel verbos', 'argument(s) must be one of'), 'judged'],
    ['redis', log('loglevel verbos', 'argument(s) must be one of'), 'undecided'],
    ['valkey:8.1', log('io-threads 200', 'argument must be between 1 and 128'), 'undecided'],
    ['redis:7.0', log('io-threads 200', 'argument must be between 1 and 128'), 'judged'],
    ['redis:6.2', log('hz 5', 'a complaint of a later version'), 'undecided'],
    ['redis:6.2', log('gopher-enabled no'), 'gap'],
    ['redis:6.2', log('apendonly no'), 'judged'],
    ['redis:5.0', log('apendonly no'), 'undecided'],
    ['redis:8.8.3', log('cluster-bus-port-protected-mode no'), 'undecided'],
    ['redis:6.2', '*** FATAL CONFIG FILE ERROR ***\nwords of a later version\n', 'undecided'],
    ['redis:7.0', '*** FATAL CONFIG FILE ERROR ***\nwords of a later version\n', 'judged'],
    [
      'redis:6.2',
      '*** FATAL CONFIG FILE ERROR ***\nReading the configuration file, at line 3\n',
      'judged',
    ],
    ['redis:6.0', log('sentinel monitor m kv\r 6379 2', "Can't resolve instance hostname."), 'gap'],
    ['redis:8.4', log('repl-diskless-load flushdb', 'argument(s) must be one of'), 'undecided'],
    ['valkey:9.1', log('shutdown-on-sigint save safe', 'argument(s) must be one of'), 'gap'],
    ['redis:7.2', log('rename-command WAITAOF ""', 'No such command in rename-command'), 'gap'],
    ['redis:7.2', log('rename-command FLUSHAL ""', 'No such command in rename-command'), 'judged'],
    ['valkey:9.1', 'because of ACL errors: /acl:1: Syntax error.', 'undecided'],
    ['redis', log('replicaof 6379', 'wrong number of arguments'), 'judged'],
    ['redis', log('sentinel monitor m a 1 2', "Can't resolve instance hostname."), 'judged'],
    ['redis:6.2', log('sentinel monitor m a 1 2', "Can't resolve instance hostname."), 'judged'],
    ['redis:6', log('sentinel monitor m a 1 2', "Can't resolve instance hostname."), 'judged'],
    ['redis:6.0', log('sentinel monitor m a 1 2', "Can't resolve instance hostname."), 'gap'],
    ['redis:4.0.2', log('sentinel monitor m a 1 2', "Can't resolve instance hostname."), 'gap'],
    ['redis:6.0', log('sentinel monitor m a 1 0', 'Quorum must be 1 or greater.'), 'judged'],
    ['redis:6.2', log('save 900 1 # hourly', 'Invalid save parameters'), 'gap'],
    ['redis:6.2', log('save 0 1', 'Invalid save parameters'), 'judged'],
    ['redis:7.2', log('save 900 1 # hourly', 'Invalid save parameters'), 'judged'],
    ['redis:7.2', log('cluster-ping-interval 100'), 'gap'],
    ['redis:7.2', log('maxmemory 1 2'), 'judged'],
    ['redis', 'no pod is behind 10.244.0.5', 'judged'],
  ])('for %s, %j is: %s', (image, text, expected) => {
    expect(outcome(standIn(image), refusalInLog(standIn(image), text))).toBe(expected);
  });

  test.each([
    [
      log('activedefrag yes', 'Active defragmentation cannot be enabled: it requires'),
      'active defragmentation',
    ],
    [log('activedefrag on', "argument must be 'yes' or 'no'"), null],
    [log('tls-port "6380"'), 'TLS'],
    [log('tls-port 6380 # clients'), null],
    [log('tls-prot 6380'), null],
  ])('with %j, its build lacks: %s', (text, feature) => {
    expect(featureMissingIn(text)).toBe(feature);
  });

  test("the local shell's lack of pipefail is told from a script's own mistake", () => {
    expect(lacksPipefail('/scripts/init.sh: 2: set: Illegal option -o pipefail')).toBe(true);
    expect(lacksPipefail('/scripts/init.sh: 2: set: Illegal option -o pipfail')).toBe(false);
  });

  test('is found in the list of Redis 8', () => {
    const text =
      "# Unresolved Configuration(s) Detected:\n#  >>> 'newer yes'\n# no ApplyConfig call: aborting";
    expect(refusalInLog(standIn('redis'), text)).toEqual({ kind: 'option', name: 'newer' });
  });

  test('is quoted without its value', () => {
    expect(refusalInLog(standIn('redis'), log('requirepas hunter2'))).toEqual({
      kind: 'option',
      name: 'requirepas',
    });
  });
});

describe('the local redis-cli', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rkc-cli-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const program = `#!/bin/sh
case $1 in -t|--pass=*) echo "Unrecognized option or bad number of args for: '$1'" >&2; exit 1 ;; esac
printf '[%s]' "$@"
`;
  writeFileSync(join(folder, 'cli'), program, { mode: 0o755 });
  const help = '  -h <hostname>  Host\n  -a <password>  Password\n  --raw  Raw\n';
  const script = localCli(folder, 'cli', help, standIn('valkey:9.0'));
  const run = (...args: string[]) => {
    writeFileSync(join(folder, failurePipe), '');
    const { stdout, status } = spawnSync('sh', ['-c', script, 'cli', ...args], {
      encoding: 'utf8',
    });
    return { stdout, status, reported: readFileSync(join(folder, failurePipe), 'utf8').trim() };
  };

  test.each([
    ['-h a --raw -t 2 ping', 'flag -t'],
    ['--pass=hunter2 ping', 'flag --pass'],
    ['-a -t ping', ''],
    ['--undocumented ping', ''],
    ['set key -t', ''],
    ['-h a SENTINEL failover main Coordinated', 'command sentinel failover * coordinated'],
    ['sentinel failover main', ''],
    ['WAITAOF 1 0 0', 'command waitaof'],
    ['get waitaof', ''],
    ['config set primaryauth hunter2', 'command config set primaryauth'],
    ['client pause 100 write', ''],
  ])('with %s reports %j', (args, expected) => {
    expect(run(...args.split(' ')).reported).toBe(expected);
  });

  test('keeps the arguments, the output and the exit code', () => {
    expect(run('-h', 'a b', '', '*')).toMatchObject({ stdout: '[-h][a b][][*]', status: 0 });
    expect(run('-t', '2').status).toBe(1);
  });

  test.each([
    ['valkey:9.1', { VALKEYCLI_AUTH: 'new one' }, 'new one,new one'],
    ['valkey', { VALKEYCLI_AUTH: 'new', REDISCLI_AUTH: 'old' }, 'new,new'],
    ['valkey:9.1', { REDISCLI_AUTH: 'old' }, 'old,'],
    ['valkey:8.1', { VALKEYCLI_AUTH: 'new' }, ','],
    ['redis:8.0', { VALKEYCLI_AUTH: 'new', REDISCLI_AUTH: 'old' }, 'old,'],
  ])('for %s with %j, gets only the password that the image would read', (image, env, seen) => {
    const printer = '#!/bin/sh\nprintf %s "$REDISCLI_AUTH,$VALKEYCLI_AUTH"\n';
    writeFileSync(join(folder, 'printer'), printer, { mode: 0o755 });
    const wrapper = localCli(folder, 'printer', help, standIn(image));
    const { stdout } = spawnSync('/bin/sh', ['-c', wrapper, 'cli', 'ping'], { env });
    expect(String(stdout)).toBe(seen);
  });

  test('reports no command that the named version lacks too', () => {
    expect(youngerCommands(standIn('redis:8.0'))).toContain('waitaof');
    expect(youngerCommands(standIn('redis:8.0'))).not.toContain('sentinel primaries');
    expect(youngerCommands(standIn('redis:6.2'))).toEqual([]);
  });
});

test("a newer server for Bitnami's image comes from PATH, and not from a mapping", () => {
  const advice = (isBitnami: boolean) =>
    refusalMessage(standIn('redis:8.0'), { kind: 'command', name: 'waitaof' }, '', isBitnami);
  expect(advice(true)).toContain('redis-server first on PATH');
  expect(advice(false)).toContain('--image');
});

describe('scripts of an image', () => {
  const objects = (script: string, mountPath = '/scripts'): KubeObject[] => [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'start' },
      data: { 'start.sh': script },
    },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'store' },
      spec: {
        containers: [
          {
            name: 'server',
            image: 'redis:8.0',
            command: [`${mountPath}/start.sh`],
            volumeMounts: [{ name: 'start', mountPath }],
          },
        ],
        volumes: [{ name: 'start', configMap: { name: 'start' } }],
      },
    },
  ];
  const mapped = [{ from: 'vendor/redis', to: 'redis' }];
  const library = '. /opt/vendor/scripts/log.sh';

  test('end the run when the image was replaced', () => {
    const refuse = () => refuseImageScripts(objects(library), mapped);
    expect(refuse).toThrow(InfrastructureError);
    expect(refuse).toThrow(
      /calls \/opt\/vendor\/scripts\/log\.sh.*vendor\/redis needs scripts of its own.*--provider kind/,
    );
  });

  test.each([
    ['the manifests name an image without them', objects(library), []],
    [
      'the replaced image has none either',
      objects(library),
      [{ from: 'redis:7.4', to: 'redis:8.0' }],
    ],
    ['a volume has them', objects(library, '/opt/vendor/scripts'), mapped],
    ['they are optional', objects(`[ -f /opt/vendor/scripts/log.sh ] && ${library}`), mapped],
    ['a comment names them', objects(`# ${library}`), mapped],
    [
      'the path is relative to another',
      objects('. "$HERE"/log.sh; . $HERE/log.sh; . /tmp/log.sh'),
      mapped,
    ],
  ])('do not when %s', (_, applied, pairs) => {
    expect(() => refuseImageScripts(applied, pairs)).not.toThrow();
  });
});

test('a stand-in is named once, when its image is applied', async () => {
  const fidelity = ['there is one node', 'stand-in: Redis 7.0.15 runs in place of redis:8.0'];
  const inner = { apply: async () => {}, environment: () => ({ fidelity }) } as unknown as Provider;
  const said: string[] = [];
  const provider = withStandInNotices(inner, [], (line) => said.push(line));
  await provider.apply([], new AbortController().signal);
  await provider.apply([], new AbortController().signal);
  expect(said).toEqual([
    'Redis 7.0.15 runs in place of redis:8.0; --provider kind runs the image itself',
  ]);
});

test('a local server of an unknown release may have dropped an option that the image has', () => {
  const refusal = { kind: 'option', name: 'made-up' };
  expect(outcome(standIn('redis:7.2', '8.8.0'), refusal)).toBe('judged');
  expect(outcome(standIn('redis:7.2', '99.0.0'), refusal)).toBe('undecided');
});

test.each([
  ['redis:7.2', '8.12.0', true],
  ['redis:8.12', '8.12.0', false],
  ['redis:7.2', '8.8.0', false],
])('for %s, a local %s starts without its protected bus: %s', (image, version, optsOut) => {
  const { named, local } = standIn(image, version);
  const script = localServer('echo', youngerOptions(named, local));
  const { stdout } = spawnSync('sh', ['-c', script, 'sh', '--cluster-enabled', 'yes'], {
    encoding: 'utf8',
  });
  expect(stdout).toContain('--cluster-enabled yes');
  expect(stdout.includes('--cluster-bus-port-protected-mode no')).toBe(optsOut);
});
