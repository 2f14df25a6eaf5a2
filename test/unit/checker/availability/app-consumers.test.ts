import { describe, expect, test } from 'vitest';
import {
  appConsumersFinding,
  consumerExemptions,
  finalConsumerStates,
} from '../../../../src/checker/availability/app-consumers.ts';
import { scaledDownClients } from '../../../../src/checker/availability/scaled-down.ts';
import type { ConsumerSample } from '../../../../src/model/event/consumers.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { check, failedChecks, judge } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { event, gone, pod, scene, span, steps } from './scene.ts';

type Poll = (second: number) => Partial<ConsumerSample>;

/** Five polls before the scripted fault, and 26 from 50 s on, when the cluster has recovered. */
function polled(before: Poll, after: Poll | null, options: ScriptOptions = {}, end?: Poll | null) {
  const event = (
    stage: 'before' | 'after' | 'end',
    fromS: number,
    count: number,
    poll: Poll,
  ): RunEvent => ({
    kind: 'app-consumers',
    faultId: 'f1',
    stage,
    atUs: (fromS + count) * 1e6,
    samples: Array.from({ length: count }, (_, at) => ({
      atUs: (fromS + at) * 1e6,
      groups: [],
      subscriptions: [],
      allListed: true,
      ...poll(fromS + at),
    })),
    ...(stage === 'before' ? end !== undefined && { polledAtEnd: true } : { timeoutMs: 25_000 }),
  });
  const own = [event('before', 14, 5, before), ...(after ? [event('after', 50, 26, after)] : [])];
  if (end) own.push(event('end', 76, 26, end));
  return judge({ ...options, events: (all) => [...(options.events?.(all) ?? all), ...own] });
}
const id = 'app-consumers-resume';
const finding = (...args: Parameters<typeof polled>) =>
  polled(...args).findings.find((one) => one.id === id);

const group = (lastEntry: number | null, delivered: number | null) => ({
  groups: [
    {
      name: 'group workers of stream orders',
      lastEntry: lastEntry === null ? null : `${lastEntry}-0`,
      delivered: delivered === null ? null : `${delivered}-0`,
    },
  ],
});
const keepsUp: Poll = (second) => group(second, second - 1);
const stopped: Poll = (second) => group(second, 20);

describe('a consumer group', () => {
  test('fails the run when it kept up before the fault and stops', () => {
    const evaluation = polled(keepsUp, stopped);
    expect(failedChecks(evaluation)).toEqual([id]);
    expect(evaluation.verdict).toBe('fail');
    const { observed, cause, why } = check(evaluation, id);
    expect(observed).toContain(
      'stream orders: stays at 20-0, while the stream has entries up to 75-0',
    );
    expect(cause?.id).toBe('stream-worker-stopped');
    expect(why).toContain('XREADGROUP');
  });

  test.each([
    [keepsUp, keepsUp, 'pass'],
    [stopped, keepsUp, 'fail'],
    [keepsUp, stopped, 'fail'],
    [() => group(20, 20), keepsUp, 'inconclusive'],
  ])("must work both before and after the run's own restart (%#)", (early, late, verdict) => {
    const samples = [24, 36, 49].map((s) => ({
      atUs: s * 1e6,
      groups: [],
      subscriptions: [],
      allListed: true,
      ...early(s),
    }));
    const wait: RunEvent = {
      kind: 'app-consumers',
      faultId: 'f1',
      stage: 'before-restart',
      atUs: 49e6,
      samples,
      timeoutMs: 25_000,
    };
    expect(finding(keepsUp, late, { events: (all) => [...all, wait] })?.verdict).toBe(verdict);
  });

  test('fails when it is gone and is not recreated', () => {
    const gone = finding(keepsUp, (second) => group(second, null));
    expect(gone).toMatchObject({ verdict: 'fail', observed: expect.stringContaining('no longer') });
  });

  test.each<[string, Poll]>([
    ['keeps up again', keepsUp],
    ['works off a backlog', (second) => group(second, second - 25)],
    ['resumes late', (second) => group(second, second < 70 ? 20 : 60)],
    ['has no work', () => group(20, 20)],
    ['has an empty stream', () => group(null, 20)],
    ['passes an id with more digits', (second) => group(200, second < 60 ? 99 : 100)],
  ])('passes when it %s', (_, after) => {
    const evaluation = polled(keepsUp, after);
    expect([check(evaluation, id).verdict, evaluation.verdict]).toEqual(['pass', 'pass']);
  });

  test.each<[string, Poll]>([
    ['idle', () => group(3, 3)],
    ['stopped already', (second) => group(second, 3)],
    ['behind', (second) => group(second, second - 10)],
    ['served by one batch', (second) => group(second, second < 16 ? 3 : 16)],
  ])('is not judged when it was %s before the fault', (_, before) => {
    expect(finding(before, stopped)).toBeUndefined();
  });

  test.each<[string, Poll | null]>([
    ['was not polled', null],
    ['could not be read', () => ({})],
    ['was read only briefly', (second) => (second < 55 ? stopped(second) : {})],
  ])('is inconclusive when it %s afterwards', (_, after) => {
    expect(finding(keepsUp, after)?.verdict).toBe('inconclusive');
  });

  test('is inconclusive when the host stalled', () => {
    const events: ScriptOptions['events'] = (all) =>
      all.map((one) => (one.kind === 'host' && one.atUs > 50e6 ? { ...one, loopLagMs: 900 } : one));
    expect(finding(keepsUp, stopped, { events })).toMatchObject({ starved: true });
  });

  test('is not blamed when Redis does not recover', () => {
    expect(finding(keepsUp, null, { backMs: null })).toBeUndefined();
  });
});

