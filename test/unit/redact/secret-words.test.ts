import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { sarifOf } from '../../../src/lint/sarif.ts';
import { lintText } from '../../../src/lint/text.ts';
import { lintWithFixes } from '../../../src/lint/with-fixes.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { storedManifests } from '../../../src/redact/stored-manifests.ts';
import { leaksIn, plantedSecrets, serverWith } from '../../support/planted-secrets.ts';

/** Whatever stands in a Secret is hidden in any format, and a quoted log still shows its cause. */

const withFile = (text: string, file = 'redis.conf') =>
  serverWith([{ file, text, value: '' }], ['redis-server', `/secret/${file}`]);

test('no planted secret is left in a log or in the stored manifests', async () => {
  const property = fc.property(plantedSecrets, (planted) => {
    const objects = serverWith(planted, ['redis-server']);
    const redact = redactor(secretsOf(objects, []));
    const lines = planted.flatMap(({ value, text }) => [
      ...text.split('\n').map((line) => `>>> '${line}'`),
      `+ upload ${value}`,
      `+ X='${value.replaceAll("'", String.raw`'\''`)}'`,
      `+ X='${value.replaceAll("'", `'"'"'`)}'`,
      JSON.stringify({ rejected: value }),
      `GET /a/${encodeURIComponent(value)}`,
    ]);
    const output = [...lines.map(redact), storedManifests(objects, redact)].join('\n');
    expect(leaksIn(output, planted)).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 15, endOnFailure: true });
});

