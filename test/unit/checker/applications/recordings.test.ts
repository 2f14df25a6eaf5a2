import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { finalStates } from '../../../../src/checker/applications/judge-applications.ts';
import { faultAccounts } from '../../../../src/checker/availability/fault-account.ts';
import { compose } from '../../../../src/checker/compose.ts';
import { evaluate, joinEvidence, judge } from '../../../../src/checker/evaluate.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import { decide } from '../../../../src/checker/verdict/steps.ts';
import { workloadNameOf } from '../../../../src/model/application/workload.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { collectEventLines } from '../../../../src/stored/read-event-lines.ts';
import { evidenceOf, runOfFiles, type StoredRun, storedRun } from '../stored/stored-run.ts';
import { backingOff, unready } from './workload-pods.ts';

/**
 * Runs of small applications on the embedded provider, with model-labelled verdicts. The release
 * bc32e25b recorded `started-job-*` and `repeat-hides-lost-subscriber`.
 */
const notPassing = [
  ['app-crash-loop-slow-boot', 'fail', 'app-survives', 'exited with code 1'],
  ['readiness-fails-slowly', 'fail', 'app-survives', 'was not ready'],
  ['test-job-outlasts-run', 'inconclusive', 'app-survives', '--green-within'],
  ['job-fails-without-redis', 'inconclusive', 'app-survives', 'not seen connected'],
  ['full-cache-refuses-small', 'fail', 'outage-within-budget', 'OOM'],
  ['service-over-all-roles', 'fail', 'topology-formed', 'READONLY'],
  ['probe-one-pod-stuck', 'fail', 'probe-recovers', 'in pod web-0'],
  ['probe-redirects-after-fault', 'fail', 'probe-recovers', 'a redirect to /sorry'],
  ['probe-only-redirected', 'inconclusive', 'probe-recovers', 'https://web/basket'],
  ['probe-trips-rate-limit', 'inconclusive', 'probe-recovers', 'every'],
  ['started-job-dropped', 'fail', 'jobs-done', 'but replicated'],
  ['repeat-hides-lost-subscriber', 'inconclusive', 'app-consumers-resume', 'channel orders'],
  ['worker-never-logs-in', 'fail', 'app-survives', 'NOAUTH'],
  ['worker-refused-for-ever', 'fail', 'app-survives', 'READONLY'],
  ['app-dead-after-node-loss', 'fail', 'app-survives', 'it worked until fault f1'],
  ['new-channel-hides-lost-subscriber', 'inconclusive', 'app-consumers-resume', 'channel orders'],
  ['worker-gives-up-in-outage', 'inconclusive', 'app-survives', 'none of its pods'],
  ['only-new-pod-connects', 'inconclusive', 'app-survives', 'only 1 of its 2 pods'],
  ['timeout-below-delay', 'fail', 'probe-recovers', 'budget 15.0s'],
] as const;
const passing = [
  'worker-gives-up-in-outage-control',
  'timeout-below-delay-control',
  'app-crash-loop-slow-boot-control',
  'test-job-outlasts-run-control',
  'job-sidecar',
  'service-over-all-roles-mended',
  'probe-six-pods-healthy',
  'probe-sign-in-healthy',
  'started-job-retried',
];

function recording(name: string): StoredRun {
  const path = join(import.meta.dirname, '../../../fixtures/applications', `${name}.json.br`);
  return runOfFiles(JSON.parse(brotliDecompressSync(readFileSync(path)).toString()));
}

/** The events are numbered again, so that no verdict rests on the gap that an edit leaves. */
function evidence(run: StoredRun, events = run.events, keptLinesShare = 1): Evidence {
  const records = run.files['event-lines.ndjson']
    ?.trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const collector = collectEventLines();
  const kept = records?.filter((one, at) => one.kind || at < keptLinesShare * records.length) ?? [];
  const lines = kept.filter(({ kind }) => !kind).length;
  for (const one of kept) collector.add(one.kind === 'end' ? { ...one, lines } : one);
  return {
    ...evidenceOf(run),
    events: events.map((event, at) => ({ ...event, seq: at + 1 })),
    ...(records && { eventLines: collector.finish() }),
  };
}