const channel = (subscribers: number, pods = ['redis-0', 'redis-3']) => ({
  subscriptions: subscribers === 0 ? [] : [{ name: 'channel news', subscribers, pods }],
});
const one: Poll = () => channel(1);
const none: Poll = () => channel(0);

const declaring = (...subscribers: string[]): ScriptOptions => ({
  plan: (plan) => ({ ...plan, assert: { ...plan.assert, subscribers } }),
});

describe('a subscriber', () => {
  test.each([
    [1, 0],
    [2, 1],
  ])('is inconclusive when %i were there and %i come back, and names the flag', (before, after) => {
    const evaluation = polled(
      () => channel(before),
      () => channel(after),
    );
    expect([failedChecks(evaluation), evaluation.verdict]).toEqual([[], 'inconclusive']);
    expect(check(evaluation, id).observed).toMatch(/left on purpose.*--subscribers news;/);
  });

  test.each(['news', 'ne*', '*'])('must stay with --subscribers %s', (entry) => {
    expect(finding(one, none, declaring(entry))?.verdict).toBe('fail');
    expect(finding(one, one, declaring(entry))?.verdict).toBe('pass');
  });

  test('may leave with --subscribers none', () => {
    const evaluation = polled(one, none, declaring('none'));
    expect(evaluation.verdict).toBe('pass');
    expect(evaluation.findings.map((found) => found.id)).not.toContain(id);
  });

  test('may leave when --subscribers lists only another channel', () => {
    const jobs = { name: 'shard channel jobs', subscribers: 1, pods: ['redis-0'] };
    const both: Poll = () => ({ subscriptions: [...channel(1).subscriptions, jobs] });
    expect(finding(both, () => ({ subscriptions: [jobs] }), declaring('jobs'))).toMatchObject({
      verdict: 'pass',
      observed: '1 resumed',
    });
  });

  test.each([[['nwes']], [['news', 'nwes']]])('is inconclusive for a typo in %j', (entries) => {
    expect(finding(one, one, declaring(...entries))).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('--subscribers nwes: no subscriber was seen'),
    });
  });

  test('can be replaced by a new channel only if it was given by a prefix', () => {
    const renamed: Poll = () => ({ replaced: [{ name: 'channel news', by: 'channel news2' }] });
    expect(finding(one, renamed, declaring('news'))?.verdict).toBe('fail');
    expect(polled(one, renamed, declaring('ne*'))).toMatchObject({
      verdict: 'pass',
      notJudged: [{ type: 'channel-replaced', subject: { kind: 'channel', name: 'news' } }],
    });
  });

  test('is not replaced by channels that come and go', () => {
    const fleeting: Poll = (second) => ({
      replaced: [{ name: 'channel news', by: `channel news${second}` }],
    });
    expect(finding(one, fleeting)?.verdict).toBe('inconclusive');
  });

  test('that is inconclusive does not hide a group that stopped', () => {
    const found = finding((second) => ({ ...keepsUp(second), ...one(second) }), stopped);
    expect(found?.verdict).toBe('fail');
    expect(found?.observed).toContain('group workers of stream orders');
  });

  test.each([
    [1, 0],
    [2, 1],
  ])('fails the run when %i must stay and %i come back', (before, after) => {
    const evaluation = polled(
      () => channel(before),
      () => channel(after),
      declaring('news'),
    );
    expect(failedChecks(evaluation)).toEqual([id]);
    const { observed, cause } = check(evaluation, id);
    expect(observed).toContain(`channel news: ${after} of ${before} subscribers are back`);
    expect(cause?.id).toBe('subscriber-not-resubscribed');
  });

  test.each<[string, Poll, Poll]>([
    ['is back on another server', one, () => channel(1, ['redis-1'])],
    ['is back for a while', one, (second) => channel(second === 62 ? 1 : 0)],
    ['had company that came and went', (second) => channel(2 + (second % 2)), one],
  ])('passes when it %s', (_, before, after) => {
    expect(finding(before, after)?.verdict).toBe('pass');
  });

  test.each<[string, Poll, Poll]>([
    ['came and went before the fault', (second) => channel(second === 16 ? 0 : 1), none],
    [
      'may listen under a name that an earlier release did not record',
      one,
      () => ({ newChannel: true }),
    ],
    ['left a shard that the fault spared', () => channel(1, ['redis-1', 'redis-4']), none],
  ])('is not judged when it %s', (_, before, after) => {
    expect(finding(before, after)).toBeUndefined();
  });

  test('is inconclusive when a server did not list its channels', () => {
    expect(finding(one, () => ({ allListed: false }), declaring('news'))?.verdict).toBe(
      'inconclusive',
    );
  });
});

