/** Goal: each condition on what became of a victim decides by itself. */

import { describe, expect, test } from 'vitest';
import { faultAccounts } from '../../../../../src/checker/availability/fault-account.ts';
import { modeOf } from '../../../../../src/checker/availability/recovery-mode.ts';
import { withStaleReplicas } from '../../../../../src/checker/availability/stale-replicas.ts';
import { killedWhileLoading } from '../../../../../src/checker/availability/terminations.ts';
import {
  hasTakenOver,
  isHandedOver,
  momentsOf,
  withoutMaster,
} from '../../../../../src/checker/availability/timeline.ts';
import { withEarlyRestart } from '../../../../../src/checker/availability/tolerated.ts';
import { unheardSurvivors } from '../../../../../src/checker/availability/unheard-survivors.ts';
import { applyEvidenceSteps } from '../../../../../src/checker/guards/evidence-steps.ts';
import { processStalls, stalledMs } from '../../../../../src/checker/guards/host-stalls.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';
import {
  podOf,
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../../topology/replication-world.ts';
import { promotionFinding } from '../../verdict/weighed-checks.ts';
import { passed, still } from '../outage/requests.ts';
import {
  event,
  heldUntil,
  master,
  pod,
  replica,
  restart,
  scene,
  span,
  view,
  write,
} from '../scene.ts';
import { masterAt, noPromotion, unseenMoments } from './sentinel-index.ts';

const asProcess = (runId, seen) => ({ ...seen, server: { ...seen.server, runId } });
const restarted = asProcess('new', serverView(0, null));
const exit = (second) => view(second, unreachable(serverView(0, null)));
const stoppedOnce = { name: 'redis', restarts: 1, lastExit: { reason: 'Error', exitCode: 137 } };
const profile = (livenessProbe, pod = 'redis-0') =>
  event(1, 'server-profile', { pod, container: livenessProbe && { livenessProbe } });

describe('a master that is held from 10 to 50 s', () => {
  const paused = (until) => ({
    fault: { name: 'process-pause' },
    events: [view(until, restarted)],
  });
  const mild = {
    fault: { name: 'stall', traits: { tolerated: true } },
    moments: { promotedUs: 15e6 },
  };
  // biome-ignore format: one case in each line
  test.each([
    ['is not replaced', {}, 'fail'],
    ['is replaced', { moments: { promotedUs: 15e6 } }, 'pass'],
    ['is replaced only after its release', { moments: { promotedUs: 51e6 } }, 'fail'],
    ['was never hit', { fault: { injectedUs: null } }, 'unobserved'],
    ['is not replaced while DNS is silent', { beside: { name: 'dns', ...heldUntil(45) } }, 'unobserved'],
    ['is not replaced beside another fault', { beside: heldUntil(45) }, 'fail'],
    ['is released early, with too few Sentinels left', { fault: { ...heldUntil(20), targets: [master, replica] } }, 'fail'],
    ['has nobody to promote a replica', noPromotion, null],
    ['has an unknown timeout', { timingKnown: false }, 'unobserved'],
    ['has replicas that nobody watched', { gaps: { pods: [span(45, 55)], servers: new Map() } }, 'stall'],
    ['is released early', { fault: heldUntil(20) }, 'unobserved'],
    ['is released after a failed election', { fault: heldUntil(20), events: [view(18, sentinelView(1, 0, { configEpoch: 2 }))] }, 'election'],
    ['is released early on a stalled host', { fault: heldUntil(20), stalls: [still(11, 19)] }, 'stall'],
    ['has an unknown timeout on top of that', { fault: heldUntil(20), stalls: [still(11, 19)], timingKnown: false }, 'unobserved'],
    ['is restarted before a promotion is due', paused(15), 'pass'],
    ['is restarted while an election may have failed', paused(20), 'unobserved'],
    ['is restarted as soon as a stall allows', { ...paused(20), stalls: [still(11, 15)] }, 'pass'],
    ['is restarted after it was replaced', { ...paused(45), moments: { promotedUs: 15e6 } }, 'pass'],
    ['is restarted later', paused(45), 'fail'],
    ['is restarted later, but was not held', { ...paused(45), fault: { name: 'process-pause', held: false } }, 'pass'],
    ['answers, but its process was unknown', { ...paused(15), fault: { name: 'process-pause', before: emptyWorld } }, 'fail'],
    ['stays silent while another server answers', { ...paused(15), events: [exit(12), view(15, serverView(1, 0))] }, 'fail'],
    ['is replaced for a mild stall', { ...mild, events: [event(12, 'dose', { reached: true })] }, 'fail'],
    ['is replaced for a stall that was not as planned', { ...mild, events: [event(12, 'dose', { reached: false })] }, 'unobserved'],
    ['is replaced, and another dose was not as planned', { ...mild, events: [event(12, 'dose', { reached: false, faultId: 'f2' })] }, 'fail'],
    ['is replaced for a stall, with an unknown timeout', { ...mild, timingKnown: false }, 'unobserved'],
    ['is replaced for a stall beside a delete', { ...mild, beside: {} }, null],
    ['stays through a mild stall', { ...mild, moments: {} }, 'pass'],
  ])('%s', (_, change, result) => {
    const { run, fault, victims } = scene({ fault: heldUntil(50) }, change);
    const found = promotionFinding(run, fault, victims[0]);
    expect(found && (found.verdict === 'inconclusive' ? found.doubt : found.verdict)).toBe(result);
  });
});

const silentReplica = view(48, unreachable(serverView(1, 0)));
const watched = (...spans) => ({ gaps: { pods: [], servers: new Map([['uid-1', spans]]) } });
// biome-ignore format: one case in each line
test.each([
  ['answers', {}, false],
  ['was never polled', { gaps: { pods: [], servers: new Map() } }, true],
  ['was not polled then', watched(span(45, 55)), true],
  ['is ready and silent', { more: [silentReplica] }, true],
  ['is silent in a report without proof of polls', { more: [silentReplica], gaps: null }, false],
  ['is silent and not ready', { more: [silentReplica, pod(48, 1, { ready: false })] }, false],
  ['is silent as a victim', { more: [silentReplica], fault: { targets: [master, replica] } }, false],
  ['answers a moment later', { more: [silentReplica, view(52, serverView(1, 0))] }, false],
  ['answers much later', { more: [silentReplica, view(54, serverView(1, 0))] }, true],
  ['answers as a master', { more: [silentReplica, view(52, serverView(1, null))] }, true],
  ['answers as a new process', { more: [silentReplica, view(52, asProcess('new', serverView(1, 0)))] }, true],
  ['is silent while another one answers', { more: [silentReplica, view(49, serverView(2, 0)), view(52, serverView(2, 0))] }, true],
])('whether a replica may have taken over unseen at 50 s if it %s', (_, change, mayHave) => {
  const { run, fault } = scene(watched(), { events: [pod(1, 0), pod(1, 1), view(1, serverView(1, 0))] }, change);
  expect(unheardSurvivors(run, fault, 50e6)).toEqual(mayHave ? ['redis-1'] : []);
});

const calm = sentinelView(1, 0);
const tilt = (from, to) => [
  view(from, calm, { sentinel: { ...calm.sentinel, tilt: true } }),
  view(to, calm),
];
// biome-ignore format: one case in each line
test.each([
  ['no replica was promoted', {}, 'fail', 1],
  ['there was an earlier TILT too', { more: tilt(1, 2) }, 'fail', 1],
  ['the promotion check passed', {}, 'pass', 0],
  ['this victim was replaced', { moments: { promotedUs: 55e6 } }, 'fail', 0],
  ['this victim is a replica', { fault: { targets: [replica] } }, 'fail', 0],
  ['the fault was not injected', { fault: { injectedUs: null } }, 'fail', 0],
  ['too few Sentinels were left anyway', { fault: { targets: [master, replica] } }, 'fail', 0],
  ['the TILT ended before the fault', { events: tilt(1, 2) }, 'fail', 0],
  ['the TILT began when the replicas were stale', { events: tilt(100, 130) }, 'fail', 0],
])("whether a TILT may excuse the fault's failures if %s", (_, change, verdict, excuses) => {
  const { run, fault, victims } = scene({ events: tilt(12, 55) }, change);
  const findings = [passed, { ...passed, verdict: 'fail' }, { id: 'promotion', verdict }];
  const [pass, failure] = withStaleReplicas(run, fault, victims, findings);
  expect(pass).toEqual(passed);
  expect(failure.dependsOnHost ?? []).toHaveLength(excuses);
});

// biome-ignore format: one case in each line
test.each([
  ['a stall', 10_000, []],
  ['the TILT after a stall', 0, [event(11, 'host', { loopLagMs: 3000 }), ...tilt(12, 42)]],
])('10 s of %s slow a server by %i ms', (_, ms, events) => {
  expect(stalledMs(processStalls({ events, stalls: [still(12, 42)] }), 20e6, 30e6)).toBe(ms);
});

const killed = (change = {}, index = 0) =>
  pod(15, index, { containers: [{ ...stoppedOnce, ...change }] });
// biome-ignore format: one case in each line
test.each([
  ['its probe gives up after 1 s', {}, 'fail'],
  ['its probe waits longer', { more: [profile({ silenceMs: 3000 })] }, 'pass'],
  ['only another pod has such a probe', { more: [profile({ silenceMs: 1000 }, 'redis-1')] }, 'pass'],
  ['the stall need not be survived', { fault: { traits: {} } }, 'pass'],
  ['the timeout is unknown', { timingKnown: false }, 'inconclusive'],
  ['the dose was not as planned', { events: [killed(), event(12, 'dose', { reached: false })] }, 'fail'],
  ['it ran out of memory', { events: [killed({ lastExit: { reason: 'OOMKilled', exitCode: 137 } })] }, 'pass'],
  ['it is a sidecar', { events: [killed({ name: 'exporter' })] }, 'pass'],
  ['it is in another pod', { events: [killed({}, 1)] }, 'pass'],
])('a container is restarted in a stall of 2 s, and %s', (_, change, verdict) => {
  const stall = { name: 'stall', traits: { survivesMs: 2000 }, targets: [{ ...master, container: 'redis' }] };
  const { run, fault } = scene({ fault: stall, events: [killed()], more: [profile({ silenceMs: 1000 })] }, change);
  expect(applyEvidenceSteps(run, withEarlyRestart(run, fault, passed)).verdict).toBe(verdict);
});

const polled = (second, uid = 'uid-0') => event(second, 'offset', { uid });
// biome-ignore format: one case in each line
test.each([
  ['the last write', {}, 12e6],
  ['a later poll', { more: [polled(13)] }, 13e6],
  ['a later answer', { more: [view(14, serverView(0, null))] }, 14e6],
  ['no other server or shard', { more: [polled(13, 'uid-1'), write(11, false, 'k1'), write(11, true)] }, 12e6],
  ['the injection for a replica', { fault: { targets: [replica] }, more: [write(13, false, 'k1')] }, 16e6],
  ['the injection for a stopped node', { fault: { name: 'node-stop' } }, 16e6],
  ['its beginning without a hold', { fault: { held: false } }, 10e6],
  ['nothing without an injection', { fault: { injectedUs: null } }, null],
])('a power cut between 10 and 16 s is dated by %s', (_, change, stoppedUs) => {
  const { run, fault } = scene({ fault: { name: 'power-loss', held: true, injectedUs: 16e6 }, events: [write(13, false)] }, change);
  expect(momentsOf(run, fault, []).stoppedUs).toBe(stoppedUs);
});

const flapping = [write(11, false), write(13, true), write(14, false), write(21, true)];
const readyTwice = [
  pod(11, 0, { ready: false }),
  pod(13, 0),
  pod(14, 0, { ready: false }),
  pod(25, 0),
];
// biome-ignore format: one case in each line
test.each([
  ['a command counts from when it was sent', { fault: { name: 'failover', injectedUs: 11e6 } }, { injectedUs: 10e6 }],
  ['a command that was not sent has no time', { fault: { name: 'failover', injectedUs: null } }, { injectedUs: null }],
  ['a delete counts from its answer', { fault: { injectedUs: 11e6 } }, { injectedUs: 11e6 }],
  ['a silent server has not exited', { fault: { name: 'blackhole' }, events: [exit(12)] }, { stoppedUs: null }],
  ['a pod exits with its last container', { events: [pod(11, 0), pod(12, 0, { containers: [{ state: 'terminated' }, { state: 'running' }] }), pod(13, 0, { containers: [{ state: 'terminated' }] })] }, { stoppedUs: 13e6 }],
  ['a server that answers again had not exited', { events: [exit(11), view(12, serverView(0, 1)), exit(14), view(16, restarted)] }, { stoppedUs: 14e6 }],
  ['silence dates no exit of a server that never answered', { fault: { before: emptyWorld }, events: [exit(12)] }, { stoppedUs: null }],
  ['a reshard promotes nobody', { fault: { name: 'reshard' }, events: [view(13, serverView(1, null))] }, { promotedUs: null }],
  ['a poll is no exit', { events: [polled(12)] }, { stoppedUs: null }],
  ['a write on a full disk ends no outage', { fault: { name: 'disk-full', releaseUs: 20e6 }, events: flapping }, { firstAckUs: 21e6 }],
  ['a write during another fault does', { fault: { releaseUs: 20e6 }, events: flapping }, { firstAckUs: 13e6 }],
  ['a pod is ready only after its back-off', { events: readyTwice, more: [restart(20, 24, { wait: 'back-off' })] }, { podReadyUs: 25e6 }],
  ['no other wait delays that', { events: readyTwice, more: [restart(20, 24), restart(20, 24, { wait: 'back-off', faultId: 'f2' })] }, { podReadyUs: 13e6 }],
  ['Sentinels that name the old master have not switched', { events: [view(13, serverView(1, null)), view(14, sentinelView(1, 0)), view(14, sentinelView(2, 0))] }, { switchedUs: null }],
])('%s', (_, change, moments) => {
  const { run, fault } = scene(change);
  expect(momentsOf(run, fault, [])).toMatchObject(moments);
});

// biome-ignore format: one case in each line
test.each([
  [{ stoppedUs: 11e6, promotedUs: 15e6 }, span(11, 14.5)],
  [{ stoppedUs: 11e6 }, null],
  [{ promotedUs: 15e6 }, null],
])('the time without a master needs both ends: %j', (moments, period) => {
  expect(withoutMaster({ ...unseenMoments, ...moments })).toEqual(period);
});

// biome-ignore format: one case in each line
test.each([
  ['nothing happened to it', {}, true],
  ['the fault landed', { fault: { landing: { landed: true } } }, false],
  ['only another target was missed', { fault: { confirmed: new Set(['uid-0']) } }, false],
  ['it exited', { moments: { stoppedUs: 11e6 } }, false],
  ['it was replaced', { moments: { promotedUs: 15e6 } }, false],
])('whether a master counts as not hit if %s', (_, change, isMissed) => {
  const { run, fault, victims } = scene({ fault: { landing: { landed: false }, confirmed: new Set() } }, change);
  expect(promotionFinding(run, fault, victims[0]).observed.includes('was not hit')).toBe(isMissed);
});

// biome-ignore format: one case in each line
test.each([
  ['well before the exit', true, true, { promotedUs: 11e6, stoppedUs: 12e6 }],
  ['one poll before the exit', false, true, { promotedUs: 11.5e6, stoppedUs: 12e6 }],
  ['one poll after the first write', false, true, { promotedUs: 15.5e6, firstAckUs: 15e6 }],
  ['well after the first write', false, false, { promotedUs: 16e6, firstAckUs: 15e6 }],
  ['that never came', false, false, { stoppedUs: 12e6 }],
])('a promotion %s is a handover: %s, and replaces the lost master: %s', (_, isHandover, replaces, change) => {
  const moments = { ...unseenMoments, ...change };
  expect([isHandedOver(moments), hasTakenOver(moments)]).toEqual([isHandover, replaces]);
});

describe('the way in which a victim recovered', () => {
  function mode(change, isWiped = false) {
    const { run, fault, victims } = scene(change);
    return modeOf(
      run,
      fault,
      { ...victims[0], recovery: { parts: [] } },
      { wasWiped: () => isWiped },
      false,
    );
  }

  // biome-ignore format: one case in each line
  test.each([
    ['has older keys', {}, 'restarted'],
    ['has none', { missing: 10 }, 'wiped'],
    ['could not be read', { error: 'timeout' }, 'wiped'],
    ['has a replica with older keys', { master: false }, 'wiped'],
    ['is beside a shard with older keys', { shard: 'b' }, 'wiped'],
    ['had older keys after another fault', { faultId: 'f2' }, 'wiped'],
  ])("a master without the load's writes %s", (_, change, expected) => {
    const read = { shard: 'mymaster', master: true, error: null, missing: 2, keys: 10, ...change };
    expect(mode({ events: [event(40, 'data-verified', read)] }, true)).toBe(expected);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['a Sentinel of a Deployment', 'sentinel', 'ReplicaSet', 6, 'restarted'],
    ['a Sentinel that stayed in its pod', 'sentinel', 'ReplicaSet', 5, 'unrecovered'],
    ['a Sentinel of a StatefulSet', 'sentinel', 'StatefulSet', 6, 'unrecovered'],
    ['a replica of a Deployment', 'slave', 'ReplicaSet', 6, 'unrecovered'],
  ])('a ready pod without an answer follows %s', (_, role, kind, next, expected) => {
    const [before, after] = [5, next].map((index) => worldOf(0, { pods: [podOf(index, { owner: { kind, name: 'own' } })] }));
    expect(mode({ fault: { targets: [masterAt(5, { role })], before, after } })).toBe(expected);
  });

  const refusing = (key) => ({ ...worldOf(), probes: new Map([[key, { key, ok: false }]]) });
  // biome-ignore format: one case in each line
  test.each([
    ['its shard refuses writes', { fault: { after: refusing('hits') } }, 'unrecovered'],
    ['another shard does', { fault: { after: refusing('k1') } }, 'restarted'],
    ['it is a replica, and writes are refused', { fault: { after: refusing('k1'), targets: [replica] } }, 'restarted'],
    ['writes never worked again', { moments: { lastAckUs: 10e6 } }, 'unrecovered'],
    ['no master is left', { fault: { after: emptyWorld } }, 'unrecovered'],
    ['its new pod is the master', { ...noPromotion, fault: { after: worldOf(0, { views: [serverView(5, null)] }) } }, 'restarted'],
  ])('%s', (_, change, expected) => {
    expect(mode(change)).toBe(expected);
  });
});

const statuses = (...all) =>
  all.map((status, at) => view(12 + at, serverView(0, null), { status }));
const strict = profile({ whileLoading: 'fails' });
// biome-ignore format: one case in each line
test.each([
  ['it never came up', {}, true],
  ['it had answered before', { events: statuses('ok', 'loading', 'unreachable') }, true],
  ['it came up at the third try', { events: statuses('loading', 'unreachable', 'loading', 'unreachable', 'ok') }, true],
  ['it is still loading', { events: statuses('loading', 'loading') }, false],
  ['another fault followed later', { next: { beginUs: 50e6 } }, true],
  ['later profiles say nothing of its probe', { more: [strict, killed(), profile(null), profile({}, 'redis-1')] }, true],
  ['another pod was stopped', { more: [strict, killed({}, 1)] }, false],
  ['it was stopped before it loaded', { more: [strict, { ...killed(), atUs: 11e6 }] }, false],
  ['its pod was deleted', { more: [strict, pod(15, 0, { containers: [stoppedOnce], terminating: true })] }, false],
])('whether a probe killed a loading server if %s', (_, change, isKilled) => {
  const { run, fault } = scene({ events: statuses('loading', 'unreachable'), more: [strict, killed()] }, change);
  expect(killedWhileLoading(run, fault) !== null).toBe(isKilled);
});

describe("a fault's account", () => {
  function accounts(change, { rolledBack = [], dataKept = null } = {}) {
    const { run } = scene(change);
    const rollbacks = new Set(run.faults.filter(({ id }) => rolledBack.includes(id)));
    return faultAccounts(run, { rollbacks, wasWiped: () => false }, dataKept);
  }
  const joint = { traits: { joint: true } };
  const checks = ['fault-landed', 'load-sufficient', 'promotion', 'topology-converged'];

  // biome-ignore format: one case in each line
  test.each([
    ['a delete', {}, checks],
    ['a fault that was not injected', { fault: { injectedUs: null } }, ['fault-landed']],
    ['a reshard', { fault: { name: 'reshard' } }, ['fault-landed', 'load-sufficient', 'topology-converged']],
    ['a fault that must cause no failover', { fault: { name: 'long-outage' } }, checks],
    ['the second of two overlapping faults', { beside: { beginUs: 9e6 } }, ['fault-landed', 'load-sufficient', 'promotion']],
    ['the first of a joint group', { fault: joint }, ['fault-landed', 'load-sufficient', 'topology-converged']],
    ['the second of a joint group', { fault: joint, beside: { beginUs: 9e6 } }, ['fault-landed']],
  ])('has the checks of %s', (_, change, ids) => {
    const found = accounts(change)[0].findings.map(({ id }) => id);
    expect(checks.filter((id) => found.includes(id))).toEqual(ids);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['no fault if the canaries are there', 'pass', ['f1'], ['restarted', 'restarted']],
    ['the fault that rolled data back', 'fail', ['f1'], ['wiped', 'restarted']],
    ['the last fault if none did', 'fail', [], ['restarted', 'wiped']],
  ])('blames a wipe on %s', (_, verdict, rolledBack, modes) => {
    const all = accounts({ next: {} }, { rolledBack, dataKept: { verdict } });
    expect(all.map(({ victims }) => victims[0].record.mode)).toEqual(modes);
  });

  test('charges an early restart to the topology alone', () => {
    const stall = {
      name: 'stall',
      traits: { survivesMs: 2000 },
      targets: [{ ...master, container: 'redis' }],
    };
    const [{ findings }] = accounts({
      fault: stall,
      events: [killed(), profile({ silenceMs: 1000 })],
    });
    const charged = findings.filter(({ symptoms }) => symptoms?.[0]?.kind === 'slow-server-killed');
    expect(charged.map(({ id }) => id)).toEqual(['topology-converged']);
  });

  const missed = { landing: { landed: false, detail: '' }, confirmed: new Set() };
  const removal = (name, change = {}) => ({
    events: [
      event(11, 'rollout', {
        changes: [],
        restarted: [],
        notRestarted: [],
        refusal: null,
        resize: { addedServers: [], addedSentinels: [], removed: [name] },
        ...change,
      }),
    ],
  });
  // biome-ignore format: one case in each line
  test.each([
    ['a plain delete', {}, []],
    ['a missed victim', { fault: missed }, ['missed']],
    ['a missed victim that is gone', { fault: { ...missed, after: emptyWorld } }, []],
    ['a joint group', { fault: joint }, ['joint']],
    ['a drawn victim', { fault: { draws: [{}] } }, ['draws']],
    ['a handover', { events: [view(11, serverView(1, null)), exit(13)] }, ['handover']],
    ['a handover that is reverted while the old master runs', { events: [view(11, serverView(1, null)), view(11.5, serverView(0, 1)), view(12, serverView(1, 0)), exit(13)] }, []],
    ['a handover to the next victim, which hands over too', { fault: { targets: [master, replica] }, events: [view(11, serverView(1, null)), exit(13), view(14, serverView(1, 2))] }, ['handover']],
    ['a killed master that returns', { fault: { name: 'process-kill' }, events: [view(12, restarted)] }, ['return']],
    ['one that does not return', { fault: { name: 'process-kill' }, events: [exit(11), view(12, serverView(1, 0))] }, []],
    ['a killed replica', { fault: { name: 'process-kill', targets: [{ ...master, role: 'slave' }] }, events: [view(12, restarted)] }, []],
    ['a killed single server', { ...noPromotion, fault: { name: 'process-kill' }, events: [view(12, restarted)] }, []],
    ['a pod that an upgrade removed', removal('redis-0'), ['removed']],
    ['a pod that it kept', removal('redis-1'), []],
    ['a refused upgrade', removal('redis-0', { refusal: 'denied' }), []],
    ["another fault's upgrade", removal('redis-0', { faultId: 'f2' }), []],
  ])('has the marks of %s', (_, change, marks) => {
    const { record } = accounts(change)[0].victims[0];
    const optional = ['zone', 'missed', 'removed', 'handover', 'joint', 'return', 'draws'];
    expect(optional.filter((mark) => mark in record)).toEqual(marks);
  });

  test('fails an upgrade that was refused', () => {
    const [{ findings }] = accounts(removal('redis-0', { refusal: 'denied' }));
    expect(findings.find(({ id }) => id === 'upgrade-accepted').verdict).toBe('fail');
  });

  test('has the dose once, and a prediction only for a master', () => {
    const [{ victims }] = accounts({
      fault: { targets: [master, replica], dose: { durationMs: 1000 } },
    });
    expect(
      victims.map(({ record }) => [record.dose?.durationMs, record.predictedMs?.highMs]),
    ).toEqual([
      [1000, 7000],
      [undefined, undefined],
    ]);
  });
});
