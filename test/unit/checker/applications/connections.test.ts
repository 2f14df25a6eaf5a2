import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import {
  connectionOf,
  connectionsAfterRelease,
  missingConnections,
} from '../../../../src/checker/applications/connections/rows.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { indexEvidence } from '../../../../src/checker/index-evidence.ts';
import { connectedWorkloads } from '../../../../src/expectations/workloads/connected.ts';
import type { ServerConnections } from '../../../../src/model/application/connections.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { check } from '../judging.ts';
import { podState } from '../script-cluster.ts';
import { evidenceOf, runOfFiles } from '../stored/stored-run.ts';
import { outFor, probedRun } from './probes/probed.ts';

interface Given {
  /** The second from which each workload is connected to the new master. */
  readonly reach: Readonly<Record<string, number>>;
  readonly onSentinel?: readonly string[];
  readonly onReplica?: readonly string[];
  readonly newMaster?: Partial<ServerConnections>;
  readonly looks?: number;
  /** The probe of `web` fails from the fault until this second. */
  readonly outUntilS?: number;
}

/** The master is lost at 20 s, redis-3 takes writes from 27.6 s, and the budget ends at 33 s. */
function evidence({ reach, looks = 30, outUntilS = 45, ...given }: Given) {
  const names = Object.keys(reach);
  const server = (pod: string, role: ServerConnections['role'], from: readonly string[] = []) => ({
    pod,
    role,
    workloads: from.map((name) => ({ workload: `StatefulSet/${name}`, pods: 1, connections: 1 })),
    unknownAddresses: 0,
  });
  const events: RunEvent[] = [
    ...names.map((name, index): RunEvent => {
      const owner = { kind: 'StatefulSet', name };
      const pod = { ...podState(1, ''), name, uid: name, owner, ips: [`10.0.5.${index}`] };
      return { atUs: 1e6, kind: 'pod', part: 'other', pod };
    }),
    { atUs: 1e6, kind: 'endpoint', service: 'web', addresses: ['10.0.5.0'] },
    {
      atUs: 1e6,
      kind: 'places',
      places: names.map((workload) => ({
        anchor: 'other-workload',
        workload,
        place: { object: `StatefulSet ${workload}` },
      })),
    },
    {
      atUs: 19.99e6,
      kind: 'connections-before',
      faultId: 'f1',
      servers: [
        server('redis-0', 'master', names),
        server('redis-3', 'replica', given.onReplica),
        server('sentinel-0', 'sentinel', given.onSentinel),
      ],
    },
    ...Array.from({ length: looks }, (_, index): RunEvent => {
      const atUs = (28 + index) * 1e6;
      const there = names.filter((name) => (reach[name] ?? 0) * 1e6 <= atUs);
      const look = { ...server('redis-3', 'master', there), ...given.newMaster };
      return {
        atUs,
        kind: 'connections-after',
        faultId: 'f1',
        oldMaster: 'redis-0',
        askedUs: atUs,
        server: look,
      };
    }),
  ];
  return probedRun(outFor(20.2, outUntilS), {
    probe: { target: { kind: 'exec', workload: 'statefulset/web', container: null, command: 'x' } },
    events: (all) => [...all, ...events],
  });
}

const never = Number.POSITIVE_INFINITY;

