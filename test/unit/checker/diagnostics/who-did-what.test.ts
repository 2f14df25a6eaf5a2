/** Goal: a result quotes what managers logged and what servers refused, and tells of a full sync. */
import { describe, expect, test } from 'vitest';
import { withDiagnostics } from '../../../../src/checker/diagnostics/describe.ts';
import { denialsAfter } from '../../../../src/checker/diagnostics/servers.ts';
import { fullSyncs } from '../../../../src/checker/figures.ts';
import { addedLines } from '../../../../src/expectations/log-lines.ts';
import { noteSections } from '../../../../src/report/text/projection-text.ts';
import { managerExcerpts } from '../../../../src/run/evidence/log-excerpts.ts';
import { denialsIn } from '../../../../src/run/profile/record-profiles.ts';
import { faultOf, reportOf } from '../../action/report.ts';
import { podOf, worldOf } from '../../topology/replication-world.ts';
import { failed, noDiagnosis } from '../causes/build-context.ts';
import { profile } from '../profile/build-profile.ts';
import { indexedFault } from '../small-index.ts';

describe("a manager's log", () => {
  test.each([
    ['new messages before usual ones', 'tick 1\nadding b\ntick 2\n', ['adding b']],
    ['a usual message, if it is the only one', 'tick 1\ntick 2\ntick 3\n', ['tick 3']],
    ['nothing, if it did not grow', 'tick 1\n', []],
    ['all of a restarted one', 'hello\n', ['hello']],
    ['at most four lines', 'tick 1\na\nb\nc\nd\ne\n', ['b', 'c', 'd', 'e']],
  ])('gives %s', (_, log, lines) => {
    expect(addedLines(log, 'tick 1\n')).toEqual(lines);
  });

  test("is quoted from the fault on, without secrets, and a server's is not", () => {
    const pod = (index, name) => podOf(index, { name, owner: { kind: 'Job', name } });
    const watched = [podOf(0), pod(4, 'keeper'), pod(5, 'keeper-29000000')];
    const context = {
      recorder: { world: worldOf() },
      redact: (text) => text.replaceAll('hunter2', '***'),
    };
    const events = [
      { kind: 'places', declared: { managers: ['keeper'] } },
      ...watched.map((one) => ({ kind: 'pod', pod: one })),
    ];
    const read = (text) =>
      managerExcerpts(
        context,
        [...watched, pod(6, 'operator')].map((one) => ({ pod: one, container: 'c', text })),
        events,
      ).map((one) => `${one.pod}: ${one.lines}`);
    expect(read('formed\n')).toEqual([]);
    events.push({ kind: 'fault' });
    expect(read('formed\njoined with hunter2\n')).toEqual(
      ['keeper', 'keeper-29000000', 'operator'].map((name) => `${name}: joined with ***`),
    );
  });
});

test('a failure shows managers, denials and errors of loading, and a doubt does not', () => {
  const said = (lines) => [{ pod: 'p', lines }];
  const diagnosis = { ...noDiagnosis, managers: said(['a']), denials: ['b'], loads: said(['c']) };
  const shown = (verdict) =>
    withDiagnostics({ ...failed('slots-covered'), verdict }, diagnosis).diagnostics;
  expect(shown('fail').flatMap(({ lines }) => lines)).toEqual(['a', 'b', 'c']);
  expect(shown('inconclusive')).toBeUndefined();
});

test("a denial names no key, no unknown user, and nothing of the observer's", () => {
  const entry = (reason, object, username, ip = '10.0.0.2') =>
    new Map(Object.entries({ reason, object, username, 'client-info': `id=1 addr=${ip}:4 x` }));
  const log = [
    entry('command', 'cluster|failover', 'upkeep'),
    entry('key', 'card:1', 'upkeep'),
    entry('auth', 'AUTH', 'hunter2'),
    entry('command', 'module|list', 'upkeep', '10.0.0.9'),
  ];
  expect(denialsIn(log, ['10.0.0.9'], (user) => user === 'upkeep').map(({ text }) => text)).toEqual(
    [
      'the command cluster|failover to the user upkeep',
      'a key to the user upkeep',
      'a login to an unknown user',
    ],
  );
});

const fault = indexedFault({ before: worldOf() });

test('only the denials since the fault count', () => {
  const denied = (stage, ...texts) =>
    profile('kv-0', { stage, runId: 'run-0', denials: texts.map((text) => ({ text, count: 1 })) });
  const after = denied('after', 'new', 'old');
  expect(denialsAfter([denied('before', 'old'), after], fault)).toEqual(['kv-0 denied new']);
  expect(denialsAfter([after], fault)).toEqual([]);
});

test.each([
  ['rose', [2, 3], 'kv-1', /kv-1 returned as a replica.*kv-0 served 1 full sync /],
  ['stayed', [2, 2], 'kv-1', /^$/],
  ['was not read before', [null, 3], 'kv-1', /^$/],
  ['rose on the victim itself', [2, 3], 'kv-0', /^$/],
])('the note on a count of full syncs that %s', (_, [first, second], pod, text) => {
  const master = (stage, count) => profile('kv-0', { stage, runId: 'run-0', fullSyncs: count });
  const events = [
    ...(first === null ? [] : [master('before', first)]),
    master('after', second),
    profile('kv-1', { stage: 'after' }),
  ];
  const record = { ...faultOf({}), id: 'f1' };
  record.target = { ...record.target, pod };
  const faults = [{ ...record, ...fullSyncs({ events, faults: [fault] }, record) }];
  const note = noteSections(reportOf({ faults })).find(({ title }) => title === 'Full sync');
  expect(note?.lines[0] ?? '').toMatch(text);
});
