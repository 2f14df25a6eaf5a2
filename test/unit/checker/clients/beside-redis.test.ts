/** What is put down to a client library, and what to Redis. Times are seconds. */
import { describe, expect, test } from 'vitest';
import { judgeClient } from '../../../../src/checker/clients/judge-client.ts';
import { plan, victim } from '../script-plan.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';
import { span, stallFrom } from '../structure/bare-index.ts';
import { finding } from '../verdict/small-finding.ts';

/**
 * One request a second for the victim's key `hit` and for `other`. The options of those names list when
 * the key fails. `applied` says how often the write of `hit` in a second is in the ledger.
 */
function loadOf({
  hit = [[10, 12]],
  other = [],
  applied = {},
  endS = 50,
  node = 'n',
  error = 'timeout',
  isRead = true,
} = {}) {
  const operations = [];
  const events = ['drain', 'audit'].map((name) =>
    at(50_500, { kind: 'phase', name, edge: 'begin' }),
  );
  for (const [key, slot, away] of [
    ['hit', 100, hit],
    ['other', 6000, other],
  ]) {
    const entries = [];
    for (let s = 1; s <= endS; s++) {
      const fails = away.some(([from, to]) => s >= from && s < to);
      const answer = fails
        ? { outcome: 'indeterminate', value: null, error }
        : { value: entries.length + 1, node };
      operations.push(request({ id: `${key}${s}`, key, startUs: s * 1e6, ...answer }));
      entries.push(
        ...Array((key === 'hit' ? applied[s] : null) ?? (fails ? 0 : 1)).fill(`${key}${s}`),
      );
    }
    events.push(
      at(0, initial(key, slot)),
      at(51_000, { kind: 'counter-read', key, stage: 'after', value: entries.length, error: null }),
      at(51_000, { kind: 'ledger', key, offset: 0, entries, last: isRead || key === 'hit' }),
    );
  }
  return { operations, events };
}

const outage = 'outage-within-budget';
const asked = {
  ...plan,
  load: { ...plan.load, rate: 2 },
  assert: { ...plan.assert, outageBudgetMs: 6000 },
};
const healthy = loadOf();
const redisWith = ({ events, operations }) => runIndexOf(events, operations, () => asked);
const healthyRedis = redisWith(healthy);

/** By default there is one fault at 10 s, with a budget of 6 s. Redis and the client both take 3 s. */
function judged({
  client,
  redis,
  run,
  faults = [{}],
  moments,
  ofFault = [],
  ofData = [],
  landed = 'pass',
  evidence,
}) {
  const perFault = faults.map((change) => {
    const fault = indexedFault({ endUs: 50e6, ...change });
    const backUs = fault.beginUs + 2e6;
    const guards = [
      finding('fault-landed', { verdict: landed }),
      finding('load-sufficient', { verdict: 'pass' }),
    ];
    return {
      fault,
      recovery: {
        parts: [{ ...span(0, 50), violations: [] }],
        baseUs: backUs,
        recoveredUs: backUs,
      },
      victims: [
        {
          target: victim,
          moments: { lastAckUs: backUs - 2e6, promotedUs: backUs, firstAckUs: backUs, ...moments },
        },
      ],
      findings: [...guards, ...ofFault].map((one) => ({ ...one, faultId: fault.id })),
    };
  });
  const index = {
    ...(redis ? redisWith(loadOf(redis)) : healthyRedis),
    faults: perFault.map(({ fault }) => fault),
    ...run,
  };
  const library = {
    id: 'ioredis',
    name: 'ioredis',
    version: '6.2.0',
    preset: 'defaults',
    options: {},
    rate: 2,
  };
  return judgeClient(
    {
      run: index,
      perFault,
      windows: [],
      dataKept: finding('data-kept', { verdict: 'pass' }),
      findings: ofData,
    },
    { client: library, ...loadOf(client), ...evidence },
  );
}

const takes = (s) => ({ hit: [[10, 9 + s]] });
const frozen = (from, to) => ({ hit: [[from, to]], other: [[from, to]] });
const everyOtherSecond = Array.from({ length: 20 }, (_, n) => [11 + 2 * n, 12 + 2 * n]);
const refused = { hit: everyOtherSecond, other: everyOtherSecond, error: 'READONLY' };
const usersApp = { events: [at(0, { kind: 'app', own: false })] };
const unclaimed = { plan: { ...asked, faults: { ...plan.faults, claims: [] } } };
const [lost, doubled] = [{ applied: { 20: 0 } }, { applied: { 20: 2 } }];
const twoFaults = (id) => [{ endUs: 30e6 }, { id, beginUs: 30e6, injectedUs: 30e6 }];

