import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { fix, lint } from '../../../src/api.ts';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { learnSecrets, shownIn, withOutlet } from '../../../src/platform/outlet.ts';
import { filterOf } from '../../../src/redact/filter.ts';
import { redactEvent, redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { writeServer } from '../../support/fixable-server.ts';
import { evidenceOf, runOfFiles, type StoredRun } from '../checker/stored/stored-run.ts';

/** Secrets change no verdict, cause, fix or patch, and no word that we wrote. */

const seed = 153;
const fixtures = join(import.meta.dirname, '../../fixtures');

const secretOf = (values: readonly string[], key = 'SETTING') => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'settings' },
  stringData: Object.fromEntries(values.map((value, at) => [`V${at}_${key}`, value])),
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

/** The words of a result's sentences that its input lacks, so that only we can have written them. */
function ownWordsIn(result: unknown, input: unknown): readonly string[] {
  const wordsOf = (text: string) => text.match(/[A-Za-z]{3,}/g) ?? [];
  const given = new Set(wordsOf(JSON.stringify(input).toLowerCase()));
  const sentences = JSON.stringify(result).replaceAll('\\n', ' ');
  return [...new Set(wordsOf(sentences))].filter((word) => !given.has(word.toLowerCase()));
}

/** Each word as a password, as a setting, and as a part of a passphrase. */
const secretsWith = (words: readonly string[]) => [
  secretOf(words, 'PASSWORD'),
  secretOf(words),
  secretOf(['this is not a secret', ...words.map((word) => `walrus ${word} stapler`)], 'KEY'),
];

test.each(failures)('no value of a Secret changes a word that we wrote of $name', ({ run }) => {
  const { findings } = evaluate(evidenceOf(run));
  const words = ownWordsIn(findings, run.events);
  expect(words.length).toBeGreaterThan(30);
  for (const secret of secretsWith(words)) {
    const shown = withOutlet(filterOf, () => {
      learnSecrets([secret]);
      return shownIn(findings);
    });
    expect(shown).toEqual(findings);
  }
});

/** A server without persistence, in a folder with these objects. */
function serverBeside(objects: readonly object[], edit = (text: string) => text) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-same-patch-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const manifests = writeServer(dir, 'save ""', 'appendonly no', 'appendfsync no');
  const text = edit(readFileSync(manifests, 'utf8'));
  const more = objects.map((object) => `---\n${JSON.stringify(object)}\n`);
  writeFileSync(manifests, text + more.join(''));
  return { text, manifests, reportDir: join(dir, 'report') };
}

async function patchOf({ manifests, reportDir }: ReturnType<typeof serverBeside>) {
  const { verdict, patch, changes, left } = await fix({ manifests, lintOnly: true, reportDir });
  return { verdict, diff: patch?.diff, changes: changes.length, left: left.map(({ id }) => id) };
}

test('no value of a Secret changes a word of lint', async () => {
  const said = async (...objects: readonly object[]) => {
    const { findings } = await lint({ manifests: serverBeside(objects).manifests });
    return findings.map(({ id, message, fix }) => [id, message, fix.summary, fix.snippet?.text]);
  };
  const control = await said();
  expect(control.join()).toContain('writes are not saved');
  for (const secret of secretsWith(ownWordsIn(control, serverBeside([]).text)))
    expect(await said(secret)).toEqual(control);
});

test.each([
  {
    added: ['status'],
    edit: (text: string) =>
      text
        .replace('  serviceName', '  replicas: 6\n$&')
        .replace('dir /data', '$&\n    cluster-enabled yes')
        .replace('sh, -c, redis-cli ping | grep -q PONG', 'redis-cli, ping'),
  },
  {
    added: ['storage', 'ReadWriteOnce'],
    edit: (text: string) =>
      text
        .replace(/ +volumeClaimTemplates:.*/s, '')
        .replace('volumes: [', 'volumes: [{name: data, emptyDir: {}}, '),
  },
])('a patch adds $added, whichever of its words a Secret has', async ({ added, edit }) => {
  const saving = (text: string) => edit(text).replace(/save ""[\s\w]+fsync no/, 'appendonly yes');
  const patchWith = (object: object) => patchOf(serverBeside([object], saving));
  const control = await patchWith(secretOf([]));
  const words = ownWordsIn(control.diff?.match(/^\+ .*/gm), serverBeside([], edit).text);
  expect(words).toEqual(expect.arrayContaining(added));
  for (const secret of secretsWith(words)) expect(await patchWith(secret)).toEqual(control);
});

const harmless = fc.subarray(
  `sync require file instance signature append appendonly always everysec save data yes redis
   redis:6379 redis://redis:6379/0 memory policy noeviction password-reset protected command`.split(
    /\s+/,
  ),
  { minLength: 4 },
);

test('a patch is the same with harmless values in a ConfigMap, in a Secret, or beside more Secrets', async () => {
  const patchWith = (...objects: readonly object[]) => patchOf(serverBeside(objects));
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
