/** Goal: each condition under which time does not count against a budget decides by itself. */

import { describe, expect, test } from 'vitest';
import { ownRestart } from '../../../../../src/checker/availability/full-disk.ts';
import {
  countedPart,
  wholeBudget,
} from '../../../../../src/checker/availability/outage/allowance.ts';
import { budgetOf } from '../../../../../src/checker/availability/outage/budget.ts';
import { withClientStalls } from '../../../../../src/checker/availability/outage/client-stalls.ts';
import {
  longestGaps,
  refusedBy,
} from '../../../../../src/checker/availability/outage/longest-gaps.ts';
import { ownHold } from '../../../../../src/checker/availability/outage/own-hold.ts';
import {
  delayOverBudget,
  readinessDelay,
} from '../../../../../src/checker/availability/outage/readiness-delay.ts';
import {
  mustRecoverWhileHeld,
  rescuedByRelease,
} from '../../../../../src/checker/availability/outage/rescued.ts';
import { responsiveSpans } from '../../../../../src/checker/availability/outage/responsive.ts';
import { survivingGaps } from '../../../../../src/checker/availability/outage/surviving-gaps.ts';
import { ipOf, serverView, worldOf } from '../../../topology/replication-world.ts';
import {
  event,
  gone,
  heldUntil,
  master,
  pod,
  pressure,
  replica,
  restart,
  scene,
  span,
  steps,
  view,
  write,
} from '../scene.ts';
import { masterAt, noPromotion } from '../victim/sentinel-index.ts';
import { refused, served, silent, still, us } from './requests.ts';

const fullDisk = { name: 'disk-full', releaseUs: 20e6, releasedUs: 20e6 };

// biome-ignore format: one case in each line
test.each([
  ['a master', {}, 10_000],
  ['a fault without a target', { fault: { targets: [] } }, 10_000],
  ['a fault that does nothing', { fault: { name: 'noop' } }, 3000],
  ['a reshard', { fault: { name: 'reshard' } }, 3000],
  ['lost packets, which can stop a master', { fault: { name: 'loss' } }, 10_000],
  ['a replica', { fault: { targets: [replica] } }, 3000],
  ['a replica that had become the master', { fault: { targets: [replica], before: worldOf(1) } }, 10_000],
  ['a replica beside a master', { fault: { targets: [replica] }, beside: {} }, 10_000],
  ['lost DNS', { fault: { name: 'dns' } }, 3000],
  ['a master without DNS', { beside: { name: 'dns' } }, null],
  ['a joint group', { fault: { traits: { joint: true } } }, null],
  ['refused clients', { fault: { name: 'long-outage' } }, 15_000],
  ['a mild stall', { fault: { name: 'stall', traits: { tolerated: true } } }, 10_000],
  ['a single server', noPromotion, null],
  ['a single server under a fault that is not mild', { ...noPromotion, fault: { name: 'dns' } }, null],
  ['a single server under a mild fault', { ...noPromotion, fault: { name: 'dns', traits: { tolerated: true } } }, 3000],
  ['a single server that is made to refuse writes', { ...noPromotion, fault: { name: 'maxmemory', traits: { tolerated: true } } }, null],
  ['a single server that is kept down', { ...noPromotion, fault: { keptDownMs: 500 } }, null],
  ['a single server beside a mild fault', { ...noPromotion, beside: { name: 'long-outage' } }, null],
  ['a mild fault beside a single server', { ...noPromotion, fault: { name: 'long-outage' }, beside: {} }, null],
])('the default budget of %s', (_, change, budgetMs) => {
  const { run, fault, moments } = scene(change);
  expect(budgetOf(run, fault, moments)).toBe(budgetMs);
});

// biome-ignore format: one case in each line
test.each([
  ['shrinks for one victim', {}, 8000],
  ['stays for two victims', { fault: { targets: [master, masterAt(1)] } }, 10_000],
  ['stays for two faults', { beside: {} }, 10_000],
  ['stays without a promotion', { moments: { promotedUs: null } }, 10_000],
])('where faster Sentinels can promote 2 s early, the budget %s', (_, change, budgetMs) => {
  const { run, fault, moments } = scene({ moments: { promotedUs: 12e6 } }, change);
  const timing = { ...run.timing, spreadMs: 3000 };
  expect(budgetOf({ ...run, timing }, fault, moments)).toBe(budgetMs);
});

