import { expect, test } from 'vitest';
import { runRepositoryProgram } from '../../../src/platform/repository-program.ts';

const env = { PATH: process.env.PATH, ANY: 'made-up-value', HERE: process.cwd() };
const run = (script: string, more = {}) =>
  runRepositoryProgram('sh', ['-c', script], {
    env,
    timeoutMs: 20_000,
    signal: new AbortController().signal,
    ...more,
  });

test.each([
  ['set -x; false -p made-up', '+ false ******'],
  ['set -x; false -H "Authorization: Bearer made-up"', '+ false ******'],
  ['set -x; PW=abc; false', '+ PW=******\n+ false'],
  ['set -x; X=invented; echo "no $X"; false', '+ X=******\n+ echo ******\nno ******\n+ false'],
  ['echo "denied for $ANY"; false', 'denied for ******'],
  ['echo "got madeup0madeup0madeup0"; false', 'got ******'],
  ['echo "$HERE/a.yaml:3: no such key"; false', `${process.cwd()}/a.yaml:3: no such key`],
])('`%s` shows its messages and no value', async (script, said) => {
  expect(await run(`exec >&2; ${script}`)).toMatchObject({ exitCode: 1, said });
});

test.each([
  [
    'is the key of a secret',
    'password',
    '--set auth.password=Xy7kq',
    undefined,
    '--set auth.******=******',
  ],
  ['is part of a secret', 'production', 'production-Xy7kq', /production-Xy7kq/, '******'],
  ['contains a secret', 'known Xy7kq', 'known Xy7kq', /known/, '******'],
])('hides both where a variable %s', async (_, ANY, line, known, shown) => {
  const redact = known && ((text: string) => text.replace(known, '******'));
  const script = `exec >&2; echo '${line}'; echo failed; false`;
  expect((await run(script, { env: { ...env, ANY }, redact })).said).toBe(`${shown}\nfailed`);
});

test.each([
  ['for a shell', 'dollar$sign&amp', String.raw`dollar\$sign\&amp`],
  ['for JSON', 'quote"zebra', String.raw`quote\"zebra`],
  ['for a URL', 'at@sign/slash', 'at%40sign%2Fslash'],
  ['not at all, and very long', 'a-'.repeat(20_000), 'a-'.repeat(20_000)],
])('hides a variable that is escaped %s', async (_, ANY, shown) => {
  const { said } = await run(`echo 'got ${shown}' >&2; false`, { env: { ...env, ANY } });
  expect(said).toBe('got ******');
});

test('hides a traced argument of several lines', async () => {
  const script = `bash --norc -xc ': "a\ndsn: Xy7kq"'; echo failed >&2; false`;
  expect((await run(script)).said).toBe('+ : ******\nfailed');
});

test('leaves the data as it is, and shows it only on request', async () => {
  const { stdout, said } = await run('echo $ANY; false');
  expect([String(stdout), said]).toEqual(['made-up-value\n', '']);
  expect((await run('echo no $ANY; false', { showsStdout: true })).said).toBe('no ******');
});

test('redacts a program that exceeds a limit', async () => {
  expect(await run('echo $ANY >&2', { maxBytes: 1 })).toMatchObject({
    exitCode: null,
    said: '******',
  });
});
