import { describe, expect, test } from 'vitest';
import { formedFinding, objectionToStart } from '../../../../src/checker/structure/start/formed.ts';
import { podOf, serverView } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import {
  bareIndex,
  containerOf,
  endedWith,
  existingPlan,
  podAt,
  sampleViolations,
  span,
  stallFrom,
  unlistedFrom,
  us,
  viewAt,
  violationsFrom,
} from './bare-index.ts';

/** The start is judged at 100 s, and no fault is planned. */
const noFault = { ...plan, faults: { ...plan.faults, name: 'none' } };
function runOf(events, { expectation, ...change } = {}) {
  const run = bareIndex(events, { plan: noFault, ...change });
  const expected = { ...run.topology.expect(), ...expectation };
  const unmetPreconditions = () =>
    expected.shards.length > 0 ? [] : [sampleViolations.gone.violation];
  return { ...run, topology: { ...run.topology, expect: () => expected, unmetPreconditions } };
}
const judged = (events, change) => formedFinding(runOf(events, change));
const pod = (index, change) => ({ ...podAt(1, index), pod: podOf(index, change) });
const gaveUp = (kind, more = {}) => ({
  kind: 'broken',
  atUs: us(100),
  message: 'gave up',
  failure: { kind, symptoms: [] },
  ...more,
});
const [killed, failing] = [137, 1].map((code) => podAt(1, 0, endedWith(code, 2)));
const wrong = (...names) => [violationsFrom(50, ...names)];

describe('before the first fault', () => {
  const noMaster = { expectation: { shards: [] } };
  const existing = { plan: existingPlan };
  test.each([
    ['pass', 'a pod is ready', [pod(0)], {}],
    ['fail', 'a pod is ready, and there is no master', [pod(0)], noMaster],
    ['inconclusive', 'there is neither a pod nor a master', [], noMaster],
    ['inconclusive', 'no poll is on record', [pod(0)], { gaps: null }],
    ['inconclusive', 'the pods were not listed shortly before', [pod(0)], unlistedFrom(92, 95)],
    ['pass', 'the pods were not listed long before', [pod(0)], unlistedFrom(50, 60)],
    ['inconclusive', 'the pods are still not listed', [pod(0)], unlistedFrom(50, 101)],
    ['fail', 'a pod crashes', [failing], {}],
    ['inconclusive', 'the news of its crash may be old', [failing], unlistedFrom(92, 95)],
    ['inconclusive', 'a Sentinel is in TILT', wrong('tilt'), {}],
    ['fail', 'a link is down during TILT', wrong('tilt', 'link'), {}],
    ['pass', 'another check reports the link of an existing set-up', wrong('link'), existing],
    ['fail', 'no other check reports its slots', wrong('slots'), existing],
    ['fail', 'an existing set-up lacks a pod', wrong('gone'), existing],
    ['fail', 'an existing set-up has an unready pod', wrong('unready'), existing],
  ])('%s: %s', (verdict, _, events, change) => {
    const run = runOf(events, change);
    expect(formedFinding(run).verdict).toBe(verdict);
    expect(objectionToStart(run)?.verdict ?? 'pass').toBe(verdict);
  });

  test.each([
    [true, 'pass'],
    [false, 'inconclusive'],
  ])("the fault's start is on record: %s, so %s", (begun, verdict) => {
    expect(judged([], { faults: [indexedFault({ begun })] }).verdict).toBe(verdict);
  });

  test.each([
    ['is to blame for missed polls', [], stallFrom(92, 95), 'stall'],
    ['at another time is not', [], stallFrom(50, 60), undefined],
    ['casts no doubt on a failure', wrong('link'), stallFrom(92, 95), undefined],
  ])('a stall %s', (_, events, stall, doubt) => {
    const gaps = { servers: new Map(), pods: [span(92, 95), span(96, 97)], observer: [] };
    expect(judged(events, { gaps, ...stall }).doubt).toBe(doubt);
  });

  test.each([
    ['tool', true],
    ['self', false],
  ])("a user's cluster that is formed by %s gets a note: %s", (by, isNoted) => {
    const own = { ...noFault, setup: { ...plan.setup, manifests: ['kv.yaml'] } };
    const { observed, note = '' } = judged([{ kind: 'formed', atUs: 0, ok: true, by }], {
      plan: own,
    });
    expect([observed, note].map((text) => /this tool/i.test(text))).toEqual([isNoted, isNoted]);
  });
});