describe('a single server that exits at 11 s is held until 25 s', () => {
  const containers = (...states) => ({ containers: states.map((state) => ({ state })) });
  const newPod = (second, change = {}) =>
    view(second, serverView(0, null), { uid: 'new', ...change });
  // biome-ignore format: one case in each line
  test.each([
    ['that time', {}, span(11, 25)],
    ['nothing without a budget', { budgetMs: null }, null],
    ['nothing of a mild fault', { fault: { traits: { tolerated: true } } }, null],
    ['nothing if writes are refused', { fault: { traits: { refusesWrites: true } } }, null],
    ['nothing if clients are refused', { fault: { traits: { refusesClients: true } } }, null],
    ['nothing if it counts from the healing', { fault: { traits: { budgetsFromHealing: true } } }, null],
    ['nothing of a joint group', { fault: { traits: { joint: true } } }, null],
    ['nothing without a hold', { fault: { held: false } }, null],
    ['nothing without a release', { fault: { releaseUs: null } }, null],
    ['nothing for a replica', { fault: { targets: [{ ...master, role: 'slave' }] } }, null],
    ['nothing if no exit was seen', { events: [] }, null],
    ['nothing if the exit came after the release', { events: [gone(26)] }, null],
    ['nothing if only another pod ended', { events: [pod(11, 1, containers('terminated')), gone(12, 1)] }, null],
    ['nothing while the server answers', { more: [event(10.5, 'offset', { uid: 'uid-0' })] }, span(11, 25)],
    ['nothing while a sidecar runs', { events: [pod(11, 0, containers('terminated', 'running')), gone(15)] }, span(15, 25)],
    ['the whole of a pause', { fault: { name: 'process-pause' } }, span(10, 25)],
    ['nothing after a new pod has answered', { more: [newPod(18)] }, span(11, 18)],
    ['nothing after the first of two victims is back', { fault: { targets: [master, replica] }, more: [newPod(18)] }, span(11, 18)],
    ['the time in which a new pod is silent', { more: [newPod(18, { status: 'unreachable' })] }, span(11, 25)],
    ['that time if the old pod or another one answers', { more: [view(10.5, serverView(0, null)), view(18, serverView(1, 0))] }, span(11, 25)],
  ])('the budget leaves out %s', (_, change, hold) => {
    const { run, fault } = scene(noPromotion, { budgetMs: 5000, fault: heldUntil(25), events: [gone(11)] }, change);
    expect(ownHold(run, fault)).toEqual(hold);
  });
});

// biome-ignore format: one case in each line
test.each([
  ['before a restart', 'restart', span(10, 15), span(10, 15)],
  ['after a restart', 'restart', span(35, 40), span(35, 40)],
  ['mostly before a restart', 'restart', span(15, 32), span(15, 20)],
  ['mostly after a restart', 'restart', span(18, 35), span(30, 35)],
  ['before a hold', 'hold', span(10, 15), span(10, 15)],
  ['after a hold', 'hold', span(35, 40), span(35, 40)],
  ['on both sides of a hold', 'hold', span(18, 35), span(28, 35)],
])('the counted part of an outage %s from 20 to 30 s', (_, kind, outage, counted) => {
  expect(countedPart(outage, { ...wholeBudget(1000), [kind]: span(20, 30) })).toEqual(counted);
});

