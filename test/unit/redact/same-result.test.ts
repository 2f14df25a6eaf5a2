import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { fix } from '../../../src/api.ts';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { redactEvent, redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { writeServer } from '../../support/fixable-server.ts';
import { evidenceOf, runOfFiles, type StoredRun } from '../checker/stored/stored-run.ts';

/** Secrets change no verdict, cause, fix or patch. */

const seed = 153;
const fixtures = join(import.meta.dirname, '../../fixtures');

const secretOf = (values: readonly string[]) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'settings' },
  stringData: Object.fromEntries(values.map((value, at) => [`SETTING_${at}`, value])),
});

/** The words and addresses in what the containers and Kubernetes said. */
function wordsIn({ events }: StoredRun): readonly string[] {
  const lines = events.flatMap((event) => {
    if ('lines' in event && Array.isArray(event.lines)) return event.lines;
    if (event.kind === 'repeated-errors') return event.errors.map(({ text }) => text);
    return event.kind === 'kube-warning' ? event.message : [];
  });
  return [...new Set(lines.join(' ').match(/[A-Za-z]{4,}(?::\d+)?/g) ?? [])];
}

const failures = ['known-bad', 'applications']
  .flatMap((folder) => readdirSync(join(fixtures, folder)).map((file) => join(folder, file)))
  .filter((name) => name.endsWith('.json.br') && !/control-|-healthy/.test(name))
  .map((name) => {
    const packed = brotliDecompressSync(readFileSync(join(fixtures, name)));
    return { name, run: runOfFiles(JSON.parse(packed.toString())) };
  })
  .filter(({ run }) => run.report.verdict === 'fail' && wordsIn(run).length > 0);

function judged(run: StoredRun, redact: (text: string) => string) {
  const events = run.events.map((event) => redactEvent(event, redact));
  const { verdict, findings } = evaluate({ ...evidenceOf(run), events });
  const checks = findings.map((one) => [one.id, one.verdict, one.cause?.id, one.fix?.remedy]);
  return { verdict, checks };
}

test('many recorded failures quote a log', () => {
  expect(failures.length).toBeGreaterThan(15);
});

test.each(failures)(
  '$name is judged the same if words of its logs are secrets',
  async ({ run }) => {
    const control = judged(run, (text) => text);
    const words = wordsIn(run);
    for (const some of [
      words,
      ...(await fc.sample(fc.subarray([...words]), { seed, numRuns: 1 })),
    ]) {
      expect(judged(run, redactor(secretsOf([secretOf(some)], [])))).toEqual(control);
      expect(judged(run, redactor(secretsOf([], some)))).toEqual(control);
    }
  },
);

const harmless = fc.subarray(
  `sync require file instance signature append appendonly always everysec save data yes redis
   redis:6379 redis://redis:6379/0 memory policy noeviction password-reset protected command`.split(
    /\s+/,
  ),
  { minLength: 4 },
);

test('a patch is the same with harmless values in a ConfigMap, in a Secret, or beside more Secrets', async () => {
  const patchWith = async (...objects: readonly object[]) => {
    const dir = mkdtempSync(join(tmpdir(), 'rkc-same-patch-'));
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
    const manifests = writeServer(dir, 'save ""', 'appendonly no', 'appendfsync no');
    for (const object of objects) appendFileSync(manifests, `---\n${JSON.stringify(object)}\n`);
    const result = await fix({ manifests, lintOnly: true, reportDir: join(dir, 'report') });
    const { verdict, patch, changes, left } = result;
    return { verdict, diff: patch?.diff, changes: changes.length, left: left.map(({ id }) => id) };
  };
  const keys = fc.array(fc.noBias(fc.stringMatching(/^[A-Za-z0-9]{24}$/)), { minLength: 1 });
  await fc.assert(
    fc.property(harmless, keys, async (values, more) => {
      const { stringData: data, ...secret } = secretOf(values);
      const configMap = { ...secret, kind: 'ConfigMap', data };
      const control = await patchWith(configMap);
      expect(control.diff).toContain('+    appendonly yes');
      expect(await patchWith(secretOf(values))).toEqual(control);
      expect(await patchWith(configMap, secretOf(more))).toEqual(control);
    }),
    { seed, numRuns: 6, endOnFailure: true },
  );
});