describe('a slow host', () => {
  const refuses = (error) => ({ kind: 'writes-refused', atUs: us(50), pod: 'redis-0', error });
  const rejected = [
    viewAt(1, { ...serverView(1, 0), status: 'refused', server: null }),
    { kind: 'log-excerpt', atUs: us(50), about: 'sync', uid: 'uid-1', lines: ['WRONGPASS'] },
  ];
  const unformed = { kind: 'formed', atUs: us(50), ok: false, failure: { kind: 'defect' } };
  test.each([
    ['may explain a timeout', [gaveUp('deadline')], true],
    ['may explain a timeout with killed pods', [killed, gaveUp('deadline')], true],
    ['does not explain a timeout with crashes', [failing, gaveUp('deadline')], false],
    ['does not explain a timeout after a defect', [unformed, gaveUp('deadline')], false],
    ["does not explain a replica's wrong password", [...rejected, gaveUp('deadline')], false],
    ['may explain a loop of kills', [killed, gaveUp('defect')], true],
    ['may explain too few replicas', [refuses('NOREPLICAS')], true],
    ['does not explain full memory beside them', [refuses('NOREPLICAS'), refuses('OOM')], false],
  ])('%s', (_, events, mayExplain) => {
    const { verdict, dependsOnHost } = judged(events);
    expect([verdict, dependsOnHost !== undefined]).toEqual(['fail', mayExplain]);
  });

  test('may explain a violation by the time since the set-up was last healthy', () => {
    const load = { kind: 'phase', atUs: us(20), name: 'load-before', edge: 'begin' };
    expect(judged([load, ...wrong('link')]).dependsOnHost).toMatchObject([
      { period: span(0, 100) },
      { period: span(50, 100) },
    ]);
    expect(judged(wrong('link')).dependsOnHost).toHaveLength(1);
  });

  const waiting = containerOf({ state: 'waiting', ready: false });
  const pending = (index, ...containers) =>
    pod(index, { phase: 'Pending', ready: false, containers });
  const phase = (second, edge) => ({ kind: 'phase', atUs: us(second), name: 'deploy', edge });
  test.each([
    ['no pod has started', [pending(0, waiting), pending(1, waiting)], true],
    ['no kubelet has taken up one pod', [pod(0), pending(1, waiting), pending(2)], true],
    ['one pod hangs while another runs', [pod(0), pending(1, waiting)], false],
    ['an init container runs', [pending(0, containerOf(), waiting)], false],
    ['a container has run before', [pending(0, { ...waiting, restarts: 1 })], false],
  ])('and a starved node during the last wait: %s', (_, pods, mayBeStarved) => {
    const phases = [phase(20, 'begin'), phase(99, 'end'), phase(101, 'begin')];
    const { dependsOnHost } = judged([...pods, ...phases, gaveUp('deadline')]);
    const wait = { period: span(20, 100) };
    expect(dependsOnHost.slice(1)).toMatchObject([
      { ...wait, kind: 'share' },
      ...(mayBeStarved ? [{ ...wait, kind: 'cpu-pressure' }] : []),
    ]);
  });
});

describe('a readiness probe that may choose the master', () => {
  const replica = (change) => ({ more: [pod(1, { ready: false, ...change })] });
  test.each([
    ['inconclusive', 'only the master is ready', {}],
    ['inconclusive', 'a pod without a known server is ready too', { more: [pod(2)] }],
    [
      'inconclusive',
      'there is a second master',
      { shards: [{ masterId: 'a' }, { masterId: 'c' }] },
    ],
    ['fail', 'the master is not ready', { more: [pod(0, { ready: false })] }],
    ['fail', 'a replica is ready', replica({ ready: true })],
    ['fail', 'the replica crashes', replica({ containers: [endedWith(1, 2)] })],
    ['fail', 'the replica has a workload of its own', replica({ owner: { name: 'replicas' } })],
    ['fail', 'a link is down too', { kinds: ['pod-not-ready', 'link-down'] }],
    ['fail', 'the run waited for something else', { kinds: [] }],
    ['fail', 'there are no Sentinels', { sentinels: undefined }],
    ['fail', 'no Service leads to the master alone', { masterServices: new Map() }],
  ])('%s: %s', (verdict, _, { more = [], kinds = ['pod-not-ready'], ...change }) => {
    const ids = new Map(Object.entries({ 'redis-0': 'a', 'redis-1': 'b' }));
    const expectation = { ids, sentinels: 3, masterServices: new Map([['kv', 'a']]), ...change };
    const end = gaveUp('deadline', { wrong: kinds.map((kind) => ({ kind, reason: null })) });
    const events = [pod(0), pod(1, { ready: false }), ...more, end];
    expect(judged(events, { expectation }).verdict).toBe(verdict);
  });
});