const unready = (from, to, index = 0) => [pod(from, index, { ready: false }), pod(to, index)];
// biome-ignore format: one case in each line
test.each([
  ['ends with the start', {}, 32e6],
  ['lasts until the pod is ready', { more: unready(31, 36) }, 36e6],
  ['lasts until writes work', { more: [write(31, false), write(34, true)] }, 34e6],
  ['does not wait for another pod', { more: unready(31, 36, 1) }, 32e6],
  ['does not cover a later crash', { more: unready(36, 40) }, 32e6],
  ['does not wait for a pod that stayed ready', { more: [pod(34, 0)] }, 32e6],
  ['belongs to its own fault', { fault: { id: 'f2' } }, undefined],
  ["is not the kubelet's back-off", { events: [restart(30, 32, { wait: 'back-off' })] }, undefined],
])("the run's own restart from 30 to 32 s %s", (_, change, toUs) => {
  const { run, fault } = scene({ events: [restart(30, 32)] }, change);
  expect(ownRestart(run, fault)?.toUs).toBe(toUs);
});

const takenOver = { promotedUs: 14e6, firstAckUs: 15e6 };
// biome-ignore format: one case in each line
test.each([
  ['from the healing', 'hits', [10, 40], {}, span(20, 40)],
  ['whole before the fault', 'hits', [2, 8], {}, span(2, 8)],
  ['whole after the healing', 'hits', [30, 40], {}, span(30, 40)],
  ['whole on another shard', 'k1', [10, 40], {}, span(10, 40)],
  ['from the healing of two masters', 'hits', [10, 40], { fault: { targets: [master, masterAt(1, { shard: 'b' })] } }, span(20, 40)],
  ['from a takeover', 'hits', [10, 40], { moments: takenOver }, span(15, 40)],
  ['from the healing if the takeover came later', 'hits', [10, 40], { moments: { ...takenOver, firstAckUs: 22e6 } }, span(20, 40)],
  ['from the end of a script despite a takeover', 'hits', [10, 40], { moments: takenOver, fault: { name: 'busy-script' } }, span(20, 40)],
  ['from the end of a memory limit despite a takeover', 'hits', [10, 40], { moments: takenOver, fault: { name: 'maxmemory' } }, span(20, 40)],
  ['from the end of a back-off', 'hits', [10, 40], { events: [restart(20, 30, { wait: 'back-off' })] }, span(30, 40)],
  ["despite another fault's back-off", 'hits', [10, 40], { events: [restart(20, 30, { wait: 'back-off', faultId: 'f2' })] }, span(20, 40)],
  ["until the run's own restart", 'hits', [10, 40], { events: [restart(30, 38)] }, span(20, 30)],
])('where writes are refused from 10 to 20 s, an outage counts %s', (_, key, [from, to], change, counted) => {
  const { run, fault, moments } = scene({ fault: fullDisk, requests: silent(key, from, to) }, change);
  expect(longestGaps(run, 0, 60e6, refusedBy(run, fault, moments))[0]).toEqual({ key, ...counted });
});

// biome-ignore format: one case in each line
test.each([
  ['a silent master was replaced', [10, 21], {}, true],
  ['nothing was held', [10, 21], { fault: { held: false } }, false],
  ['nothing was released', [10, 21], { fault: { releaseUs: null } }, false],
  ['a replica was deleted', [10, 21], { fault: { name: 'replica-delete', targets: [replica] } }, false],
  ['a master was deleted with a replica', [10, 21], { fault: { name: 'master-delete', targets: [master, replica] } }, true],
  ['a silent replica was never replaced', [10, 21], { fault: { targets: [replica] }, moments: { promotedUs: null } }, true],
  ['a pause began just before a silent replica returned', [19, 21], { fault: { targets: [replica] }, moments: { promotedUs: null } }, false],
  ['a master with a full disk was replaced', [10, 21], { fault: fullDisk }, true],
  ['a master with a full disk stayed', [10, 21], { fault: fullDisk, moments: { promotedUs: null } }, false],
  ['a pause began just before the disk was freed', [19, 21], { fault: fullDisk }, false],
  ['the outage lasted until the restart', [19, 33], { fault: fullDisk, events: [restart(30, 32)] }, true],
  ['the restart caused the outage', [30, 33], { fault: fullDisk, events: [restart(30, 32)] }, false],
])('whether the release at 20 s may have ended an outage if %s', (_, [from, to], change, isRescued) => {
  const { run, ...account } = scene({ fault: { name: 'blackhole', ...heldUntil(20) }, moments: takenOver }, change);
  expect(rescuedByRelease(run, account, { fromUs: us(from), recoveredUs: us(to) }) !== null).toBe(isRescued);
});

