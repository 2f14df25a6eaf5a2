import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { UsageError } from '../../../src/model/errors.ts';
import { planFrom } from '../../../src/source/plan-from.ts';

const folder = join(import.meta.dirname, '../../fixtures/bad-plans');
const names = readdirSync(folder)
  .filter((name) => name.endsWith('.yaml'))
  .sort();

/** Goal: a plan that is wrong is refused with file, line, column and what to write instead. */
test.each(names)('%s', async (name) => {
  const path = join(folder, name);
  const error: unknown = await planFrom(path, { values: {}, origins: {} }, 'auto').catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(UsageError);
  const { message } = error as UsageError;
  expect(message).toMatch(/^[^:]+\.yaml:\d+:\d+: /);
  await expect(message.replace(folder, '').slice(1)).toMatchFileSnapshot(
    path.replace(/yaml$/, 'txt'),
  );
});

test('there are ten and more of them, each with its message', () => {
  const files = readdirSync(folder);
  expect(names.length).toBeGreaterThanOrEqual(10);
  for (const name of names) expect(files).toContain(name.replace(/yaml$/, 'txt'));
  expect(readFileSync(join(folder, names[0] ?? ''), 'utf8')).not.toBe('');
});
