import { describe, expect, test } from 'vitest';
import type { FaultStep } from '../../../src/model/fault-step.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { CheckId } from '../../../src/model/verdict/finding.ts';
import { after, check, isSelf, judge, nodes } from './judging.ts';
import type { ScriptOptions } from './script.ts';

/** A pod that keeps naming a stale address for one of its peers. */
const stale: ScriptOptions['view'] = (pod, ms, server) =>
  pod === 'redis-1' && ms > after
    ? nodes(server, (node) => (isSelf(node) ? node : { ...node, ip: '10.9.9.9' }))
    : server;
const loseOne: ScriptOptions['history'] = (h) => {
  const id = h.ledgers.get('k2')?.[50];
  h.ledgers.set(
    'k2',
    (h.ledgers.get('k2') ?? []).filter((other) => other !== id),
  );
};
const asking =
  (...mustFail: CheckId[]) =>
  (plan: Plan): Plan => ({ ...plan, assert: { ...plan.assert, mustFail } });

describe('a plan that says that the set-up must fail', () => {
  test('with this check, and it does: a pass that says so', () => {
    expect(judge({ view: stale }).verdict).toBe('fail');
    const run = judge({ view: stale, plan: asking('topology-converged') });
    expect(run.verdict).toBe('pass');
    expect(check(run, 'expected-failure')).toMatchObject({ verdict: 'pass' });
    expect(check(run, 'topology-converged')).toMatchObject({
      verdict: 'fail',
      expectedRed: true,
      asPlanned: true,
    });
    expect(run.reasons.join('\n')).toContain(
      'the set-up fails with topology-converged, and the plan says that it must',
    );
    expect(run.reasons.join('\n')).toContain('topology-converged (expected: the plan says so)');
  });
  test('a set-up that holds is a fail, and names the check', () => {
    const run = judge({ plan: asking('topology-converged') });
    expect(run.verdict).toBe('fail');
    expect(check(run, 'expected-failure').observed).toBe(
      'did not fail, although the plan expects it: topology-converged',
    );
  });
  test('fails when a different check fails', () => {
    const run = judge({ view: stale, plan: asking('promotion') });
    expect(run.verdict).toBe('fail');
    expect(check(run, 'topology-converged').expectedRed).toBeUndefined();
  });
  test('every named check must fail', () => {
    const run = judge({ view: stale, plan: asking('topology-converged', 'identity-kept') });
    expect(run.verdict).toBe('fail');
    expect(check(run, 'expected-failure').observed).toContain('identity-kept');
  });
  test('a contradiction that it does not name still fails', () => {
    const run = judge({ view: stale, history: loseOne, plan: asking('topology-converged') });
    expect(run.verdict).toBe('fail');
    expect(check(run, 'counter-continuity').expectedRed).toBeUndefined();
    const named = judge({ history: loseOne, plan: asking('counter-continuity') });
    expect(check(named, 'expected-failure').verdict).toBe('pass');
  });
  test('is inconclusive when the fault missed', () => {
    const missed: ScriptOptions['events'] = (events) =>
      events.map((event) =>
        event.kind === 'fault' && event.stage === 'landed' ? { ...event, stage: 'missed' } : event,
      );
    const run = judge({ view: stale, events: missed, plan: asking('topology-converged') });
    expect(run.verdict).toBe('inconclusive');
  });
  test('has no expected-failure check without mustFail', () => {
    expect(judge().findings.map(({ id }) => id)).not.toContain('expected-failure');
  });
});

describe('a step that must fail', () => {
  const step: FaultStep = {
    fault: 'master-delete',
    target: null,
    hold: 'auto',
    awayMs: null,
    graceSeconds: null,
    pauseMs: 0,
    mustFail: [],
  };
  const steps =
    (...lists: (readonly CheckId[])[]) =>
    (plan: Plan): Plan => ({
      ...plan,
      faults: { ...plan.faults, steps: lists.map((mustFail) => ({ ...step, mustFail })) },
    });
  test('is held to its own fault', () => {
    const run = judge({ view: stale, plan: steps(['topology-converged']) });
    expect(run.verdict).toBe('pass');
    expect(check(run, 'expected-failure').observed).toContain('topology-converged after f1');
  });
  test('is not satisfied when the step never ran', () => {
    const run = judge({ view: stale, plan: steps([], ['topology-converged']) });
    expect(run.verdict).toBe('fail');
    expect(check(run, 'expected-failure').verdict).not.toBe('pass');
  });
});