describe('at the end of the run', () => {
  const leaves: Poll = (second) => channel(second < 78 ? 1 : 0);
  test.each<[string, Poll, Poll | null, ScriptOptions, string, string]>([
    ['a group that reads', keepsUp, keepsUp, {}, 'pass', '1 resumed'],
    ['a group that has stopped', keepsUp, stopped, {}, 'fail', 'stays at 20-0'],
    ['a group without work', keepsUp, () => group(20, 20), {}, 'inconclusive', 'got no new entry'],
    ['a group that was not polled', keepsUp, null, {}, 'inconclusive', 'group workers of'],
    ['a subscriber that stays', one, one, {}, 'pass', '1 resumed'],
    ['a subscriber that leaves', one, leaves, {}, 'inconclusive', '--subscribers news'],
    ['a declared subscriber that leaves', one, leaves, declaring('news'), 'fail', '0 of 1'],
  ])('%s', (_, healthy, end, options, verdict, text) => {
    const evaluation = polled(healthy, healthy, options, end);
    expect(evaluation.verdict).toBe(verdict);
    expect(evaluation.findings.findLast((found) => found.id === id)?.observed).toContain(text);
  });
});

describe('a group that reads', () => {
  const leaving =
    (pending: (second: number) => number): Poll =>
    (second) => ({
      groups: group(second, second).groups.map((own) => ({ ...own, pending: pending(second) })),
    });
  const [acks, batches, never] = [leaving(() => 0), leaving((s) => s % 10), leaving((s) => s)];
  test.each([
    ['acknowledges no more', 'fail', acks, never],
    ['acknowledges in batches', 'pass', acks, batches],
    ['never acknowledged', 'pass', never, never],
  ])('and %s: %s', (_, verdict, before, after) => {
    expect(finding(before, after)?.verdict).toBe(verdict);
  });
});

describe('while the master is held', () => {
  const everywhere: Poll = () => ({
    subscriptions: channel(2).subscriptions.map((own) => ({ ...own, onEachServer: 1 })),
  });
  const both: Poll = (second) => ({ ...keepsUp(second), ...one(second) });
  test.each<[string, string, Poll, Poll, number]>([
    ['both resume', 'pass', both, both, 2],
    ['a subscriber hangs', 'fail', both, keepsUp, 26],
    ['a group hangs', 'fail', both, (second) => ({ ...stopped(second), ...one(second) }), 26],
    ['a subscriber hangs until an early release', 'inconclusive', one, none, 5],
    ["only the victim's own subscriber is missing", 'pass', everywhere, one, 26],
  ])('%s: %s', (_, verdict, healthy, poll, length) => {
    const samples = Array.from({ length }, (_, at) => ({
      atUs: (22 + at) * 1e6,
      groups: [],
      subscriptions: [],
      allListed: true,
      ...poll(22 + at),
    }));
    const held: RunEvent = {
      kind: 'app-consumers',
      faultId: 'f1',
      stage: 'held',
      atUs: 48e6,
      samples,
    };
    expect(
      finding(healthy, healthy, { ...declaring('news'), events: (all) => [...all, held] })?.verdict,
    ).toBe(verdict);
  });
});

