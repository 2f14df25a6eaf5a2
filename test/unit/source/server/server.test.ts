import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { positionOf } from '../../../../src/kube/manifest-source.ts';
import { parseShell } from '../../../../src/model/text/shell.ts';
import { serversOf } from '../../../../src/source/server/server.ts';
import { manifestText, mounts, objectsWith, type Parts } from '../../lint/build.ts';

/** Goal: the model gives a setting's value only where the manifests decide it. */

function appendonly(parts: Parts): string | null | undefined {
  const setting = serversOf(objectsWith(parts))[0]?.setting('appendonly');
  return setting?.state === 'set' ? setting.words[0] : setting?.state;
}

const own = '/run/redis/own.conf';
const writing = (...lines: string[]): Parts => ({ script: [...lines, `exec redis-server ${own}`] });
const yes = ['appendonly yes'];

describe('a setting', () => {
  test.each<[string, Parts]>([
    ['the last line of the file', { conf: ['appendonly no', 'appendonly "yes"'] }],
    [
      'an argument over the file',
      { conf: ['appendonly no'], container: { args: ['--appendonly', 'yes'] } },
    ],
    ["the image's entry point", { container: { command: [], args: ['--appendonly yes'] } }],
    [
      'an included file',
      { conf: ['include /conf/more.conf'], files: { 'more.conf': 'appendonly yes' } },
    ],
    [
      'a variable of the container',
      {
        script: ['exec redis-server --appendonly "$AOF"'],
        container: { env: [{ name: 'AOF', value: 'yes' }] },
      },
    ],
    [
      "a script's operands",
      {
        conf: yes,
        script: ['exec "$@"'],
        container: { args: ['redis-server', '/conf/redis.conf'] },
      },
    ],
    [
      'a wrapper',
      { conf: yes, container: { command: ['tini', '--', 'redis-server', '/conf/redis.conf'] } },
    ],
    ['echo in a group', writing('{', '  echo "appendonly yes"', `} > ${own}`)],
    ['printf', writing(`printf 'port 1\\nappendonly %s\\n' yes > ${own}`)],
    ['a here-document', writing('aof=yes', `cat > ${own} <<END`, 'appendonly $aof', 'END')],
    ['a copied file', { conf: yes, ...writing(`cp /conf/redis.conf ${own}`) }],
    [
      'an init container',
      {
        container: { command: ['redis-server', own] },
        pod: {
          initContainers: [
            {
              name: 'init',
              command: ['sh', '-c', `echo appendonly yes > ${own}`],
              volumeMounts: mounts,
            },
          ],
        },
      },
    ],
  ])('is read from %s', (_, parts) => {
    expect(appendonly(parts)).toBe('yes');
  });

  test.each<[string, Parts]>([
    ['a branch', writing(`if [ -f /data/x ]; then echo 'appendonly yes' > ${own}; fi`)],
    ['&&', writing(`[ -f /data/x ] &&`, `  echo 'appendonly yes' > ${own}`)],
    ['sed', { conf: yes, ...writing(`cp /conf/redis.conf ${own}`, `sed -i /appendonly/d ${own}`) }],
    ['a variable that is a whole line', writing(`echo "$EXTRA" > ${own}`)],
    ['a function that appends its operands', writing(`add() { echo "$@" >> ${own}; }`, 'add "$1"')],
    ['another program', writing(`python3 /generate.py > ${own}`)],
    ['tee', writing(`: > ${own}`, `env | tee -a ${own}`)],
    [
      'a script of the image',
      { conf: yes, script: ['. /opt/lib.sh', 'exec redis-server /conf/redis.conf'] },
    ],
    ['a file that is not among the manifests', { conf: [...yes, 'include /etc/other.conf'] }],
    ['flags in a variable', { conf: yes, script: ['exec redis-server /conf/redis.conf $FLAGS'] }],
    [
      'two ways to start',
      {
        script: [
          'if [ -f /data/x ]; then exec redis-server --appendonly yes; fi',
          'exec redis-server',
        ],
      },
    ],
    [
      'CONFIG SET in a hook',
      {
        container: {
          lifecycle: {
            postStart: { exec: { command: ['redis-cli', 'config', 'set', 'appendonly', 'yes'] } },
          },
        },
      },
    ],
    [
      "another image's entry point",
      { container: { image: 'shop/redis', command: [], ports: [{ containerPort: 6379 }] } },
    ],
    ['a script that calls itself', { script: ['/conf/start.sh', 'exec redis-server'] }],
  ])('is hidden by %s', (_, parts) => {
    expect(appendonly(parts)).toBe('hidden');
  });

  test('has no value where a branch assigns it', () => {
    expect(
      appendonly({
        script: ['aof=yes', '[ -f /data/x ] && aof=no', 'exec redis-server --appendonly $aof'],
      }),
    ).toBeNull();
  });

  test('has its default where only a comment names it', () => {
    expect(
      appendonly({
        conf: ['# appendonly yes'],
        script: ['# appendonly', 'exec redis-server /conf/redis.conf'],
      }),
    ).toBe('default');
  });

  test.each<Parts>([
    { conf: ['port 1', '', ...yes] },
    writing(`cat > ${own} <<END`, 'port 1', ...yes, 'END'),
  ])('knows its line', (parts) => {
    const setting = serversOf(objectsWith(parts))[0]?.setting('appendonly');
    if (setting?.state !== 'set') throw new Error('not set');
    const { object, path, line } = setting.origin;
    const position = positionOf(object, path, line);
    expect(manifestText(parts).split('\n')[(position?.line ?? 0) - 1]?.trim()).toBe(
      'appendonly yes',
    );
  });
});