const phaseUs = ({ events }: StoredRun, name: string) =>
  events.findLast((one) => one.kind === 'phase' && one.name === name && one.edge === 'begin')
    ?.atUs ?? 0;
const faultUs = ({ events }: StoredRun) => events.find(({ kind }) => kind === 'fault')?.atUs ?? 0;
const share = fc.integer({ min: 0, max: 100 }).map((percent) => percent / 100);
const seeded = { seed: 54, numRuns: 6 };

/** The verdict if one more attempt at the first fault passed every check for every subject. */
function withPerfectAttempt(given: Evidence) {
  const joined = joinEvidence(given);
  const { run, eventLines } = joined;
  const { findings } = judge(joined);
  const perFault = faultAccounts(run, joined, null);
  const [first] = perFault;
  const attempt = { ...first, fault: { ...first.fault, id: 'f1.9', beginUs: run.endUs } };
  const passes = findings
    .filter(({ faultId }) => faultId !== undefined)
    .map((one): Finding => ({ ...one, verdict: 'pass', faultId: 'f1.9' }));
  const { repeat } = decide([...findings, ...passes], {
    run,
    perFault: [...perFault, attempt],
    faultOf: () => first,
    lossyFaultIds: [],
    finalStates: finalStates({ run, perFault }, eventLines),
  });
  return compose(repeat.filter(({ decidedBy }) => decidedBy === undefined));
}

describe.each(notPassing)('%s', (name, verdict, check, text) => {
  const run = recording(name);

  test(`is ${verdict} in ${check}`, () => {
    const evaluation = evaluate(evidence(run));
    expect(evaluation.verdict).toBe(verdict);
    expect(evaluation.findings).toContainEqual(
      expect.objectContaining({ id: check, verdict, observed: expect.stringContaining(text) }),
    );
  });

  test('does not pass for a stall and another attempt', async () => {
    const stalls = fc.property(share, fc.integer({ min: 1, max: 4 }), (at, seconds) => {
      const fromUs = at * phaseUs(run, 'drain');
      const events = run.events.map((one) =>
        one.kind === 'host' && one.atUs > fromUs && one.atUs <= fromUs + seconds * 1e6
          ? { ...one, loopLagMs: 1000 }
          : one,
      );
      expect(withPerfectAttempt(evidence(run, events))).not.toBe('pass');
    });
    await fc.assert(stalls, seeded);
  });
});

test('another attempt does decide what only a stall left open', () => {
  const run = storedRun('repeated');
  const unheld = run.events.map((one) =>
    one.kind === 'fault' && one.faultId === 'f1.2' ? { ...one, held: false } : one,
  );
  expect(evaluate(evidence(run, unheld)).verdict).toBe('inconclusive');
  expect(withPerfectAttempt(evidence(run, unheld))).toBe('pass');
});