// biome-ignore format: one case in each line
test.each([
  ['is back with Redis', {}, 'pass', 'applied each acknowledged write once'],
  ['is late alone', { client: takes(9) }, 'fail', 'the client took 9.0s (budget 6.0s)'],
  ['is not measurably later than Redis', { client: takes(9), redis: takes(6) }, 'inconclusive', 'Redis itself'],
  ['is within a budget of a late Redis', { client: takes(13), redis: takes(7) }, 'inconclusive', 'Redis itself'],
  ['is later still', { client: takes(14), redis: takes(7) }, 'fail', 'took 14.0s'],
  ['is late where Redis failed that check', { client: takes(9), ofFault: [finding(outage)] }, 'inconclusive', 'Redis itself'],
  ['is late where Redis failed another', { client: takes(9), ofFault: [finding('no-ghosts'), finding(outage, { verdict: 'pass' })] }, 'fail', 'took 9.0s'],
  ['keeps failing half of its requests', { client: refused }, 'fail', 'requests were refused'],
  ['does so where Redis failed too', { client: refused, ofFault: [finding(outage)] }, 'inconclusive', 'Redis itself'],
  ['was not writing before the fault', { client: { other: [[3, 9]] } }, 'inconclusive', 'not writing other'],
  ['stopped before the fault', { client: { endS: 9 } }, 'inconclusive', /ended before the fault$/],
  ['stopped during the fault', { client: { endS: 11 } }, 'inconclusive', 'before the fault was over'],
  ['fails again at the very end', { client: frozen(47, 51) }, 'inconclusive', 'unknown'],
  ['was restarted within the budget', { evidence: { events: [...healthy.events, at(14_000, { kind: 'client-restarted' })] } }, 'inconclusive', 'had not recovered'],
  ['met a fault that missed', { landed: 'inconclusive' }, 'inconclusive', 'not known to have hit'],
  ['met no fault', { faults: [{ injectedUs: null }] }, 'inconclusive', 'no fault was injected'],
  ["has no key on the master's shard", { faults: [{ targets: [{ ...victim, slots: ['9'] }, { ...victim, role: 'slave' }] }] }, 'inconclusive', 'no key on the shard'],
  ['met the loss of a replica', { faults: [{ targets: [{ ...victim, role: 'slave' }] }] }, 'pass', 'resumed'],
  ['sent nothing', { client: { endS: 0 } }, 'inconclusive', /^it had no load$/],
  ['left unreadable files', { evidence: { unreadable: 'bad JSON' } }, 'inconclusive', 'bad JSON'],
  ['lost a write, like Redis', { client: lost, ofData: [finding('data-kept')] }, 'inconclusive', 'Redis itself failed'],
  ['lost a write alone', { client: lost, ofData: [finding('data-kept', { verdict: 'pass' }), finding('one-owner')] }, 'fail', 'lost'],
  ["lost a write, like the user's app", { client: lost, run: usersApp, ofData: [finding('data-kept')] }, 'inconclusive', 'Redis itself failed'],
  ['lost a write and has a duplicate', { client: { applied: { 20: 0, 30: 2 } } }, 'fail', 'twice'],
  ['lost nothing, unlike Redis', { ofData: [finding('data-kept')] }, 'pass', 'resumed'],
  ['has a duplicate where Redis lost keys', { client: doubled, ofData: [finding('data-kept')] }, 'fail', 'twice'],
  ['has a duplicate, like the built-in app', { client: doubled, ofData: [finding('data-kept'), finding('no-duplicates')] }, 'inconclusive', 'Redis itself failed'],
  ["has a duplicate, like the user's app", { client: doubled, run: usersApp, ofData: [finding('data-kept'), finding('no-duplicates')] }, 'fail', 'twice'],
])('a client that %s', (_, story, verdict, reason) => {
  const { result, finding: own } = judged(story);
  expect([result.verdict, own.verdict, own.expectedRed]).toEqual([verdict, verdict, undefined]);
  expect(result.reason).toMatch(reason);
  expect(['advice' in result, 'headline' in own]).toEqual(Array(2).fill(verdict === 'fail'));
});

