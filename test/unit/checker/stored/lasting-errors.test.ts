import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import { evidenceOf, knownBadRun } from './stored-run.ts';

/** The failures of a recording whose host is made to stall throughout, without the proof of a refused start. */
function failuresInStall(name: string, edit = (event: RunEvent) => event) {
  const evidence = evidenceOf(knownBadRun(name));
  const unproven = evidence.events.filter(
    ({ kind }) => !['refused-start', 'gave-up'].includes(kind),
  );
  const events = unproven.map((event) =>
    event.kind === 'host'
      ? { ...event, cpuPressure: 1, loopLagMs: 900, runDelay: 0.9 }
      : edit(event),
  );
  return evaluate({ ...evidence, events }).findings.flatMap(({ id, verdict, cause }) =>
    verdict === 'fail' ? `${id}: ${cause?.id}` : [],
  );
}

test('a stall does not excuse a target that keeps exiting', () => {
  expect(failuresInStall('sentinel-appends-config')).toEqual([
    'topology-converged: container-crashes',
  ]);
});

test.each<[string, Partial<ContainerState>]>([
  ['is stopped from outside', { lastExit: { reason: 'Error', exitCode: 137 } }],
  ['was restarted once', { restarts: 1 }],
  ['runs again', { state: 'running' }],
])('it excuses a target that %s', (_, change) => {
  const failures = failuresInStall('sentinel-appends-config', (event) => {
    if (event.kind !== 'pod') return event;
    const containers = event.pod.containers.map((one) =>
      one.lastExit ? { ...one, ...change } : one,
    );
    return { ...event, pod: { ...event.pod, containers } };
  });
  expect(failures).toEqual([]);
});

test('a stall does not excuse a login that the new master keeps refusing', () => {
  expect(failuresInStall('sentinel-masterauth-on-replicas')).toEqual([
    'replication-restored: replica-cannot-sync',
  ]);
});

test('it excuses a replica that has since got no connection', () => {
  const failures = failuresInStall('sentinel-masterauth-on-replicas', (event) =>
    event.kind === 'log-excerpt'
      ? { ...event, lines: [...event.lines, '# Timeout connecting to the MASTER...'] }
      : event,
  );
  expect(failures).toEqual([]);
});