test("a client in the server's image is no server", () => {
  expect(
    serversOf(
      objectsWith({ script: ['redis-server --version', 'redis-cli -h redis-server ping'] }),
    ),
  ).toEqual([]);
});

test('the shell reader ends on any text', async () => {
  const token = fc.constantFrom(
    ...'\'"`$(){}<>|&;\\\n\r\v #a='.split(''),
    'if ',
    'case ',
    'fi',
    '<<',
    'function ',
  );
  await fc.assert(
    fc.property(fc.array(token, { maxLength: 40 }), (tokens) => {
      expect(parseShell(tokens.join('')).length).toBeLessThanOrEqual(tokens.length);
    }),
    { numRuns: 2000, seed: 1 },
  );
});

const copy = `cp /conf/redis.conf ${own}`;
const withArray = (...lines: string[]): Parts => ({
  script: [...lines, `exec redis-server "\${ARGS[@]}"`],
});
const bitnami = (env: object, more = {}): Parts => ({
  container: {
    image: 'bitnamilegacy/redis:7.4',
    command: [],
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    ...more,
  },
});

test.each<[string, string, Parts]>([
  ['a declared array', 'yes', withArray('declare -a ARGS=(--appendonly yes)')],
  ['an array', 'yes', withArray('ARGS=()', 'ARGS+=("--appendonly" yes)')],
  [
    'an array that a branch extends',
    'hidden',
    withArray('ARGS=(--appendonly no)', 'check && ARGS+=(--appendonly yes)'),
  ],
  [
    'an array with other flags in a branch',
    'no',
    withArray('ARGS=(--appendonly no)', 'check && ARGS+=(--port 1)'),
  ],
  [
    'an array with a file in a branch',
    'hidden',
    withArray('ARGS=(--appendonly no)', 'check && ARGS+=(--include /x)'),
  ],
  ['an array with a changed element', 'hidden', withArray('ARGS=(--appendonly no)', 'ARGS[1]=yes')],
  [
    'a test of a mounted file',
    'yes',
    writing(`if [[ -f /conf/redis.conf ]];then ${copy}; else echo appendonly no >${own}; fi`),
  ],
  [
    'a negated test',
    'yes',
    writing(`if ! [ -f /conf/redis.conf ]; then echo appendonly no >${own}; else ${copy}; fi`),
  ],
  [
    'a test of a file that nothing provides',
    'yes',
    writing(copy, `[ -f /extra/a.conf ] && cat /extra/a.conf >>${own}`),
  ],
  [
    'a test of a written file',
    'hidden',
    writing(copy, 'fetch >/a.conf', `[ -f /a.conf ] && cat /a.conf >>${own}`),
  ],
  [
    'a test of a file on a claim',
    'hidden',
    writing(copy, `[ -f /data/a.conf ] && cat /data/a.conf >>${own}`),
  ],
  [
    'a test beside another condition',
    'hidden',
    writing(`if [ -f /conf/redis.conf ] && check; then ${copy}; fi`),
  ],
  [
    'a file that is written anew',
    'hidden',
    writing(copy, `[ -f /conf/redis.conf ] && echo port 1 >${own}`),
  ],
  [
    'a function with a constant',
    'yes',
    writing(`TO=${own}`, 'prepare() { cp /conf/redis.conf "$TO"; }', 'prepare'),
  ],
  [
    'a function with a changed variable',
    'hidden',
    writing(`TO=${own}`, 'prepare() { cp /conf/redis.conf "$TO"; }', 'TO=/x', 'prepare'),
  ],
  [
    'a function that a branch calls',
    'hidden',
    writing(`prepare() { ${copy}; }`, 'check && prepare'),
  ],
  [
    'a function that may return first',
    'hidden',
    writing(`prepare() { check && return; ${copy}; }`, 'prepare'),
  ],
  ["Bitnami's library", 'yes', writing('. /opt/bitnami/scripts/libos.sh', copy)],
  ["Bitnami's entry point", 'yes', bitnami({})],
  ["Bitnami's variable", 'no', bitnami({ REDIS_AOF_ENABLED: 'no' })],
  ["Bitnami's extra flags", 'no', bitnami({ REDIS_EXTRA_FLAGS: '--appendonly no' })],
  [
    "Bitnami's entry point with envFrom",
    'hidden',
    bitnami({}, { envFrom: [{ secretRef: { name: 'x' } }] }),
  ],
])('after %s, appendonly is %s', (_, expected, parts) => {
  expect(appendonly({ conf: yes, ...parts })).toBe(expected);
});