test('an app must leave a replaced master whose disk is full, although nothing is held', () => {
  const { fault } = scene({ fault: fullDisk });
  expect([true, false].map((promoted) => mustRecoverWhileHeld(fault, promoted))).toEqual([
    true,
    false,
  ]);
});

describe('a master takes writes at 12 s, and its Service lists it at 30 s', () => {
  const lists = (second, pods, service = 'kv') =>
    event(second, 'endpoint', { service, addresses: pods.map(ipOf) });
  const uses = (...pairs) =>
    event(0, 'service-clients', {
      clients: pairs.map(([workload, service]) => ({ workload, service })),
    });
  const starting = { ready: false };
  const demoted = view(11.5, serverView(0, 1));
  const usual = {
    allowance: { podMs: 40_000 },
    events: [pod(11, 0, starting), view(11, serverView(0, null)), lists(10, []), lists(30, [0])],
  };
  // biome-ignore format: one case in each line
  test.each([
    ['the Service waits for the pod', {}, 30],
    ['the probes explain only 5 s', { allowance: { podMs: 5000 } }, 17],
    ['no probe explains a wait', { allowance: { podMs: 0 } }, null],
    ['the pod is ready', { more: [pod(11.5, 0)] }, null],
    ['the restart is reported a moment late', { more: [pod(11.5, 0), pod(13, 0, starting)] }, 30],
    ['the pod is being deleted', { more: [pod(11.5, 0, { ...starting, terminating: true })] }, null],
    ['the pod is gone', { more: [gone(11.5)] }, null],
    ['the pod is ready, demoted and gone later', { more: [pod(30, 0), view(40, serverView(0, 1)), gone(50)] }, 30],
    ['the pod has a second address', { more: [pod(11.5, 0, { ...starting, ips: ['fd00::1', ipOf(0)] })] }, 30],
    ['the Service listed the pod before the fault', { more: [lists(1, [0])] }, 30],
    ['the pod is a replica', { more: [demoted, view(11.6, serverView(1, null))] }, null],
    ["the clients name a replica's Service", { more: [demoted, uses(['web', 'kv'], ['job', 'kv'])] }, 30],
    ['the pod is a Sentinel', { more: [demoted, pod(11, 0, starting, 'sentinel')] }, 30],
    ['only another client uses the Service', { more: [uses(['web', 'b'], ['job', 'b'], ['cron', 'kv'])] }, null],
    ["one client's Service is unknown", { more: [uses(['web', 'b'])] }, 30],
    ['a second Service waits longer', { more: [lists(35, [0], 'slow')] }, 35],
    ['a listed pod leads to the master', { more: [lists(11, [1])] }, null],
    ['such a pod is listed sooner', { more: [lists(20, [1])] }, null],
    ['the Service is reported empty again', { more: [lists(20, [])] }, 30],
    ['only a plain replica is listed', { ...noPromotion, more: [lists(11, [1]), lists(20, [1, 2])] }, 30],
    ['the Service lists unready pods', { ...noPromotion, more: [lists(11, [0])] }, null],
    ['a Service with a ready replica waits for another', { ...noPromotion, more: [demoted, lists(11, [1]), uses(['web', 'kv'], ['job', 'kv'])] }, null],
  ])('until when clients may wait if %s', (_, change, until) => {
    const delay = readinessDelay(scene(usual, change).run, 12e6, ['web', 'job']);
    expect(delay && delay.toUs / 1e6).toBe(until);
  });

  test.each([[[]], ['load']])(
    'the clients %j, whose Service is unknown, may wait for any',
    (clients) => {
      expect(readinessDelay(scene(usual).run, 12e6, clients)?.toUs).toBe(30e6);
    },
  );

  // biome-ignore format: one case in each line
  test.each([
    ['is most of the outage', span(10, 31), 1000, true],
    ['ended long before the outage', span(10, 34), 1000, false],
    ['is the smaller part, but broke the budget', span(-10, 30), 25_000, true],
    ['is the smaller part, and the rest is too long too', span(-10, 30), 20_000, false],
  ])('whether the wait is blamed if it %s', (_, outage, budgetMs, isBlamed) => {
    expect(delayOverBudget(span(12, 30), outage, budgetMs) !== null).toBe(isBlamed);
  });
});

