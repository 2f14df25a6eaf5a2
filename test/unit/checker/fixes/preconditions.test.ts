import { expect, test } from 'vitest';
import { everyAdvice } from '../../../../src/checker/advice-catalogue.ts';
import { versionsByDirective } from '../../../../src/redis/versions.ts';

/** Goal: no advice asks for a setting or a field without a check that the set-up lacks it. */

/** Directives that are plain words too count only in a snippet. The plan's fields are no part of a set-up. */
function namesSetting({ summary, snippet }) {
  const words = summary.match(/(?<![\w.-])[a-z][\w-]+/g) ?? [];
  const isDirective = (word) =>
    [word, `sentinel ${word}`].some((one) => versionsByDirective.has(one)) &&
    /-|^\w{10,}$/.test(word);
  const isField = (word) => /^[a-z]+[A-Z]/.test(word);
  return (
    words.some((word) => isDirective(word) || isField(word)) ||
    ['yaml', 'redis.conf', 'sentinel.conf'].includes(snippet?.language)
  );
}

const unchecked = (all) =>
  all
    .filter((one) => namesSetting(one) && !one.remedy && !one.precondition)
    .map((one) => one.summary);

test('every cause and warning that names a setting has a remedy or a precondition', () => {
  expect([...new Set(unchecked(everyAdvice))]).toEqual([]);
});

test('an entry without either is refused', () => {
  const summaries = ['Set repl-timeout 5', 'Raise initialDelaySeconds'];
  expect(unchecked([...summaries, 'Read the log'].map((summary) => ({ summary })))).toEqual(
    summaries,
  );
});
