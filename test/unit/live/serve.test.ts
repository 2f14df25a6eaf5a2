import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { judgeCluster } from '../../../src/lint/live/judge.ts';
import { readingTimeoutMs, serveLive } from '../../../src/lint/live/serve.ts';
import type { LiveResult } from '../../../src/lint/result.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { toolRepository } from '../../../src/model/repository.ts';
import { toolVersion } from '../../../src/platform/tool-version.ts';
import { finding, freeText, result, row } from './results.ts';

/** Serves these readings in turn, on a clock that moves only in `pass`. */
function serve(readings: readonly (LiveResult | Error | 'hangs')[], port = 0) {
  const abort = new AbortController();
  const logs: string[] = [];
  const signals: AbortSignal[] = [];
  const sleepers = new Map<number, () => void>();
  let nowMs = 1000;
  const sleep = (ms: number, signal?: AbortSignal) =>
    new Promise<void>((resolve, reject) => {
      sleepers.set(ms, resolve);
      signal?.addEventListener('abort', () => reject(signal.reason));
    });
  const ended = serveLive(
    {
      address: { host: '127.0.0.1', port },
      namespace: null,
      clock: { nowUs: () => nowMs * 1000, wallMs: () => nowMs, sleep },
      log: (text) => logs.push(text),
      async read(signal) {
        const next = readings[signals.push(signal) - 1] ?? 'hangs';
        if (next instanceof Error) throw next;
        return next === 'hangs' ? new Promise(() => {}) : next;
      },
    },
    abort.signal,
  ).catch((error: unknown) => error);
  onTestFinished(() => abort.abort());
  const url = async () => {
    await expect.poll(() => logs).not.toEqual([]);
    return new URL(logs[0]?.replace('serving ', '') ?? '');
  };
  async function scrape() {
    const text = await (await fetch(await url())).text();
    const present = text.matchAll(/redis_namespace="(\w+)".*answer="(.+)"\} 1$/gm);
    const answers = [...present].map(([, namespace, answer]) => `${namespace} ${answer}`);
    return { text, answers, completedS: Number(/_seconds\{.*\} (.+)/.exec(text)?.[1]) };
  }
  async function pass(ms: number) {
    await expect.poll(() => sleepers.has(ms)).toBe(true);
    nowMs += ms;
    sleepers.get(ms)?.();
    sleepers.delete(ms);
    return scrape();
  }
  return { abort, ended, logs, signals, url, scrape, pass };
}

const yes = result([row('yes')]);
const no = result([row('no')], finding('cannot-fail-over', 'error'));

test('reads once a minute and never for a scrape, and keeps free text for the log', async () => {
  const { scrape, pass, signals, logs, url } = serve([no, no, yes]);
  const { text } = await scrape();
  expect(text).toContain(
    '_findings{redis_namespace="shop",redis="StatefulSet/redis",rule="cannot-fail-over",severity="error",scope="state"} 1',
  );
  expect(text).not.toContain(freeText);
  expect((await fetch(new URL('/', await url()))).status).toBe(404);
  expect(signals).toHaveLength(1);
  expect(await pass(60_000)).toMatchObject({ answers: ['shop no'], completedS: 61 });
  expect(logs.filter((line) => line.includes(freeText))).toHaveLength(1);
  const cured = await pass(60_000);
  expect(cured.answers).toEqual(['shop yes']);
  expect(cured.text).not.toContain('cannot-fail-over');
});

test.each([new Error('refused'), new UsageError('found no Redis')])(
  'no yes outlives %s',
  async (error) => {
    const { pass, logs } = serve([yes, error, yes]);
    expect(await pass(60_000)).toMatchObject({ answers: ['shop unread'], completedS: 1 });
    expect(logs.at(-1)).toContain(error.message);
    expect(await pass(60_000)).toMatchObject({ answers: ['shop yes'], completedS: 121 });
  },
);

test('a reading that hangs is aborted, and the next one starts', async () => {
  const { pass, signals } = serve([yes, 'hangs', no]);
  await pass(60_000);
  expect(await pass(readingTimeoutMs)).toMatchObject({ answers: ['shop unread'], completedS: 1 });
  expect(signals[1]?.aborted).toBe(true);
  expect((await pass(0)).answers).toEqual(['shop no']);
});

test('a Redis stays unread while its namespace is, and goes once it is seen to be gone', async () => {
  const { findings } = await judgeCluster(
    { context: 'prod', namespaces: [], unread: [{ namespace: 'shop', reason: '403' }], notes: [] },
    { kubeconfig: null, context: null, namespace: null, selector: null },
    true,
  );
  const web = [row('yes', 'web')];
  const { pass } = serve([yes, result(web, ...findings), result(web)]);
  expect(await pass(60_000)).toMatchObject({ answers: ['shop unread', 'web yes'], completedS: 1 });
  expect(await pass(60_000)).toMatchObject({ answers: ['web yes'], completedS: 121 });
});

test('two rows of one workload get the worse answer', async () => {
  expect((await serve([result([row('no'), row('yes')])]).scrape()).answers).toEqual(['shop no']);
});

test('of the errors of a first reading, only a usage error ends the command', async () => {
  expect(await serve([new UsageError('wrong flag')]).ended).toBeInstanceOf(UsageError);
  expect(await serve([new Error('refused')]).scrape()).toMatchObject({
    answers: [],
    completedS: 0,
  });
});

test('a taken port is a usage error, and a signal frees it even during a reading', async () => {
  const first = serve(['hangs']);
  const port = Number((await first.url()).port);
  expect(await serve([yes], port).ended).toBeInstanceOf(UsageError);
  first.abort.abort('stopped');
  expect(await first.ended).toBe('stopped');
  expect((await serve([yes], port).scrape()).answers).toEqual(['shop yes']);
});

test.each([
  ['80', '127.0.0.1'],
  ['localhost:80', 'localhost'],
  ['[::1]:80', '::1'],
])('--serve %s means %s', (text, host) => {
  expect(parseArguments(['lint', '--live', '--serve', text])).toMatchObject({
    serve: { host, port: 80 },
  });
});

test.each([
  ['--serve 80', 'only with --live'],
  ['--state-only', 'only with --live'],
  ['--live --serve', 'needs a value'],
  ['--live --serve :80', 'expected [HOST:]PORT'],
  ['--live --serve 65536', 'expected [HOST:]PORT'],
  ['--live --serve 80 --json', 'leave out --json'],
  ['--live --serve 80 --fail-on error', 'leave out --fail-on'],
])('lint %s is refused', (words, message) => {
  expect(() => parseArguments(['lint', ...words.split(' ')])).toThrow(message);
});

test("the manifest runs this release's image, and may get only its own login", () => {
  const file = join(import.meta.dirname, '../../../manifests/live/monitor.yaml');
  const [, role, , deployment] = parseAllDocuments(readFileSync(file, 'utf8')).map((one) =>
    one.toJS(),
  );
  const [{ image, args, ports }] = deployment.spec.template.spec.containers;
  expect(image).toBe(`ghcr.io/${toolRepository.toLowerCase()}:${toolVersion}`);
  const name = 'redis-k8s-chaos-live';
  expect(parseArguments(args, (_, text) => text.replace('$(NAMESPACE)', 'shop'))).toMatchObject({
    stateOnly: true,
    serve: { port: ports[0].containerPort },
    flags: { values: { namespace: 'shop', authUser: 'rkc-live', auth: { name } } },
  });
  const rules: { resources: string[] }[] = role.rules;
  expect(rules.filter(({ resources }) => resources.includes('secrets'))).toMatchObject([
    { resourceNames: [name], verbs: ['get'] },
  ]);
});