describe('the keys of a spared shard are silent from 10 to 20 s on a busy host', () => {
  const writable = write(1, true, 'k1');
  // biome-ignore format: one case in each line
  test.each([
    ['that shard takes the observer’s writes', {}, [still(10, 20)]],
    ['only the victim refuses them', { more: [write(11, false)] }, [still(10, 20)]],
    ['the shard refuses them before and afterwards', { more: [write(0, false, 'k1'), write(30, false, 'k1')] }, [still(10, 20)]],
    ['the shard refuses them for a moment', { more: [write(12, false, 'k1'), write(13, true, 'k1')] }, []],
    ['another shard refused them all along', { more: [write(1, false, 'k2')] }, []],
    ['the observer wrote nothing', { events: [pressure(15)] }, []],
    ['the host has spare CPU', { events: [writable] }, []],
    ["the key's shard is unknown", { slotOf: new Map() }, []],
    ["the key is the victim's", { requests: silent('hits', 10, 20) }, []],
    ['the fault hit no master', { fault: { targets: [replica] } }, [still(10, 20)]],
    ['the silence is brief', { requests: served('k1', steps(0, 60, 0.5)), more: [pressure(0.5)], events: [write(0, true, 'k1')] }, []],
    ['there was no load', { load: null }, []],
    ['the client answered meanwhile', { responsive: [span(12, 30)] }, [still(10, 12)]],
  ])('the stalls of the app if %s', (_, change, stalls) => {
    const { run, fault } = scene({ requests: silent('k1', 10, 20), events: [writable, pressure(15)] }, change);
    expect(withClientStalls(run, fault, span(0, 60))).toEqual(stalls);
  });
});

const often = (from, to) => steps(from, to, 0.25);
const failing = (error, reported = error) => ({
  requests: refused('hits', error, often(1, 3)),
  events: [event(1, 'client-error', { error: reported })],
});
// biome-ignore format: one case in each line
test.each([
  ['it is served', {}, {}, [span(1, 3)]],
  ['it answers with its own error', {}, failing('CLUSTERDOWN'), [span(1, 3)]],
  ['its requests time out', {}, failing('timeout'), []],
  ['the errors are not its own', {}, failing('ECONNRESET', 'CLUSTERDOWN'), []],
  ['it answers only once a second', {}, { requests: served('hits', steps(1, 3)) }, []],
  ['the reference is served only for a moment of that time', { requests: served('hits', often(2.5, 5)) }, {}, []],
  ["the reference is a user's app", { events: [event(0, 'app', { own: false })] }, {}, []],
  ['the reference has no load', { requests: [] }, {}, []],
])('when no stall excuses a client if %s', (_, ofReference, ofClient, spans) => {
  const reference = scene({ requests: served('hits', often(0, 5)) }, ofReference).run;
  const client = scene({ requests: served('hits', often(1, 3)) }, ofClient).run;
  expect(responsiveSpans(reference, client)).toEqual(spans);
});