describe("before an upgrade's second step", () => {
  const both: Poll = (second) => ({ ...keepsUp(second), ...one(second) });
  const afterFirstStep = (poll: Poll, rejections: readonly object[] = []) => {
    const samples = Array.from({ length: 26 }, (_, at) => ({
      atUs: (22 + at) * 1e6,
      groups: [],
      subscriptions: [],
      allListed: true,
      ...poll(22 + at),
    }));
    const seen = { lateFiles: [], workloads: [], violations: [], silent: [], errors: [] };
    const own = [
      {
        kind: 'first-step',
        faultId: 'f1',
        atUs: 22e6,
        fromUs: 21e6,
        toUs: 22e6,
        ...seen,
        rejections,
      },
      { kind: 'app-consumers', faultId: 'f1', stage: 'before-restart', atUs: 48e6, samples },
    ] as RunEvent[];
    return finding(both, both, { ...declaring('news'), events: (all) => [...all, ...own] });
  };

  test.each<[string, string, Poll]>([
    ['both work', 'pass', both],
    ['only the restart revives a subscriber', 'fail', keepsUp],
    ['only the restart revives a group', 'fail', (at) => ({ ...stopped(at), ...one(at) })],
    ['a group gets no entry', 'inconclusive', (at) => ({ ...group(20, 20), ...one(at) })],
  ])('%s: %s', (_, verdict, poll) => {
    expect(afterFirstStep(poll)?.verdict).toBe(verdict);
  });

  test('a new password blames the missing restart', () => {
    const rejected = { pod: 'redis-0', password: 'old', answer: 'WRONGPASS' };
    expect(afterFirstStep(keepsUp)?.cause?.id).toBe('subscriber-not-resubscribed');
    expect(afterFirstStep(keepsUp, [rejected])).toMatchObject({
      observed: expect.stringContaining("before the run's own restart, channel news: 0 of 1"),
      cause: { id: 'restart-missing' },
    });
  });
});

test.each([
  [2, 1, 'fail'],
  [1, 1, 'pass'],
  [1, 0, 'fail'],
  [0, 0, 'inconclusive'],
])('an upgrade keeps %i of 2 pods, and %i subscribe: %s', (kept, back, verdict) => {
  const events: ScriptOptions['events'] = (all) => {
    const model = all.find((event) => event.kind === 'pod')?.pod;
    const pod = (at: number, atUs: number, terminating: boolean) => ({
      kind: 'pod',
      atUs,
      part: 'other',
      pod: {
        ...model,
        name: `sub-${at}`,
        uid: `sub-${at}`,
        ips: [],
        labels: {},
        owner: { kind: 'StatefulSet', name: 'sub' },
        terminating,
      },
    });
    const workloads = [{ workload: 'StatefulSet/sub', pods: 2, connections: 2 }];
    const servers = [{ pod: 'redis-0', role: 'master', workloads, unknownAddresses: 0 }];
    return [
      ...all,
      ...[0, 1].flatMap((at) => [pod(at, 1e6, false), pod(at, 25e6, at >= kept)]),
      { kind: 'connections-before', faultId: 'f1', atUs: 19e6, servers },
      {
        kind: 'rollout',
        faultId: 'f1',
        atUs: 21e6,
        changes: [],
        restarted: [],
        notRestarted: [],
        resize: { addedServers: [], addedSentinels: [], removed: [] },
        refusal: null,
      },
      { kind: 'phase', name: 'window', edge: 'end', faultId: 'f1', atUs: 49e6 },
    ] as RunEvent[];
  };
  const after = () => channel(back);
  const { findings } = polled(() => channel(2), after, { ...declaring('news'), events }, after);
  expect(findings.filter((found) => found.id === id)).toMatchObject([{ verdict }]);
});

