import { describe, expect, test } from 'vitest';
import { judgeOperator } from '../../../../src/checker/structure/operator-rollout.ts';
import { crashed, onlyStopped } from '../../../../src/checker/structure/pod-trouble.ts';
import { judgeWorkload } from '../../../../src/checker/structure/rollout.ts';
import { upgradeFinding } from '../../../../src/checker/structure/upgrade.ts';
import { podOf } from '../../topology/replication-world.ts';
import { containerOf, endedWith } from './bare-index.ts';

const applied = {
  kind: 'rollout',
  refusal: null,
  changes: ['ConfigMap kv changes'],
  restarted: [],
};
const judged = (...events) =>
  upgradeFinding({ events: events.map((one) => ({ faultId: 'f1', ...one })) }, { id: 'f1' });
const unready = (...containers) => podOf(0, { ready: false, containers });
const pending = { ...unready(), phase: 'Pending' };
const stuck = { ready: false, pods: [unready()] };
const login = (accepted) => ({ kind: 'login', pod: 'kv-0', accepted, answer: 'x' });

/** What was seen before the upgrade, and each observation after it. */
const observations =
  (usual) =>
  (before, ...after) => [
    { ...usual, stage: 'before', ...before },
    ...after.map((one) => ({ ...usual, stage: 'after', ...one })),
  ];
const web = observations({ kind: 'workload-rollout', workload: 'web', ready: true, pods: [] });
const service = observations({
  kind: 'service',
  service: 'kv',
  port: 1,
  portBefore: 1,
  reached: true,
  answer: 'x',
});
const dead = { reached: false };

describe('upgrade-accepted', () => {
  test.each([
    ['a workload rolls out', web({}, {}), 'pass'],
    ['a workload is stuck', web({}, stuck), 'fail'],
    ['a stuck workload was not ready before either', web(stuck, stuck), 'pass'],
    ['only another workload is seen afterwards', web({}, { workload: 'api' }), 'inconclusive'],
    ['a Service still answers', service({}, {}), 'pass'],
    ['a Service no longer answers', service({}, dead), 'fail'],
    ['its servers are not ready', service({}, { ...dead, serversUnready: true }), 'inconclusive'],
    ['a Service could not be tried before', service({ reached: null }, dead), 'inconclusive'],
    ['a Service cannot be tried afterwards', service({}, { reached: null }), 'inconclusive'],
    ['only another Service answers', service({}, { service: 'other' }), 'inconclusive'],
    ['only another port answers', service({}, { portBefore: 2 }), 'inconclusive'],
    ['a Service moves to another port', service({}, { port: 2 }), 'pass'],
    ['both servers take the password', [login(true), login(true)], 'pass'],
    ['one server rejects the password', [login(true), login(false)], 'fail'],
    ['one server cannot be asked', [login(true), login(null)], 'inconclusive'],
    ['Helm fails during the rollout', [{ ...applied, refusal: 'timeout' }], 'fail'],
  ])('%s, which counts for that upgrade alone', (_, events, verdict) => {
    expect(judged(applied, ...events).verdict).toBe(verdict);
    const ofOther = events.map((one) => ({ ...one, faultId: 'f2' }));
    expect(judged(applied, ...ofOther)).toEqual(judged(applied));
  });

  test.each([
    ['the new set-up was applied', {}, 'pass'],
    ['the two set-ups are identical', { changes: [] }, 'pass'],
    ['the API server refused the change: no', { refusal: 'no' }, 'fail'],
    ['Helm refused the change: no', { refusal: 'no', byHelm: true }, 'fail'],
    ['a hook failed: no', { refusal: 'no', hookFailed: true }, 'fail'],
    ['the new password was not tried', { newPassword: true }, 'inconclusive'],
  ])('%s', (observed, change, verdict) => {
    expect(judged({ ...applied, ...change })).toMatchObject({ verdict, observed });
  });

  test.each([
    [true, 'Helm'],
    [false, 'The API server'],
  ])('names who refused (Helm: %s)', (byHelm, who) => {
    expect(judged({ ...applied, refusal: 'no', byHelm }).headline).toBe(
      `${who} refused the upgrade`,
    );
  });

  test('blames a hook for a late failure only if one failed', () => {
    const symptoms = (hookFailed) =>
      judged(applied, { ...applied, refusal: 'no', hookFailed }).symptoms;
    expect([true, false].map(symptoms)).toEqual([[{ kind: 'upgrade-hook-failed' }], undefined]);
  });

  test.each([true, false])('speaks of a password only if it is new (%s)', (newPassword) => {
    const { expected, observed } = judged({ ...applied, newPassword }, login(true));
    for (const text of [expected, observed]) expect(text.includes('password')).toBe(newPassword);
  });

  test.each([
    [1, 'does: x'],
    [null, 'does: x'],
    [2, 'does at port 2: x'],
  ])('names the port %s of a dead Service only if it is new', (port, text) => {
    expect(judged(applied, ...service({}, { ...dead, port })).observed).toContain(text);
  });

  test('exempts only the workload that was down before this upgrade', () => {
    const api = { workload: 'api' };
    const events = [...web(stuck, stuck), ...web(api, api), ...web({ ...stuck, faultId: 'f2' })];
    expect(judged(applied, ...events)).toMatchObject({
      note: 'web was not ready before the upgrade, so it is not judged',
      exemptions: [{ type: 'down-before', subject: { name: 'web' } }],
    });
  });

  test('says why the run restarted a workload', () => {
    const restarted = { ...applied, restarted: ['kv'] };
    expect(judged(restarted).note).toContain('whose pod template did not change');
    expect(judged({ ...restarted, changes: [] }).note).toContain('set-ups are identical');
  });
});