test('no output of lint shows a planted secret', async () => {
  const property = fc.property(plantedSecrets, async (planted) => {
    for (const one of planted.filter(({ file }) => /conf$|acl$|^block/.test(file))) {
      const objects = withFile(`${one.text.trim()} # rotated\nport 6379 # usual\n`);
      const result = await lintWithFixes({ objects }, {});
      expect(result.findings.map(({ id }) => id)).toContain('comment-after-directive');
      const outputs = [lintText(result, 'verbose'), result, sarifOf(result, '/')];
      expect(leaksIn(JSON.stringify(outputs), [one])).toEqual([]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 4, endOnFailure: true });
});

test.each([
  ['dbfilename Rn8mCe3kGz6yBt1v # rotated', 'dbfilename', undefined],
  ['Rn8mCe3kGz6yBt1v a # rotated', '******', undefined],
  ['appendfsync everysec # usual', 'appendfsync', 'appendfsync everysec'],
])('lint of the line %j in a Secret names %s', async (line, name, corrected) => {
  const { findings } = await lintWithFixes({ objects: withFile(`${line}\n`) }, {});
  const finding = findings.find(({ id }) => id === 'comment-after-directive');
  expect(finding?.message).toContain(`after ${name} for`);
  expect(finding?.fix.snippet?.text.split('\n')[1]).toBe(corrected);
});

test.each([
  ['rename-command FLUSHALLL wipeitall', ">>> 'rename-command FLUSHALLL ******'"],
  ['maxmemory-policy allkeys-lruu', ">>> 'maxmemory-policy allkeys-lruu'"],
  ['maxmemroy 100000000', ">>> 'maxmemroy 100000000'"],
  ['user app on >opensesame +@dangerus', "Error in user declaration '+@dangerus'"],
  ['export UPLOAD_ID=bluewhale', '+ export UPLOAD_ID=******'],
  ['{"private_key_id": "bluewhale"}', 'KeyError: private_key_id'],
  ['DIR=/var/backups', "Can't chdir to '/var/backups'"],
  ['HOST=redis-0.redis.default.svc', 'cannot resolve redis-0.redis.default.svc'],
  ['URL=redis://:bluewhale@cache.example.com:6379', 'ENOTFOUND cache.example.com'],
  ['# A wrong number of arguments is refused', 'Bad directive or wrong number of arguments'],
  ['hint: the directive takes two arguments', 'Bad directive or wrong number of arguments'],
  ['requirepass $CACHE_LOGIN', 'cannot expand $CACHE_LOGIN'],
  ['on_error: denied', 'Permission denied'],
  ['REDIS_SENTINEL_PORT=26380', '+ export REDIS_SENTINEL_PORT=26380'],
  ['URL=https://a.example.com/oauth/authentication', 'authentication failed'],
  ['DB=postgres://postgres@db:5432/orders', 'postgres has no database "orders"'],
  ['URL=sentinel://watch-a:26379;sentinel://watch-c:26379', 'cannot reach watch-c:26379'],
  ['#!/bin/sh\necho "cannot reach anybody"', 'cannot reach anybody'],
])('with %j in a Secret, a log still says %j', (text, shown) => {
  const redact = redactor(secretsOf(withFile(`${text}\n\nport 6379\n`, 'file'), []));
  expect(redact(shown.replace('******', /wipeitall|bluewhale/.exec(text)?.[0] ?? ''))).toBe(shown);
});

test('a password that YAML takes for an alias is not quoted', () => {
  const parse = () => parseManifests('kind: Secret\nstringData:\n  a: *bluewhale\n', 'a.yaml');
  expect(parse).toThrow(/^(?!.*bluewhale).*has no anchor/s);
});

test.each([
  ['PHRASE=correct walrus eats stapler', '++ PHRASE=correct', '++ PHRASE=******'],
  ['PHRASE=correct walrus eats stapler', '++ walrus eats stapler', '++ ******'],
  ['PHRASE="correct walrus"', 'walrus: command not found', '******: command not found'],
  ['Server=db;Id=sa;Pwd=Maple$yrup2020;Tls=on', "+ K='Maple$yrup2020'", "+ K='******'"],
  ['{"id": 1, "pw": Hedgehog#1987}', '"pw": Hedgehog#1"... is', '"pw": ******"... is'],
  ['a\ngDR4J1CxTqZxp7ntSiMvVWWrgDsT9z\n', 'bad key gDR4J1CxTqZ...', 'bad key ******...'],
  ['KEY=production-Zx81kQ7vLp2m\nA=1', 'in production, all is well', 'in production, all is well'],
  ['FLAGS="--tracing sampled"\nA=1', 'sampled 20 keys', 'sampled 20 keys'],
])('with %j in a Secret, the part in %j is judged', (text, line, shown) => {
  expect(redactor(secretsOf(withFile(text, 'app'), []))(line)).toBe(shown);
});

test.each([
  ['HOOK=https://hooks.example.com/t/blue-otter-canyon-42', 'blue-otter'],
  ['NTFY=https://ntfy.example.com/k3j9x2a', 'k3j9x2a'],
  ['SEED=https://tokenword@git.example.com', 'tokenword'],
  ['urls: [https://n.example.com/kiwi-pager, https://n.example.com/a]', 'kiwi-pager'],
  ['<url>https://n.example.com/kiwi-pager</url>', 'kiwi-pager'],
  ['abcd-efgh-ijkl-mnop=', 'efgh'],
  ['ABCD-EFGH-IJKL-MNOP:QRST', 'EFGH'],
])('the line %s of a file does not show %s', (line, part) => {
  const redact = redactor(secretsOf(withFile(`A=1\n${line}\n`, 'app.env'), []));
  expect(redact(`++ ${line}`)).not.toContain(part);
});

test.each([
  ['hunter2', String.raw`bad\nhunter2`],
  ['hunter2', 'pw%3Dhunter2'],
  ['ab"cd<ef>9!x', `message="refused ab'cd<ef>9!x"`],
])('the value %s does not show in %s', (value, line) => {
  const redact = redactor(secretsOf(withFile(`A=1\nB='${value}'\n`, 'app.env'), []));
  expect(redact(line)).not.toContain(value.slice(-5));
});

test.each([
  String.raw`msg="login failed: password=\"VALUE\""`,
  String.raw`{"body":"{\"password\":\"VALUE\",\"user\":\"\"}"}`,
  String.raw`{"config":"requirepass \"VALUE\""}`,
  String.raw`{"ran":"redis-cli -a \"VALUE\" ping"}`,
  '["redis-cli","-h","kv","-a","VALUE"]',
])('a password that the run does not know is hidden by its place in %s', (line) => {
  const redact = redactor(secretsOf([], []));
  expect(redact(line.replace('VALUE', '0dabe0ac327240bf'))).toBe(line.replace('VALUE', '******'));
});

test.each(['purple monkey dishwasher', 'Tr0ub4dor zX&k9!'])(
  'a shell that splits the password %j shows none of its words',
  (password) => {
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 's' },
      stringData: { password },
    };
    const redact = redactor(secretsOf([secret], []));
    const words = password.split(' ');
    const lines = [
      `>>> 'requirepass ${words.map((word) => `"${word}"`).join(' ')}'`,
      `+ exec redis-server --requirepass ${words.map((word) => `'${word}'`).join(' ')}`,
    ];
    const shown = lines.map(redact).join('\n');
    expect(words.filter((word) => shown.includes(word))).toEqual([]);
    expect(shown).toContain('exec redis-server --requirepass');
  },
);

test('a word of a password that Redis took for a directive is hidden', () => {
  const stringData = { password: 'marmot --Qz7vKx92mP' };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 's' }, stringData };
  expect(redactor(secretsOf([secret], []))(">>> 'qz7vkx92mp'")).toBe(">>> '******'");
});
