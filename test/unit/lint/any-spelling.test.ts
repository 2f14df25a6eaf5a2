import { globSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { objectsWith } from './build.ts';

/**
 * Goal: a spelling that Redis and Kubernetes accept changes no finding.
 * Method: spell our known-bad set-ups and a few changes anew, with choices that fast-check draws.
 */

type Pick = <T>(...choices: T[]) => T;

const keyword = /^(yes|no|one|always|everysec|noeviction|allkeys-\w+|volatile-\w+)$/;
const synonyms =
  /^(replicaof|replica-(priority|read-only|announce-ip|serve-\S+)|min-replicas-\S+)$/;
const cased = (word: string, pick: Pick) =>
  pick(word, word.toUpperCase(), word[0].toUpperCase() + word.slice(1));

function respelledWord(word: string, pick: Pick): string {
  const megabytes = /^(\d+)mb$/.exec(word)?.[1];
  if (megabytes)
    return pick(word, `${megabytes}MB`, `${megabytes * 1024}kb`, `${megabytes * 2 ** 20}`);
  const spelled = keyword.test(word) ? cased(word, pick) : word;
  return /^[\w/.-]+$/.test(word) ? pick(spelled, `"${spelled}"`, `'${spelled}'`) : spelled;
}

function respelledLine(line: string, pick: Pick): string {
  if (!/^[a-z][^"']*$/.test(line)) return line;
  const words = line.split(' ');
  const name = words
    .splice(0, words[0] === 'sentinel' ? 2 : 1)
    .map((word) => (synonyms.test(word) ? pick(word, word.replace('replica', 'slave')) : word))
    .map((word) => cased(word, pick));
  const values = words.map((word) => respelledWord(word, pick));
  return pick('', '  ') + [...name, ...values].join(pick(' ', '\t', '   ')) + pick('', ' ');
}

function respelled(objects, pick: Pick) {
  const text = JSON.stringify(objects, (key, value) => {
    if (key.endsWith('.conf') && typeof value === 'string')
      return value.replaceAll(/^.+$/gm, (line) => respelledLine(line, pick));
    const mebibytes = /^(memory|storage)$/.test(key) && /^(\d+)Mi$/.exec(value)?.[1];
    if (mebibytes) {
      const bytes = mebibytes * 2 ** 20;
      return pick(value, bytes, `${mebibytes * 1024}Ki`, `${bytes}e0`, `${bytes * 1000}m`);
    }
    if (key === 'replicas' && value === 1) return pick(1, undefined);
    return value?.containers ? pick(value, { terminationGracePeriodSeconds: 30, ...value }) : value;
  });
  return JSON.parse(text);
}

const findings = (objects, previous) =>
  lintObjects(objects, { previous, hasBase: previous.length > 0 })
    .findings.map(({ id, severity }) => `${id} ${severity}`)
    .sort();

const limit = { container: { resources: { limits: { memory: '256Mi' } } } };
const lone = (...conf: string[]) => objectsWith({ conf, ...limit });
const changes = [
  [lone('appendonly yes'), lone('appendonly no')],
  [lone('appendonly no', 'save ""'), lone('appendonly yes', 'save ""')],
  [lone('appendonly yes', 'appendfsync no', 'maxmemory 250mb'), lone('appendonly yes')],
  [lone('appendonly no', 'save ""', 'maxmemory 64mb', 'maxmemory-policy allkeys-lru'), []],
  [lone('appendonly no', 'save ""', 'replicaof no one'), []],
];
const knownBad = globSync(`${import.meta.dirname}/../../../manifests/known-bad/*.yaml`)
  .sort()
  .map((file) => [parseManifests(readFileSync(file, 'utf8'), file), []]);

test.each([
  ['a change', changes, 40],
  ['a known-bad set-up', knownBad, 60],
])('%s has the same findings in any spelling', async (_, setups, numRuns) => {
  const seen = new Set();
  const property = fc.property(fc.nat(setups.length - 1), fc.gen(), (index, draw) => {
    const pick: Pick = (...choices) => choices[draw(fc.nat, choices.length - 1)];
    const [objects, previous] = setups[index];
    const expected = findings(objects, previous);
    for (const finding of expected) seen.add(finding);
    expect(findings(respelled(objects, pick), respelled(previous, pick))).toEqual(expected);
  });
  await fc.assert(property, { seed: 1, numRuns, endOnFailure: true });
  expect(seen.size).toBeGreaterThan(4);
});