test.each([
  ['runs, but does not become ready', [podOf(1), unready()], {}, 'broken'],
  ['not every server is ready', [unready()], { serversUnready: true }, 'undecided'],
  ['last exit: Error, code 1', [podOf(1), unready(endedWith(1, 2))], {}, 'broken'],
  ['last exit: Error, code 137', [unready(endedWith(137, 2))], {}, 'undecided'],
  ['is Pending', [pending], {}, 'undecided'],
  ['is Pending (Unschedulable)', [{ ...pending, reason: 'Unschedulable' }], {}, 'undecided'],
  ['not all of its new pods were created', [podOf(1)], {}, 'undecided'],
])('a workload that did not roll out: %s', (ending, pods, more, expected) => {
  const [outcome, text] = judgeWorkload({ ready: true }, { ready: false, pods, ...more });
  expect([outcome, text.slice(-ending.length)]).toEqual([expected, ending]);
});

describe('a pod', () => {
  const [killed, failing] = [endedWith(137, 2), endedWith(1, 2)];
  const recovered = { ...failing, ready: true };
  const misconfigured = containerOf({ ready: false, reason: 'CreateContainerConfigError' });
  const outOfMemory = { ...killed, lastExit: { reason: 'OOMKilled', exitCode: 137 } };

  test.each([
    ['crashes from its second restart on', unready(failing), true],
    ['may restart once', unready(endedWith(1)), false],
    ['crashes if its container cannot be created', unready(misconfigured), true],
    ['has recovered once the container is ready', unready(recovered), false],
    ['has recovered once it is ready', podOf(0, { containers: [failing] }), false],
  ])('%s', (_, pod, isCrashing) => {
    expect(crashed(pod) !== null).toBe(isCrashing);
  });

  test.each([
    ['was killed', [unready(killed)], true],
    ['was killed beside a sidecar that recovered', [unready(killed, recovered)], true],
    ['was killed beside a slow sidecar', [unready(killed, containerOf({ ready: false }))], true],
    ['was killed while another restarted once', [unready(killed), unready(endedWith(1))], true],
    ['was killed while another keeps failing', [unready(killed), unready(failing)], false],
    ['ran out of memory', [unready(outOfMemory)], false],
    ['ended for an unknown reason', [unready({ ...killed, lastExit: null })], false],
    ['never started', [unready(misconfigured)], false],
  ])('that %s may or may not be the victim of a slow probe', (_, pods, mayBe) => {
    expect(onlyStopped(pods)).toBe(mayBe);
  });
});

describe("an operator's rollout", () => {
  const ended = {
    end: 'ended',
    actions: ['changed kv'],
    idleMs: 1000,
    spared: [],
    outdated: [],
    unready: [],
    undecided: [],
    error: null,
  };
  const by = (change, ...events) =>
    judged({ ...applied, operator: { ...ended, ...change } }, ...events);
  const stalled = (...pods) => ({
    end: 'stalled',
    unready: pods.map((pod) => ({ workload: 'kv', pods: [pod] })),
  });
  const abandoned = { end: 'abandoned' };

  test.each([
    ['waits for a node', stalled(pending), [], 'inconclusive'],
    ['waits for a node, and has a pod that stays unready', stalled(pending, unready()), [], 'fail'],
    ['is abandoned by a new operator that runs', abandoned, web({}, {}), 'fail'],
    ['is abandoned by a new operator that was not seen', abandoned, web({}), 'inconclusive'],
  ])('that %s', (_, change, events, verdict) => {
    expect(by(change, ...events).verdict).toBe(verdict);
  });

  test("shows the operator's error only if it did not finish", () => {
    const usual = ['the operator changed kv', ...applied.changes];
    expect(by({ error: 'conflict' }).evidence).toEqual(usual);
    expect(by(abandoned).evidence).toEqual(usual);
    expect(by({ ...abandoned, error: 'conflict' }).evidence).toEqual(['conflict', ...usual]);
  });

  test('may be incomplete without a fresh install', () => {
    expect(by({}).note).toContain('may have ignored a part');
  });

  test('is untested if a workload may only have another generated name', () => {
    const side = (name, event) => ({
      kind: 'server-settings',
      servers: [],
      digests: { [name]: {} },
      ...event,
    });
    const sides = ['installed', 'upgraded'].map((stage) => side('kv-a', { stage }));
    const verdict = (name) => by({}, ...sides, side(name, { kind: 'fresh-install' })).verdict;
    expect(['kv-a', 'kv-b'].map(verdict)).toEqual(['pass', 'inconclusive']);
  });

  const silent = (role) => ({ servers: [{ pod: 'kv-0', role, unread: { isRefused: true } }] });
  const unrecorded = { digests: undefined };
  test.each([
    ['a spared server tells its settings', {}, { servers: [{ role: 'master' }] }, ['u'], 'done'],
    ['a spared server does not', {}, silent('master'), ['u'], 'untested'],
    ['a restarted server does not', {}, silent('master'), [], 'done'],
    ['a Sentinel does not', {}, silent('sentinel'), ['u'], 'done'],
    ["the base's workloads are unknown", unrecorded, {}, [], 'undecided'],
    ['the upgraded workloads are unknown', {}, unrecorded, [], 'undecided'],
  ])('beside a fresh install, when %s', (_, base, upgraded, spared, expected) => {
    const events = [
      { kind: 'fresh-install' },
      { kind: 'server-settings', stage: 'installed', ...base },
      { kind: 'server-settings', stage: 'upgraded', ...upgraded },
    ].map((one) => ({ servers: [], digests: {}, ...one }));
    const { outcome, observed } = judgeOperator(events, { ...ended, spared });
    expect(outcome).toBe(expected);
    expect(observed.startsWith('the operator changed kv')).toBe(expected === 'done');
  });
});
