import { expect, test } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { watchForGivingUp } from '../../../../../src/run/setup/start/give-up.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import { recordedFault, recordedHistory } from '../../fault/recorded-fault.ts';

/** After its fault, a Sentinel exits at every start. */
const { report, events: recorded } = recordedFault('sentinel-appends-config');
/** The replay decides anew whether the start is refused. */
const events = recorded.filter(({ kind }) => !['refused-start', 'gave-up'].includes(kind));

/** Replays the wait for the recovery; returns the evidence up to where it gave up, or null. */
function replayed(isRefused: boolean, plan: Plan = report.plan) {
  let nowUs = 0;
  const clock = { ...systemClock, nowUs: () => nowUs };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  const topology = topologyOf(report.environment.topology);
  const context = { plan, recorder, topology, progress: { say: () => {} } };
  const givesUp = watchForGivingUp(context as unknown as TopologyContext);
  let expectation = topology.expect(recorder.world);
  let isWaiting = false;
  for (const { seq: _, ...event } of events) {
    nowUs = Math.max(nowUs, event.atUs);
    if (event.kind === 'fault' && event.stage === 'inject')
      expectation = topology.expect(recorder.world);
    recorder.record(event, event.atUs);
    if (event.kind === 'phase' && event.name === 'recover') isWaiting = event.edge === 'begin';
    if (event.kind === 'pod' && isRefused) {
      const { name: pod, uid, containers } = event.pod;
      const { restarts = 0 } = containers.find(({ name }) => name === 'sentinel') ?? {};
      const proof = {
        pod,
        uid,
        container: 'sentinel',
        restarts,
        reason: 'refuses the directive x',
      };
      if (restarts >= 2) recorder.record({ kind: 'refused-start', ...proof });
    }
    if (isWaiting && givesUp(topology.violations(recorder.world, expectation)))
      return {
        plan,
        topology: report.environment.topology,
        events: recorder.events,
        operations: [],
      };
  }
  return null;
}

test('the wait ends before its deadline, and only the recorded proof makes that a failure', () => {
  const evidence = replayed(true);
  if (!evidence) throw new Error('the wait did not end early');
  // After its deadline, a crash loop fails without that proof.
  const plan = { ...report.plan, assert: { ...report.plan.assert, greenWithinMs: 600_000 } };
  const converged = (kept: typeof events) =>
    evaluate({ ...evidence, plan, events: kept }).findings.find(
      ({ id }) => id === 'topology-converged',
    );
  expect(converged(evidence.events)).toMatchObject({
    verdict: 'fail',
    evidence: expect.arrayContaining([expect.stringContaining('sentinel can never start')]),
  });
  expect(converged(evidence.events.slice(0, -1))?.verdict).toBe('inconclusive');
});

test('load-sufficient does not take a wait that was given up for a run cut short', () => {
  const assert = { ...report.plan.assert, greenWithinMs: 120_000 };
  const evidence = replayed(true, { ...report.plan, assert });
  if (!evidence) throw new Error('the wait did not end early');
  const operations = recordedHistory('sentinel-appends-config');
  const load = (kept: typeof events) =>
    JSON.stringify(
      evaluate({ ...evidence, operations, events: kept }).findings.find(
        ({ id }) => id === 'load-sufficient',
      ),
    );
  expect(load(evidence.events)).not.toContain('before the set-up had recovered');
  expect(load(evidence.events.slice(0, -1))).toContain('before the set-up had recovered');
});

test('a crash loop without a refusal, or a plan that expects a failure, keeps the deadline', () => {
  expect(replayed(false)).toBeNull();
  const assert = { ...report.plan.assert, mustFail: ['topology-converged' as const] };
  expect(replayed(true, { ...report.plan, assert })).toBeNull();
});
