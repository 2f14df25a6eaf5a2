import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { answerOf } from '../../../src/checker/questions.ts';
import { mayForceElection, needsElection } from '../../../src/model/default-faults.ts';
import { withList } from '../../../src/model/fault-step.ts';
import { clusterTopology } from '../../../src/topology/cluster/cluster.ts';
import { faultListOf } from '../../../src/topology/fault-list.ts';
import { after, check, judge, nodes } from './judging.ts';
import { scriptRun } from './script.ts';
import { plan } from './script-plan.ts';
import { evidenceOf, knownBadRun, storedRun } from './stored/stored-run.ts';

/** Goal: a pass of the default faults needs an election, and a set-up that elects does not newly fail. */

const usual = { ...plan, faults: { ...plan.faults, failovers: null } };
const withFaults = (faults: object) => ({ ...usual, faults: { ...usual.faults, ...faults } });
const listOf = (given, events = []) => faultListOf(given, clusterTopology, events);

/** The evidence with the event that a default run records before its first fault. */
function due(evidence) {
  const at = evidence.events.findIndex(({ kind }) => kind === 'fault');
  const event = { kind: 'election-due', atUs: evidence.events[at].atUs - 1 };
  return { ...evidence, events: evidence.events.toSpliced(at, 0, event) };
}

describe('the plan', () => {
  test.each([
    ['the default faults', usual, true, true],
    ['crash: false', withFaults({ crash: false }), true, true],
    ['a named fault', withFaults({ named: true }), false, false],
    ['a number of failovers', withFaults({ failovers: 2 }), false, false],
    ['mustFail', { ...usual, assert: { ...usual.assert, mustFail: ['promotion'] } }, false, false],
    ['--existing', { ...usual, setup: { ...usual.setup, existing: true } }, true, false],
    ["a user's cluster", { ...usual, provider: { name: 'kubeconfig' } }, true, false],
    ["another run's list", withFaults(withList(usual.faults, listOf(usual))), true, false],
  ])('with %s needs an election: %#', (_, given, isNeeded, isForced) => {
    expect(needsElection(given, listOf(given))).toBe(isNeeded);
    expect(mayForceElection(given)).toBe(isForced);
  });

  test("gains a last blackhole, which a base that gets the run's list has too", () => {
    const list = listOf(withFaults({ crash: true }), [{ kind: 'election-forced' }]);
    expect(list.steps.map(({ fault }) => fault)).toEqual([
      'master-delete',
      'process-kill',
      'blackhole',
    ]);
    const ofBase = listOf(withFaults(withList(usual.faults, list)));
    expect(ofBase.steps.at(-1)).toMatchObject({ fault: 'blackhole', forcesElection: true });
  });
});

describe('whether an election is still lacking', () => {
  const lacks = ({ events, plan, topology }) =>
    answerOf(events, {
      name: 'lacksElection',
      args: [],
      columns: null,
      plan,
      topology,
      nowUs: events.at(-1).atUs,
    });
  const unflagged = (_pod, _ms, server) =>
    nodes(server, (node) => ({ ...node, flags: node.flags.filter((one) => !/^fail/.test(one)) }));

  test.each(['cluster', 'sentinel'])('it is not after a held deletion in the %s', (name) => {
    expect(lacks(due(evidenceOf(storedRun(name))))).toBe(false);
  });

  test.each([
    ['the master came back first', { hold: 'none' }],
    ['a replica took over although nobody had marked the master as down', { view: unflagged }],
  ])('it is where %s', (_, options) => {
    expect(lacks(due(scriptRun(options)))).toBe(true);
    expect(lacks(scriptRun(options))).toBe(false);
  });
});

