import { describe, expect, test } from 'vitest';
import {
  differences,
  promotedDifferences,
} from '../../../../src/checker/profile/replica-differences.ts';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import type { ServerProfileEvent } from '../../../../src/model/event/profile.ts';
import { explained, failed } from '../causes/build-context.ts';
import { at, runIndexOf } from '../small-index.ts';
import { MiB, profile } from './build-profile.ts';

type Change = Partial<ServerProfileEvent>;

const shop = { users: [{ name: 'shop', permissions: 'all' }] };
const maxmemory = (mib: number) => ({ settings: { maxmemory: String(mib * MiB) } });
const texts = (master: Change, replica: Change) =>
  differences(profile('kv-0', master), profile('kv-1', replica)).map(({ text }) => text);

test.each<[Change, Change, string]>([
  [shop, {}, 'kv-1 lacks the ACL user shop, which kv-0 has'],
  [shop, { users: [{ name: 'shop', permissions: 'read' }] }, 'shop has other rules on kv-1'],
  [maxmemory(100), maxmemory(8), 'maxmemory is 8 MiB on kv-1 and 100 MiB on kv-0'],
  [{ settings: { save: '60 1' } }, {}, 'save is "" on kv-1 and "60 1" on kv-0'],
  [{ settings: { appendonly: 'yes', appendfsync: 'always' } }, {}, 'appendonly is no on kv-1'],
  [{ settings: { 'notify-keyspace-events': 'xE' } }, {}, 'notify-keyspace-events is ""'],
  [{ modules: ['search'] }, {}, 'lacks the module search'],
  [{ functionLibraries: ['cart'] }, {}, 'lacks the function library cart'],
])('finds one difference: %j against %j', (master, replica, text) => {
  expect(texts(master, replica)).toEqual([expect.stringContaining(text)]);
});

test('a value that a server does not report is not a difference', () => {
  const full = profile('kv-0', { ...shop, modules: ['search'], functionLibraries: ['cart'] });
  const unknown = { users: null, modules: null, functionLibraries: null, settings: {} };
  const silent = { ...profile('kv-1'), ...unknown };
  expect([...differences(full, silent), ...differences(silent, full)]).toEqual([]);
});

test('ignores a policy without a limit, and the rules of another version', () => {
  expect(texts({ settings: { 'maxmemory-policy': 'allkeys-lru' } }, {})).toEqual([]);
  expect(texts(shop, { version: '8.0.0', users: [{ name: 'shop', permissions: 'x' }] })).toEqual(
    [],
  );
});

test('warns of a replica that differs from the master of its own shard', () => {
  const warnings = (...servers: ServerProfileEvent[]) =>
    warningsOf(runIndexOf(servers.map((server) => at(1, server))), []);
  expect(warnings(profile('kv-0', shop), profile('kv-1'))).toMatchObject([
    { id: 'replica-differs', evidence: ['kv-1 lacks the ACL user shop, which kv-0 has'] },
  ]);
  const otherShard = profile('kv-2', { shard: 'other' });
  expect(warnings(profile('kv-0', shop), profile('kv-1', shop), otherShard)).toEqual([]);
});

describe('the cause of a failure after kv-1 was promoted', () => {
  const outage = failed('outage-within-budget', { kind: 'outage-after-return' });
  const explain = (master: Change, replica: Change, promoted: Change, finding = outage) => {
    const events = [
      profile('kv-0', master),
      profile('kv-1', replica),
      profile('kv-2'),
      profile('kv-1', { ...replica, stage: 'after', master: true, ...promoted }),
    ].map((event) => at(1, event));
    return explained(finding, {
      promotedDifferences: promotedDifferences({ events }, { id: 'f1' }),
    });
  };

  test('names the user that it lacks and rejected', () => {
    expect(explain(shop, {}, { rejectedUsers: ['shop'] })).toMatchObject({
      cause: { id: 'new-master-rejects-user' },
      why: expect.stringContaining('kv-1 lacks the ACL user shop'),
    });
  });

  test('is not a user that no client tried, nor one that only another replica lacks', () => {
    expect(explain(shop, {}, {}).cause?.id).toBe('app-never-recovers');
    expect(explain(shop, shop, { rejectedUsers: ['shop'] }).cause?.id).toBe('app-never-recovers');
  });

  test('is its maxmemory only when it answered OOM', () => {
    const cause = (oomErrors: number) => explain({}, maxmemory(8), { oomErrors }).cause?.id;
    expect([cause(9), cause(0)]).toEqual(['new-master-out-of-memory', 'app-never-recovers']);
  });

  test('is a missing module only when the app kept failing', () => {
    const modules = { modules: ['search'] };
    expect(explain(modules, {}, {}).cause?.id).toBe('new-master-lacks-commands');
    expect(explain(modules, {}, {}, failed('outage-within-budget')).cause).toBeUndefined();
  });

  test('gives both limits when it evicted keys', () => {
    const evicted = failed('data-kept', { kind: 'evicted' });
    expect(explain(maxmemory(100), maxmemory(8), {}, evicted)).toMatchObject({
      cause: { id: 'new-master-evicts' },
      why: expect.stringContaining('maxmemory is 8 MiB on kv-1 and 100 MiB on kv-0'),
    });
  });
});