describe.each(passing)('%s', (name) => {
  const run = recording(name);
  const { verdict, findings } = evaluate(evidence(run));
  const endUs = phaseUs(run, 'drain');

  test('passes', () => expect(verdict).toBe('pass'));

  const kinds = ['probe-tries', 'workloads-watched', 'job'].filter((kind) =>
    run.events.some((one) => one.kind === kind && one.atUs > phaseUs(run, 'recover')),
  );
  test.each(kinds)('does not pass without its later %s events', async (kind) => {
    const removals = fc.property(share, (at) => {
      const fromUs = faultUs(run) + at * (phaseUs(run, 'recover') - faultUs(run));
      const events = run.events.filter((one) => one.kind !== kind || one.atUs < fromUs);
      expect(evaluate(evidence(run, events)).verdict).not.toBe('pass');
    });
    await fc.assert(removals, seeded);
  });

  test('does not pass when later evidence contradicts it', async () => {
    const subjects = findings.flatMap((one) => one.subjects ?? []);
    const names = subjects.map((one) => one.name.split('/').at(-1) ?? '');
    const podDown = (atUs: number): StoredRun => {
      const last = run.events.findLast(
        (one) =>
          one.kind === 'pod' &&
          one.atUs < endUs &&
          one.pod.ready &&
          one.pod.owner?.kind !== 'Job' &&
          names.some((owner) => one.pod.name.startsWith(owner)),
      );
      const down = last && { ...last, atUs, pod: { ...last.pod, ready: false } };
      return down ? { ...run, events: [...run.events, down] } : pageDown(atUs);
    };
    const pageDown = (atUs: number): StoredRun => ({
      ...run,
      operations: run.operations.map((one) =>
        one.startUs < atUs
          ? one
          : { ...one, outcome: 'indeterminate', value: null, error: 'http-500' },
      ),
    });
    const probeDown = (atUs: number): StoredRun => ({
      ...run,
      events: run.events.map((event): RunEvent => {
        if (event.kind !== 'probe-tries') return event;
        const tries = event.tries.map((one) =>
          one.startUs < atUs ? one : { ...one, outcome: 'failed' },
        );
        return { ...event, tries };
      }),
    });
    for (const breakDown of [podDown, pageDown, ...(run.report.plan.probes ? [probeDown] : [])]) {
      const endings = fc.property(share, (at) => {
        const edited = breakDown(endUs - (2 + 4 * at) * 1e6);
        expect(evaluate(evidence(edited)).verdict, breakDown.name).not.toBe('pass');
      });
      await fc.assert(endings, { ...seeded, numRuns: 3 });
    }
  });
});

test('a worker does not pass without its later event lines', async () => {
  const run = recording('started-job-retried');
  const removals = fc.property(share, (kept) => {
    expect(evaluate(evidence(run, run.events, 0.1 + 0.7 * kept)).verdict).not.toBe('pass');
  });
  await fc.assert(removals, seeded);
});

test.each([
  'app-back-after-node-loss',
  'app-crash-loop-slow-boot-control',
  'probe-six-pods-healthy',
  'started-job-retried',
])('%s does not pass with a client down at its end, whenever that began', async (name) => {
  const run = recording(name);
  expect(evaluate(evidence(run)).verdict).toBe('pass');
  const clients = run.events
    .flatMap((one) => (one.kind === 'workloads' ? one.workloads : []))
    .filter((one) => one.names !== null && !one.supportsRedis && !one.name.includes('Job/'))
    .map((one) => one.name);
  const moments = fc.oneof(
    share.map((at) => at * faultUs(run)),
    share.map((at) => at * phaseUs(run, 'drain')),
  );
  const troubles = fc.constantFrom(unready, backingOff(3));
  const breakdowns = fc.property(
    fc.constantFrom(...clients),
    moments,
    troubles,
    (client, fromUs, trouble) => {
      const events = run.events.flatMap((one): RunEvent[] => {
        if (one.kind !== 'pod' || workloadNameOf(one.pod) !== client) return [one];
        const containers = one.pod.containers.map((container) => ({ ...container, ...trouble }));
        const down = { ...one, pod: { ...one.pod, ready: false, containers } };
        return one.atUs < fromUs ? [one, { ...down, atUs: fromUs }] : [down];
      });
      const { verdict, findings } = evaluate(evidence(run, events));
      const open = findings.filter((one) => one.id === 'app-survives' && one.verdict !== 'pass');
      expect(verdict).not.toBe('pass');
      expect(open.flatMap(({ subjects = [] }) => subjects)).toContainEqual({
        kind: 'workload',
        name: client,
      });
    },
  );
  await fc.assert(breakdowns, { ...seeded, numRuns: 10 });
});