describe("Redis's own outage", () => {
  const pods = (change) => ({ generators: { pods: [], stalls: [], clockErrorUs: 0, ...change } });
  const lostPod = { keys: new Set(['hit']), unreported: 1, reportedUntilUs: 20e6 };

  // biome-ignore format: one case in each line
  test.each([
    ['is that of the built-in app', {}, 3000],
    ["is the observer's beside a user's app", { run: usersApp }, 2000],
    ["is the observer's without load", { run: { load: null } }, 2000],
    ["is the observer's beside a late generator", { run: pods(stallFrom(10, 11)) }, 2000],
    ["is the observer's beside a lost generator", { run: pods({ pods: [lostPod] }) }, 2000],
    ['is none if the observer saw none', { run: usersApp, moments: { lastAckUs: null } }, 0],
  ])('%s', (_, story, ms) => expect(judged(story).result.redisOutageMs).toBe(ms));
});

// biome-ignore format: one case in each line
test.each([
  ["only the victim's key waits", { client: takes(9) }, false],
  ['another key waits longer', { client: { other: [[10, 18]] } }, true],
  ['that key waits in Redis too', { client: frozen(10, 18), redis: frozen(10, 18) }, false],
  ['no shard was hit', { client: takes(9), faults: [{ targets: [] }] }, null],
  ['every shard was hit', { client: takes(9), faults: [{ targets: [{ ...victim, slots: ['0-16383'] }] }] }, null],
])('whether healthy shards stalled, where %s', (_, story, healthyShardsStalled) => {
  expect(judged(story).result).toMatchObject({ healthyShardsStalled, outageMs: 9000 });
});

// biome-ignore format: one case in each line
test.each([
  ['stayed away beyond the budget', takes(9), undefined],
  ['did not recover', takes(99), undefined],
  ['stayed away beyond the budget and lost 1 write', { ...takes(9), ...lost }, 'sure'],
  ['lost 1 write', lost, 'sure'],
  ['applied 2 writes twice', { applied: { 10: 2, 11: 2 } }, 'sure'],
])('an unclaimed fault excuses only the outages of a client: it %s', (text, client, contradiction) => {
  const own = judged({ client }).finding;
  expect([own.headline, own.contradiction]).toEqual([`ioredis 6.2.0 ${text}`, contradiction]);
  expect(judged({ client, run: unclaimed }).finding.expectedRed).toBe(contradiction ? undefined : true);
});

test('an excused outage does not hide an unread ledger', () => {
  const { finding: own, result } = judged({
    client: { ...takes(9), isRead: false },
    run: unclaimed,
  });
  expect([own.verdict, own.expectedRed, result.lost]).toEqual(['inconclusive', undefined, null]);
  expect(own.observed).toContain('ledger');
});

// biome-ignore format: one case in each line
test.each([
  ['a stall', { client: frozen(10, 17), run: stallFrom(12, 17) }, 'stall'],
  ['a stall and an unread ledger', { client: { ...frozen(10, 17), isRead: false }, run: stallFrom(12, 17) }, 'ambiguous'],
  ['a stall and a duplicate', { client: { ...frozen(10, 17), ...doubled }, run: stallFrom(12, 17) }, undefined],
  ['an unread ledger', { client: { isRead: false } }, undefined],
])("a client's doubt after %s", (_, story, doubt) => expect(judged(story).finding.doubt).toBe(doubt));

// biome-ignore format: one case in each line
test.each([
  ['in the first attempt', [10, 17], 'pass', 1000],
  ['in the repeat', [30, 37], 'pass', 1000],
  ['in the repeat, from which it never returns', [30, 51], 'inconclusive', 21_000],
])('a client that a stall holds up %s', (_, away, verdict, outageMs) => {
  const story = { faults: twoFaults('f1.2'), client: frozen(...away), run: stallFrom(...away) };
  expect(judged(story).result).toMatchObject({ verdict, outageMs });
});

test.each([
  ['a loss in the first', lost, ['fail', 'pass']],
  ['a duplicate in the second', { applied: { 40: 2 } }, ['pass', 'fail']],
  ['a duplicate in each', { applied: { 20: 2, 40: 2 } }, ['fail', 'fail']],
  ['an unread ledger', { isRead: false }, ['inconclusive', 'inconclusive']],
])("a client's two faults after %s", (_, client, verdicts) => {
  const { faults } = judged({ faults: twoFaults('f2'), client }).result;
  expect(faults.map(({ verdict }) => verdict)).toEqual(verdicts);
});

