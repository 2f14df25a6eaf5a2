import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { positionOf } from '../../../../src/kube/manifest-source.ts';
import { serversOf } from '../../../../src/source/server/server.ts';
import { parseShell } from '../../../../src/source/server/shell.ts';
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
    ['a branch', writing(`if [ -f /x ]; then echo 'appendonly yes' > ${own}; fi`)],
    ['&&', writing(`[ -f /x ] &&`, `  echo 'appendonly yes' > ${own}`)],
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
        script: ['if [ -f /x ]; then exec redis-server --appendonly yes; fi', 'exec redis-server'],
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
      { container: { image: 'bitnami/redis', command: [], ports: [{ containerPort: 6379 }] } },
    ],
    ['a script that calls itself', { script: ['/conf/start.sh', 'exec redis-server'] }],
  ])('is hidden by %s', (_, parts) => {
    expect(appendonly(parts)).toBe('hidden');
  });

  test('has no value where a branch assigns it', () => {
    expect(
      appendonly({
        script: ['aof=yes', '[ -f /x ] && aof=no', 'exec redis-server --appendonly $aof'],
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

test('the shell reader ends on any text', () => {
  const token = fc.constantFrom(
    ...'\'"`$(){}<>|&;\\\n\r\v #a='.split(''),
    'if ',
    'case ',
    'fi',
    '<<',
    'function ',
  );
  fc.assert(
    fc.property(fc.array(token, { maxLength: 40 }), (tokens) => {
      expect(parseShell(tokens.join('')).length).toBeLessThanOrEqual(tokens.length);
    }),
    { numRuns: 2000, seed: 1 },
  );
});