describe('the longest gap between surviving writes, where requests fail from 10 to 30 s', () => {
  const requests = served('hits', [...steps(0, 10), ...steps(30, 60)]);
  const record = (timeline = {}, change = {}) => ({
    id: 'f1',
    target: master,
    timeline: { lastAckMs: 10_000, firstAckMs: 29_000, promotedMs: null, ...timeline },
    ...change,
  });
  const early = record({ firstAckMs: 16_000 });
  const late = record({ promotedMs: 28_000 });
  const joint = { fault: { traits: { joint: true } } };
  // biome-ignore format: one case in each line
  test.each([
    ['writes waited for the release', {}, [record()], 15_000],
    ['a budget counts the shutdown', { ...noPromotion, budgetMs: 5000, events: [gone(12)] }, [record()], 13_000],
    ['the fault is mild', { fault: { traits: { tolerated: true } } }, [record()], undefined],
    ['a mild fault refuses writes', { fault: { traits: { tolerated: true, refusesWrites: true } } }, [record()], 15_000],
    ['nothing was held', { fault: { held: false } }, [record()], undefined],
    ['the fault lasts for a set time', { fault: { held: false, name: 'maxmemory' } }, [record()], 15_000],
    ['the gap ended before the release', { fault: heldUntil(35) }, [], undefined],
    ['the hold was brief', { fault: heldUntil(10.2) }, [record()], undefined],
    ['the gap never ended', { load: span(0, 28) }, [record()], undefined],
    ['Redis took writes before the release', {}, [early], undefined],
    ['one of two masters waited', {}, [early, record()], 15_000],
    ["only a replica or another fault's master waited", {}, [early, record({}, { target: replica }), record({}, { id: 'f2' })], undefined],
    ['no master was hit', {}, [], 15_000],
    ['the observer never wrote again', {}, [record({ firstAckMs: null })], 15_000],
    ['the observer had never written before', {}, [record({ lastAckMs: null, firstAckMs: 16_000 })], 15_000],
    ['a new master refused writes until the release', {}, [record({ promotedMs: 15_000 })], 15_000],
    ['a new master refused none', {}, [record({ promotedMs: 15_000, lastAckMs: null })], undefined],
    ['writes waited for a late promotion', {}, [late], undefined],
    ['a joint group put off a promotion', joint, [early, late], 15_000],
    ['all pods were held until before a promotion', { fault: { name: 'all-delete' } }, [late], 15_000],
    ['a joint group put off none', joint, [early], undefined],
  ])('how much is blamed on a hold until 25 s if %s', (_, change, records, heldMs) => {
    const { run } = scene({ requests, fault: heldUntil(25) }, change);
    expect(survivingGaps(run, records, []).totals.longestSurvivingGap.heldMs).toBe(heldMs);
  });

  const twoFaults = { fault: { endUs: 40e6 }, next: { beginUs: 40e6 } };
  // biome-ignore format: one case in each line
  test.each([
    ['nothing is lost', [], {}, { ms: 20_000, lost: 0, ended: true, lossesKnown: true }],
    ['the losses are unknown', null, {}, { ms: 20_000, lossesKnown: false }],
    ['the first writes after it are lost', [30, 31], twoFaults, { ms: 22_000, lost: 2 }],
    ['writes from before the fault are lost', steps(0, 10), {}, { ms: 21_000, lost: 1, lossesKnown: true }],
    ['the next fault loses the writes before it', steps(30, 39), twoFaults, { ms: 20_000, lost: 0 }],
    ['all later writes are lost', steps(30, 60), {}, { ms: 50_000, ended: false }],
    ['a shorter outage is still open', [], { load: span(0, 65), requests: [requests, refused('hits', 'timeout', steps(61, 65))] }, { ms: 20_000, ended: false }],
  ])('if %s', (_, lostSeconds, change, gap) => {
    const { run } = scene({ requests }, change);
    const lost = lostSeconds?.map((second) => run.history.endUs.indexOf(us(second))) ?? null;
    const { totals, records } = survivingGaps(run, [record()], lost);
    expect(totals).toEqual({ longestSurvivingGap: expect.objectContaining(gap) });
    expect(records[0].survivingGap?.ms).toBe(gap.ms > 20_000 ? gap.ms : undefined);
  });

  test('leaves out an untimed fault, and needs a load', () => {
    const totals = (change) =>
      survivingGaps(scene({ requests }, change).run, [record({}, { untimed: true })], []).totals;
    expect(totals(twoFaults)).toMatchObject({
      longestOutageMs: 1000,
      longestSurvivingGap: { ms: 1000 },
    });
    expect(totals({ load: null })).toEqual({});
  });
});