// biome-ignore format: one case in each line
test.each([
  ['on the new master', { client: lost }, true],
  ['on the replaced master', { client: { ...lost, node: victim.nodeId } }, false],
  ['on an unknown server', { client: { ...lost, node: null } }, false],
  ['before the promotion', { client: { applied: { 5: 0 }, node: victim.nodeId } }, true],
  ['both before and after it', { client: { applied: { 5: 0, 20: 0 }, node: victim.nodeId } }, false],
  ['without a promotion', { client: { ...lost, node: victim.nodeId }, moments: { promotedUs: null } }, true],
  ['beside a long outage', { client: { ...lost, ...takes(9) } }, false],
])('whether the advice blames only Redis for a loss %s', (_, story, blamesRedis) => {
  expect(judged(story).result.advice.startsWith('Redis acknowledged')).toBe(blamesRedis);
});

// biome-ignore format: one case in each line
test.each([
  ['the longer one', [[10, 12], [30, 34]], 5000],
  ['a shorter one without an end', [[10, 20], [45, 51]], 6000],
  ['the only measured one', [[3, 10], [30, 34]], 5000],
])("a client's outage over two faults is %s", (_, hit, ms) => {
  expect(judged({ faults: twoFaults('f2'), client: { hit } }).result.outageMs).toBe(ms);
});

test('the evidence has the four results of a pass, and only the bad one of a failure', () => {
  const lines = [{}, takes(9)].map((client) => judged({ client }).finding.evidence.length);
  expect(lines).toEqual([4, 1]);
});

describe('a consumer that pauses for 12 s in the first of two faults', () => {
  const { events, operations } = loadOf({ hit: [] });
  const jobs = operations.map(({ id, startUs }) => {
    const doneMs = startUs >= 10e6 && startUs < 22e6 ? 22_000 : startUs / 1000 + 5;
    return [id, 51_000 - doneMs];
  });
  const deliveries = at(51_000, { kind: 'deliveries', instance: 'a', first: 0, jobs, idleMs: 0 });
  const story = {
    faults: twoFaults('f2'),
    run: { plan: { ...asked, load: { ...asked.load, workload: 'queue' } } },
    evidence: { operations, events: [...events, deliveries] },
  };
  const inRedis = (faultId) => ({ ofData: [finding('consumers-resume', { faultId })] });

  // biome-ignore format: one case in each line
  test.each([
    ['fails that fault', {}, ['fail', 'pass']],
    ['is not blamed if the built-in consumer paused too', inRedis('f1'), ['inconclusive', 'pass']],
    ['is blamed if that paused in the other fault', inRedis('f2'), ['fail', 'pass']],
    ['is not blamed for faults that missed', { landed: 'inconclusive' }, ['inconclusive', 'inconclusive']],
  ])('%s', (_, change, verdicts) => {
    const { result, finding: own } = judged({ ...story, ...change });
    expect(result.faults.map(({ verdict }) => verdict)).toEqual(verdicts);
    expect('consumerPauseMs' in result.faults[0]).toBe(!change.landed);
    expect(/stopped consuming beyond the budget$/.test(own.headline)).toBe(verdicts[0] === 'fail');
  });
});

// biome-ignore format: one case in each line
test.each([
  ['in the first attempt is decided by the repeat', [10, 18], 'pass', undefined],
  ['in the repeat is not decided by its writes', [30, 38], 'inconclusive', 'stall'],
  ['before its last job leaves data in doubt', [50, 61], 'inconclusive', 'ambiguous'],
])('a consumer that a stall holds up %s', (_, [from, to], verdict, doubt) => {
  const { events, operations } = loadOf({ hit: [] });
  const jobs = operations
    .map(({ id, startUs }) => [id, 61_000 - (startUs >= from * 1e6 ? Math.max(startUs, to * 1e6) : startUs) / 1000])
    .filter(([, agoMs]) => agoMs > 0);
  const deliveries = at(61_000, { kind: 'deliveries', instance: 'a', first: 0, jobs, idleMs: 10_000 });
  const run = { plan: { ...asked, load: { ...asked.load, workload: 'queue' } }, ...stallFrom(from, to) };
  const own = judged({ faults: twoFaults('f1.2'), run, redis: frozen(from, from + 4), evidence: { operations, events: [...events, deliveries] } }).finding;
  expect([own.verdict, own.doubt]).toEqual([verdict, doubt]);
});
