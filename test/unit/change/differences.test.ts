import { expect, test } from 'vitest';
import { differencesOf } from '../../../src/change/compare/differences.ts';
import { differenceTexts } from '../../../src/change/result-text.ts';

function source(line) {
  const data = { 'start.sh': `set -e\n${line}\n` };
  return { objects: [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'redis' }, data }] };
}

test.each([
  ['sentinel monitor main redis-0.redis 6379 N', 'sentinel monitor main redis-0.redis 6379 3'],
  [
    'echo "sentinel monitor main $HOST 6379 N" >> f; login hunter',
    'sentinel monitor main $HOST 6379 3',
  ],
  ['echo "sentinel monitor main $HOST 6379 2" >> f; login hunterN', '(text)'],
])('a change of N in %s is shown as %s', async (line, after) => {
  const [base, head] = ['2', '3'].map((number) => source(line.replace('N', number)));
  expect(await differencesOf(base, head, [[], []])).toMatchObject([{ after }]);
});

test.each([
  ['>hunterN ~* +@all', /^(\(text\)|\*+)$/],
  ['down-after-milliseconds N000', /^down-after-milliseconds 3000$/],
])("a change of N in a custom resource's %s", async (line, after) => {
  const [base, head] = ['2', '3'].map((number) => ({
    objects: [
      {
        apiVersion: 'cache.example/v1',
        kind: 'Redis',
        metadata: { name: 'kv' },
        spec: { line: line.replace('N', number) },
      },
    ],
  }));
  expect((await differencesOf(base, head, [[], []]))[0].after).toMatch(after);
});

test('an argument that only moves is one difference', async () => {
  const [base, head] = [
    ['--maxmemory', '64mb', '/conf/redis.conf'],
    ['/conf/redis.conf', '--maxmemory', '64mb'],
  ].map((args) => ({
    objects: [
      { kind: 'Pod', metadata: { name: 'kv' }, spec: { containers: [{ name: 'kv', args }] } },
    ],
  }));
  expect(await differencesOf(base, head, [[], []])).toMatchObject([
    { field: 'containers.kv.args', before: '(text)', after: 'moved to position 1' },
  ]);
});

test.each([
  ['masterauth hunterN', 'masterauth ******'],
  ['user app on >hunterN ~*', 'user ******'],
  ['sentinel auth-pass main hunterN', 'sentinel auth-pass ******'],
  ['echo "requirepass hunterN" >> f', 'requirepass ******'],
  ['PASSWORD=hunterN', '******'],
])('a change of the secret in %s is shown as %s', async (line, shown) => {
  const [base, head] = ['2', '3'].map((number) => source(line.replace('N', number)));
  expect(await differencesOf(base, head, [[], []])).toMatchObject([
    { before: shown, after: shown },
  ]);
});

test('a passphrase that starts like a directive is hidden as a whole', async () => {
  const [base, head] = ['save the whales', 'save the otters'].map((password) => ({
    objects: [{ kind: 'Secret', metadata: { name: 'kv' }, stringData: { password } }],
  }));
  expect(await differencesOf(base, head, [[], []])).toMatchObject([{ after: '******' }]);
});

test('a script is one row with its count of lines, beside the settings that change', async () => {
  const [base, head] = ['maxmemory 1gb\ntrue\nsleep 1', 'maxmemory 2gb\ntrue\nsleep 2\nexit 1'].map(
    source,
  );
  expect(differenceTexts(await differencesOf(base, head, [[], []]))).toEqual([
    expect.stringContaining('maxmemory 1gb → maxmemory 2gb'),
    expect.stringMatching(/^data.start.sh: 2 lines changed, at /),
  ]);
});

test("a script's line with a password is counted with the others", async () => {
  const [base, head] = [1, 2].map((number) =>
    source(`export REDIS_PASSWORD=walrus-tusk-${number}\ntrue\nsleep ${number}`),
  );
  expect(differenceTexts(await differencesOf(base, head, [[], []]))).toEqual([
    expect.stringMatching(/^data.start.sh: 2 lines changed, at /),
  ]);
});
