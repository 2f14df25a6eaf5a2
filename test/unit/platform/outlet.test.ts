import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { lint } from '../../../src/api.ts';
import { UsageError } from '../../../src/model/errors.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import {
  type FilterOf,
  filterFailure,
  learnSecrets,
  shown,
  shownCall,
  shownError,
  shownIn,
  withOutlet,
} from '../../../src/platform/outlet.ts';
import { filterOf, hiding } from '../../../src/redact/filter.ts';

const password = 'tq7mw2p-zk41x';
const secretOf = (value: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'app' },
  stringData: { key: value },
});
const knowing = <T>(work: () => T, filters: FilterOf = filterOf): T =>
  withOutlet(filters, () => {
    learnSecrets([secretOf(password)]);
    return work();
  });

function manifestFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'outlet-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'all.json');
  const container = { name: 'redis', image: 'redis:7.4' };
  const pod = { ...secretOf(''), kind: 'Pod', stringData: undefined };
  const items = [secretOf(password), { ...pod, spec: { containers: [container] } }];
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return file;
}

function node(...args: string[]) {
  return spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 });
}

test("a command's usage error does not quote a Secret's value", () => {
  const flags = ['--manifests', manifestFile(), '--selector', `app=${password}`, '--json'];
  const { status, stdout, stderr } = node('src/cli.ts', 'plan', ...flags);
  expect(status).toBe(64);
  expect(stderr).toContain('app=******');
  expect(JSON.parse(stdout).error.detail).toContain('app=******');
  expect(stdout + stderr).not.toContain(password);
});

test("nor does the API's, which keeps its class", async () => {
  const options = { manifests: manifestFile(), flags: { selector: `app=${password}` } };
  const error = await lint(options).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(error.message).toContain('app=******');
  expect(error.stack + error.problem).not.toContain(password);
});

test("an error that nobody awaits does not quote a Secret's value, wherever it is thrown", () => {
  const script = `
    import { withOutlet } from './src/platform/outlet.ts';
    import { healWhenUnexpected } from './src/platform/unexpected.ts';
    import { filterOf } from './src/redact/filter.ts';
    import { manifestsOf } from './src/source/source.ts';
    await withOutlet(filterOf, () => {
      healWhenUnexpected(() => {});
      return manifestsOf(process.argv[1], {});
    });
    setImmediate(() => { throw new TypeError('cannot use ${password}\\n  at ${password}'); });`;
  const { status, stderr } = node('--input-type=module', '-e', script, manifestFile());
  expect(status).toBe(3);
  expect(stderr).toContain('unexpected: cannot use ******');
  expect(stderr).not.toContain(password);
});

test('a filter that throws gives a fixed sentence, and none of its input', () => {
  const fail = (text: string) => {
    throw new SyntaxError(`/${password}/ refuses ${text}`);
  };
  knowing(
    () => {
      expect(shown('a text')).toBe(filterFailure);
      expect(shownError(new Error('a text'))).toBe(filterFailure);
      expect(shownIn({ verdict: 'fail', reasons: ['a text'] })).toEqual({
        verdict: 'fail',
        reasons: [filterFailure],
      });
    },
    () => ({ own: fail, foreign: fail }),
  );
});

test('so does a filter that cannot be built, which is tried once', () => {
  const read = vi.fn(() => {
    throw new Error(password);
  });
  const redact = hiding([Object.defineProperty(secretOf(''), 'stringData', { get: read })]);
  expect(read).not.toHaveBeenCalled();
  for (const text of ['one', 'two']) expect(() => redact(text)).toThrow(filterFailure);
  expect(read).toHaveBeenCalledOnce();
});

test('a result keeps what programs read and users paste, even if a password is part of it', () => {
  const kept = {
    verdict: password,
    address: `${password}:6379`,
    reportDir: `my ${password}/report`,
    plan: { note: `a ${password}` },
    patch: { diff: `+ ${password} yes` },
    confirm: `run --fault ${password}`,
  };
  expect(knowing(() => shownIn({ ...kept, checks: [{ observed: `got ${password}` }] }))).toEqual({
    ...kept,
    checks: [{ observed: 'got ******' }],
  });
});

test("positions count in others' text, and not in our advice", () => {
  const advice = 'Set masterauth on every server, and pass --tls secret:NAME/KEY';
  expect(knowing(() => shown(advice))).toBe(advice);
  expect(knowing(() => shownError(new UsageError(advice)))).toBe(advice);
  expect(knowing(() => shown(`masterauth ${password}`))).toBe('masterauth ******');
  expect(shownError(new Error('bad line: masterauth abc123'))).toBe('bad line: masterauth ******');
  expect(shownError(new UsageError('got "DB_PASSWORD=abc123"'))).toBe('got "DB_PASSWORD=******"');
});

test("calls at the same time do not hide each other's secrets, and none stays known", async () => {
  const text = 'a first-k3y-91 b other-k3y-27';
  const call = (value: string) =>
    shownCall(filterOf, async () => {
      learnSecrets([secretOf(value)]);
      return text;
    });
  expect(await Promise.all([call('first-k3y-91'), call('other-k3y-27')])).toEqual([
    'a ****** b other-k3y-27',
    'a first-k3y-91 b ******',
  ]);
  expect(shown(text)).toBe(text);
});

test('reading the same set-up again makes no new filter', () => {
  const filters = vi.fn(filterOf);
  knowing(() => learnSecrets([secretOf(password)]), filters);
  expect(filters).toHaveBeenCalledOnce();
});
