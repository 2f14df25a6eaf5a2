import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { fix, lint } from '../../../src/api.ts';
import { apiType, typeOfKind } from '../../../src/kube/api-schema.ts';
import { isMap } from '../../../src/model/json-value.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { folderOf } from '../kube/manifest-files.ts';

const valid = readFileSync(new URL('../../fixtures/empty-keys.yaml', import.meta.url), 'utf8');

/** Adds optional maps and lists of the API as keys without a value, where `isChosen` says so. */
function withEmptyKeys(value: unknown, type: string | null, isChosen: () => boolean): unknown {
  if (Array.isArray(value)) return value.map((one) => withEmptyKeys(one, type, isChosen));
  const fields = type === null ? null : apiType(type);
  if (!isMap(value) || fields === null) return value;
  const result = { ...value };
  for (const [key, field] of fields) {
    const isCollection = field.shape !== 'one' || apiType(field.type) !== null;
    if (key in value) result[key] = withEmptyKeys(value[key], field.type, isChosen);
    else if (isCollection && isChosen()) result[key] = null;
  }
  return result;
}

async function results(isChosen: () => boolean): Promise<Record<string, readonly unknown[]>> {
  const written = (text: string): string =>
    parseAllDocuments(text)
      .map((document) => document.toJS())
      .map((one) => withEmptyKeys(one, typeOfKind(one.apiVersion, one.kind), isChosen))
      .map((one) => stringify(one, { nullStr: '' }))
      .join('---\n');
  const root = await folderOf({
    'old.yaml': written(valid),
    'new.yaml': written(valid.replace('hz 10', 'hz 20')),
  });
  execFileSync('git', ['init', '-q', root], { env: { PATH: process.env.PATH }, stdio: 'pipe' });
  const [manifests, toManifests] = [join(root, 'old.yaml'), join(root, 'new.yaml')];
  const values = { manifests, toManifests, fault: 'upgrade' } as const;
  const plan = await planFrom(null, { values, origins: {} }, 'kind');
  const { setup } = await checkPlan(plan, new AbortController().signal);
  const { findings } = await lint({ manifests, toManifests });
  const { changes } = await fix({ manifests, lintOnly: true, reportDir: join(root, 'report') });
  return {
    plan: setup.upgrade?.changes ?? [],
    lint: findings.map(({ message }) => message),
    fix: changes.map(({ title }) => title),
  };
}

test('plan, lint and fix read an empty key as one that is left out', async () => {
  const expected = await results(() => false);
  for (const lines of Object.values(expected)) expect(lines[0]).toEqual(expect.any(String));
  expect(await results(() => true)).toEqual(expected);
  await fc.assert(
    fc.property(fc.iterator(fc.boolean(), { minLength: Infinity }), async (choices) => {
      expect(await results(() => choices.next().value)).toEqual(expected);
    }),
    { seed: 1, numRuns: 3 },
  );
}, 60_000);