describe('each condition by itself', () => {
  const polls = (stage, seconds, poll, change = {}) =>
    event(seconds.at(-1), 'app-consumers', {
      stage,
      timeoutMs: 25_000,
      samples: seconds.map((second) => ({
        atUs: second * 1e6,
        groups: [],
        subscriptions: [],
        allListed: true,
        ...poll(second),
      })),
      ...change,
    });
  const baseline = (poll, change = {}) =>
    polls('before', steps(1, 5), poll, { polledAtEnd: true, ...change });
  const long = steps(30, 55, 5);
  const brief = steps(30, 34);
  const other = { faultId: 'f2' };
  const stalls = [{ ...span(30, 55), share: 1 }];
  const unanswered = { more: [polls('after', brief, none)] };

  // biome-ignore format: one case in each line
  test.each([
    ['is back', {}, ['pass']],
    ['is gone only after another fault', { more: [polls('after', long, one), polls('after', long, none, other)] }, ['pass']],
    ['is gone, and back only at the end', { more: [polls('after', long, none), polls('end', [56, 57], one)] }, ['fail']],
    ['is gone after a brief hold too', { more: [polls('held', [12, 13], none), polls('after', long, none)] }, ['fail']],
    ['is gone after a restart too', { more: [polls('before-restart', [12, 13], none), polls('after', long, none)] }, ['fail']],
    ['is back only after a brief hold', { more: [polls('held', [12, 13], none), polls('after', long, one)] }, ['inconclusive']],
    ['is polled briefly', unanswered, ['inconclusive', 'unobserved']],
    ['is polled briefly on a stalled host', { ...unanswered, stalls }, ['inconclusive', 'stall']],
    ['is listed beside a typo, which no repeat cures', { ...unanswered, stalls, subscribers: ['news', 'nwes'] }, ['inconclusive', 'unobserved']],
    ['is listed beside a typo that an earlier fault reported', { faults: [{ id: 'f0' }], subscribers: ['news', 'nwes'] }, ['pass']],
    ['was never there, although a group is', { events: [baseline(keepsUp)], more: [polls('after', long, keepsUp)], subscribers: ['*'] }, ['inconclusive']],
  ])('a declared subscriber %s', (_, change, [verdict, doubt]) => {
    const { run, fault } = scene({ subscribers: ['news'], events: [baseline(one)], more: [polls('after', long, one)] }, change);
    const found = appConsumersFinding(run, fault, 30e6);
    expect([found.verdict, found.doubt]).toEqual([verdict, doubt]);
  });

  const renamed = () => ({ replaced: [{ name: 'channel news', by: 'channel news2' }] });
  // biome-ignore format: one case in each line
  test.each([
    ['is there', long, one, ['works']],
    ['is gone', long, none, ['fails']],
    ['is gone in a few polls', brief, none, ['unknown']],
    ['has a new channel', long, renamed, []],
  ])('the final state of a subscriber that %s', (_, seconds, poll, states) => {
    const { run } = scene({ subscribers: ['ne*'], events: [baseline(one), polls('end', seconds, poll)] });
    expect(finalConsumerStates(run).map(({ state }) => state)).toEqual(states);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['after a fault', [polls('after', long, renamed)], ['f1']],
    ['at the end', [polls('end', long, renamed)], [undefined]],
    ['only during the hold', [polls('held', brief, renamed), polls('after', long, one)], []],
    ['after a fault before which it was not steady', [baseline(none, other), polls('after', long, renamed, other)], []],
  ])('the faults that exempt a channel which was replaced %s', (_, more, ids) => {
    const { run } = scene({ events: [baseline(one)], more, next: {} });
    expect(consumerExemptions(run).map(({ faultId }) => faultId)).toEqual(ids);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['an upgrade removed it', {}, 1],
    ['another fault was the upgrade', { rollout: other, connections: other, window: other }, 0],
    ['the connections were listed for another fault', { connections: other }, 0],
    ['only another fault was watched to its end', { window: other }, 0],
    ['the run ended before the window', { window: { name: 'drain' } }, 0],
    ['it used only a Sentinel', { role: 'sentinel' }, 0],
    ['it was a Job', { kind: 'Job' }, 0],
    ['it went after the window', { goneS: 55 }, 0],
  ])('how many consumers may leave with one of two pods if %s', (_, change, count) => {
    const { rollout, connections, window, role = 'master', kind = 'StatefulSet', goneS = 20 } = change;
    const servers = [{ role, workloads: [{ workload: `${kind}/sub`, connections: 2 }] }];
    const events = [
      ...[5, 6].map((index) => pod(1, index, { owner: { kind, name: 'sub' } }, 'other')),
      event(9, 'connections-before', { servers, ...connections }),
      event(11, 'rollout', rollout),
      gone(goneS, 6),
      event(50, 'phase', { name: 'window', ...window }),
    ];
    const scaled = scaledDownClients(scene({ events }).run.events, 'f1');
    expect(scaled.map((client) => client.connections)).toEqual(count ? [count] : []);
  });
});