describe("a workload's connection", () => {
  test.each<[string, Given, string, RegExp]>([
    ['that came', { reach: { web: 29 } }, 'reached', /within 9\.0s/],
    ['that never came', { reach: { web: never } }, 'missing', /^not seen connected/],
    ['without a promotion', { reach: { web: never }, looks: 0 }, 'not-applicable', /no new master/],
    ['watched for a moment', { reach: { web: never }, looks: 2 }, 'unknown', /long enough/],
    [
      'to the former replica',
      { reach: { web: 0 }, onReplica: ['web'] },
      'unknown',
      /already connected/,
    ],
    [
      'behind a mesh',
      { reach: { web: never }, newMaster: { unknownAddresses: 1 } },
      'unknown',
      /mesh/,
    ],
    [
      'under an ACL',
      { reach: { web: never }, newMaster: { failure: 'refused' } },
      'unknown',
      /refused/,
    ],
  ])('%s', (_, given, state, text) => {
    const run = indexEvidence(evidence(given));
    expect(connectionOf(run, 'StatefulSet/web')).toEqual({
      connection: { state, text: expect.stringMatching(text) },
    });
    expect(missingConnections(run)).toHaveLength(state === 'missing' ? 1 : 0);
  });

  test.each([
    ['blackhole', 41, true],
    ['blackhole', 30, false],
    ['master-delete', 41, false],
  ] as const)('after %s at %i s is put down to the release at 40 s: %s', (name, web, isSaid) => {
    const run = indexEvidence(evidence({ reach: { web } }));
    const faults = run.faults.map((fault) => ({ ...fault, name, releaseUs: 40e6 }));
    const { connection } = connectionOf({ ...run, faults }, 'StatefulSet/web');
    expect(connection?.text.includes('only after the silent master came back')).toBe(isSaid);
    expect(connectionsAfterRelease({ ...run, faults })).toMatchObject(
      isSaid ? [{ message: expect.stringMatching(/^StatefulSet\/web reached/) }] : [],
    );
  });

  test('that is missing is a warning and no failure, and with --existing neither', () => {
    const idle = evidence({ reach: { web: 29, idle: never }, outUntilS: 29 });
    const { findings, warnings } = evaluate(idle);
    expect(findings.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(warnings.find(({ id }) => id === 'connection-missing')?.message).toMatch(
      /^Pods of StatefulSet\/idle were/,
    );
    const plan = { ...idle.plan, setup: { ...idle.plan.setup, existing: true as const } };
    expect(missingConnections({ ...indexEvidence(idle), plan })).toEqual([]);
  });

  test('shows that it uses this Redis', () => {
    const { events } = evidence({ reach: { web: 29 } });
    expect([...connectedWorkloads(events, 'f1')]).toEqual(['StatefulSet/web']);
  });
});

describe('the cause of a failed probe', () => {
  const failure = (given: Given) => check(evaluate(evidence(given)), 'probe-recovers');

  test.each<[string, Given, string]>([
    ['a late worker', { reach: { web: 28, worker: 45 } }, 'worker'],
    ['a worker that never came', { reach: { web: 28, worker: never }, outUntilS: never }, 'worker'],
    ['the late worker, not an idle pod', { reach: { web: 28, worker: 45, idle: never } }, 'worker'],
    ['the worker that came long after a late page', { reach: { web: 35, worker: 45 } }, 'worker'],
    ['the page, when it alone is late', { reach: { web: 45, worker: 28 } }, 'web'],
  ])('names %s', (_, given, name) => {
    expect(failure(given)).toMatchObject({
      verdict: 'fail',
      cause: { id: 'workload-reconnected-late' },
      fix: { place: { object: `StatefulSet ${name}` } },
    });
  });

  test('does not advise discovery to a workload that asks the Sentinels', () => {
    const reach = { web: 28, worker: 45 };
    expect(failure({ reach }).fix?.summary).toContain('discovers');
    expect(failure({ reach, onSentinel: ['worker'] }).fix?.summary).not.toContain('discover');
  });

  test.each<[string, Given]>([
    ['both are late', { reach: { web: 45, worker: 45 }, onSentinel: ['web'] }],
    ['both are in time', { reach: { web: 28, worker: 29 } }],
    ['it recovered without the missing one', { reach: { web: 28, idle: never } }],
  ])('names no workload when %s', (_, given) => {
    const { cause, fix, why } = failure(given);
    expect(cause?.id).toBe('probe-recovered-late');
    expect(fix?.place).toBeUndefined();
    expect(why).toMatch(/do not single out a workload.*event lines/);
  });
});

/** A run on embedded: a page waits for a worker that sleeps 16 s after an error. Both ask the Sentinels. */
describe('the cause of a write outage behind a page', () => {
  const file = new URL('../../../fixtures/applications/late-worker.json.br', import.meta.url);
  const stored = runOfFiles(JSON.parse(brotliDecompressSync(readFileSync(file)).toString()));
  const failure = (edit: (event: RunEvent) => RunEvent) =>
    evaluate({ ...evidenceOf(stored), events: stored.events.map(edit) }).findings.find(
      ({ id, verdict }) => id === 'outage-within-budget' && verdict === 'fail',
    );

  test('names the worker and its place, and does not advise the discovery that it has', () => {
    const finding = failure((same) => same);
    expect(finding?.cause?.id).toBe('workload-reconnected-late');
    expect(finding?.fix?.place).toMatchObject({ object: 'Deployment worker' });
    expect(finding?.fix?.summary).toMatch(/^Deployment\/worker already asks the Sentinels/);
  });

  test('names no workload when the new master refuses to list its clients', () => {
    const finding = failure((event) =>
      event.kind === 'connections-after'
        ? { ...event, server: { ...event.server, workloads: [], failure: 'refused' } }
        : event,
    );
    expect(finding?.cause?.id).toBe('stalled-workload-unknown');
    expect(finding?.fix?.place).toBeUndefined();
    expect(finding?.fix?.summary).toMatch(/a further probe.*event lines/);
  });
});