describe('the settings before the first fault', () => {
  test('fail where too few Sentinels outlive the master, with that cause', () => {
    const evidence = evidenceOf(knownBadRun('sentinel-quorum-of-all'));
    expect(check(evaluate(due(evidence)), 'replica-eligible')).toMatchObject({
      verdict: 'fail',
      cause: { id: 'sentinel-quorum-lost' },
    });
    expect(evaluate(evidence).findings.map(({ id }) => id)).not.toContain('replica-eligible');
  });

  test('pass with three Sentinels and a quorum of 2', () => {
    const evaluation = evaluate(due(evidenceOf(storedRun('sentinel'))));
    expect(check(evaluation, 'replica-eligible').verdict).toBe('pass');
  });

  test('pass although a Sentinel has missed the last poll', () => {
    const evidence = due(evidenceOf(storedRun('sentinel')));
    const at = evidence.events.findIndex(({ kind }) => kind === 'election-due');
    const before = evidence.events.slice(0, at).filter(({ view }) => view?.sentinel);
    for (const last of new Map(before.map((one) => [one.view.uid, one])).values()) {
      const view = { ...last.view, status: 'unreachable', sentinel: undefined };
      const silent = { ...last, view, atUs: evidence.events[at].atUs - 1 };
      const events = evidence.events.toSpliced(at, 0, silent);
      expect(check(evaluate({ ...evidence, events }), 'replica-eligible').verdict).toBe('pass');
    }
    expect(before).not.toEqual([]);
  });

  test('fail where no replica may take over, whatever the fault showed', () => {
    const view = (_pod, _ms, server) =>
      nodes(server, (node) => ({ ...node, flags: [...node.flags, 'nofailover'] }));
    const evaluation = evaluate(due(scriptRun({ view })));
    expect(check(evaluation, 'replica-eligible').cause?.id).toBe('replica-no-failover');
    expect(check(evaluation, 'replica-eligible').seen).toBeUndefined();
    expect(evaluation.verdict).toBe('fail');
  });
});

describe('the forced election', () => {
  const ofBuiltInLoad = ['promotion', 'outage-within-budget'];
  const forced = (options, decidesOnly = ofBuiltInLoad) => {
    const traits = { losses: 'silenced', takeover: 'when-held', refusesWrites: false, decidesOnly };
    const events = (all) => all.map((one) => (one.kind === 'fault' ? { ...one, traits } : one));
    return judge({ name: 'blackhole', ...options, events });
  };
  const isDeciding = (evaluation, id) => {
    const { verdict, expectedRed } = check(evaluation, id);
    return verdict === 'fail' && !expectedRed;
  };

  test('decides the promotion', () => {
    const options = { promotedMs: null, releasedMs: 80_000, backMs: 82_000 };
    expect(isDeciding(forced(options), 'promotion')).toBe(true);
  });

  test('does not decide the recovery, as a named blackhole does', () => {
    const view = (pod, ms, server) =>
      pod === 'redis-1' && ms > after ? { ...server, clusterState: 'fail' } : server;
    expect(isDeciding(judge({ name: 'blackhole', view }), 'slots-covered')).toBe(true);
    expect(check(forced({ view }), 'slots-covered')).toMatchObject({ expectedRed: true });
  });

  test("decides the outage of the built-in load, and not that of the user's app", () => {
    const late = { promotedMs: 38_000, releasedMs: 44_000, backMs: 46_000 };
    expect(isDeciding(forced(late), 'outage-within-budget')).toBe(true);
    expect(isDeciding(forced(late, ['promotion']), 'outage-within-budget')).toBe(false);
  });

  test('takes its budget from the timers, and not from the plan', () => {
    const tight = { plan: (p) => ({ ...p, assert: { ...p.assert, outageBudgetMs: 1000 } }) };
    expect(isDeciding(judge({ name: 'blackhole', ...tight }), 'outage-within-budget')).toBe(true);
    expect(check(forced(tight), 'outage-within-budget').verdict).toBe('pass');
  });

  test('fails for a lost write that no window allows', () => {
    const history = ({ ledgers }) => ledgers.get('k2').splice(50, 1);
    expect(isDeciding(forced({ history }), 'counter-continuity')).toBe(true);
  });
});
