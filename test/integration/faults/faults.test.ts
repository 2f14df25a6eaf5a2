import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { FaultName } from '../../../src/model/fault.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { clusterManifest } from '../../support/broken-cluster.ts';
import { runForVerdict, starvation, worstLagMs } from '../../support/machine/run-for-verdict.ts';
import { expectFailedReboot } from '../../support/reboot-row.ts';
import {
  finding,
  openWorkspace,
  readReport,
  redChecks,
  runTool,
  type StoredReport,
} from '../../support/run-tool.ts';
import { latestMs } from '../../support/timelines.ts';

/**
 * Goal: each delete fault lands on what it says, and the shipped set-up comes out of it as its class
 * says: one pod passes, a majority passes without a promotion, a lost
 * volume fails where stock Redis does, reported as expected because it is not claimed.
 * Method: the shipped manifests on the embedded provider, node timeout 2 s. Faults that leave a whole
 * cluster follow one another on one; what stays broken has a run of its own.
 */
const rate = 40;
const nodeTimeoutMs = 2000;
const load = ['--node-timeout', `${nodeTimeoutMs / 1000}s`, '--rate', String(rate)];

async function strike(
  fault: FaultName,
  ...flags: readonly string[]
): Promise<StoredReport & { readonly exitCode: number; readonly output: string }> {
  using workspace = openWorkspace();
  const result = await runForVerdict(workspace, [
    'run',
    ...['--provider', 'embedded', ...load],
    ...['--fault', fault, ...flags],
    ...(flags.includes('none') ? [] : ['--away', '1s']), // how long they stay away is not the point here
  ]);
  return {
    ...readReport(workspace.reportDir),
    exitCode: result.exitCode,
    output: result.stderr + result.stdout,
  };
}

/** What is left broken need not be waited for as long as one that may yet heal. */
const soon = ['--green-within', '20s'];

/** Pods that a fault of a run aimed at, and how often one of them confirmed it. */
function hit(
  { events }: Pick<StoredReport, 'events'>,
  faultId = 'f1',
): {
  readonly pods: readonly string[];
  readonly landed: number;
} {
  const stages = events.filter((event) => event.kind === 'fault' && event.faultId === faultId);
  const first = stages.find((event) => event.kind === 'fault' && event.stage === 'inject');
  return {
    pods: (first?.kind === 'fault' ? (first.targets ?? []) : []).map(
      ({ pod, role }) => `${pod} ${role}`,
    ),
    landed: stages.filter((event) => event.kind === 'fault' && event.stage === 'landed').length,
  };
}

/** Several faults in a row on one cluster, which the next one finds whole: one set-up for all of them. */
async function strikeInTurn(
  steps: readonly Readonly<Record<string, string | boolean>>[],
  ...flags: readonly string[]
) {
  using workspace = openWorkspace();
  const plan = join(workspace.dir, 'plan.yaml');
  writeFileSync(plan, JSON.stringify({ apiVersion: 'redis-k8s-chaos/v1', faults: { steps } }));
  const common = ['--provider', 'embedded', ...load];
  const result = await runForVerdict(workspace, ['run', plan, ...common, ...flags]);
  const stored = readReport(workspace.reportDir);
  return { ...stored, exitCode: result.exitCode, output: result.stderr + result.stdout };
}
type RunInTurn = Awaited<ReturnType<typeof strikeInTurn>>;

/** No write waits for a failover: every request is acknowledged, unless a busy machine left it too late. */
function expectNoOutage(
  { events }: Pick<StoredReport, 'events'>,
  requests: readonly Operation[],
): void {
  expect(requests.filter(({ outcome }) => outcome === 'ok').length).toBeGreaterThan(0);
  if (starvation(events) === null)
    expect(requests.filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
}

/** What a run says of its nth fault. */
function faultOf(run: RunInTurn, number: number) {
  const id = `f${number}`;
  const at = (stage: string, ofId = id) =>
    run.events.findLast(
      (event) => event.kind === 'fault' && event.faultId === ofId && event.stage === stage,
    )?.atUs ?? Number.NaN;
  const untilUs = at('inject', `f${number + 1}`) || Number.POSITIVE_INFINITY;
  const proof = run.report.checks.find(
    (check) => check.id === 'fault-landed' && check.faultId === id,
  );
  return {
    ...hit(run, id),
    records: run.report.faults.filter((fault) => fault.id === id),
    /** Of the last victim. */
    landedUs: at('landed'),
    releaseUs: at('release'),
    proof: proof?.observed ?? '',
    /** The requests from the fault to the next one. */
    requests: run.history.filter(({ startUs }) => startUs >= at('inject') && startUs < untilUs),
  };
}

/** The victims acknowledged writes before the fault, and none between its landing and its release. */
function expectSilentVictims({ history }: RunInTurn, fault: ReturnType<typeof faultOf>): void {
  const { records, landedUs, releaseUs } = fault;
  const acknowledged = history.filter(
    ({ outcome, node }) =>
      outcome === 'ok' && records.some(({ target }) => node?.startsWith(`${target.nodeId}@`)),
  );
  expect(releaseUs).toBeGreaterThanOrEqual(landedUs);
  expect(acknowledged.some(({ endUs }) => endUs < landedUs)).toBe(true);
  expect(
    acknowledged.filter(({ startUs, endUs }) => startUs > landedUs && endUs < releaseUs),
  ).toEqual([]);
}

/** The peers missed the victims while they were still held down. */
function expectSuspectedWhileHeld({ records, releaseUs }: ReturnType<typeof faultOf>): void {
  for (const { timeline } of records)
    expect(timeline.suspectedMs ?? timeline.failedMs).toBeLessThan(releaseUs / 1000);
}

describe.concurrent('sequential pod deletions pass without data loss', () => {
  let run: RunInTurn;
  beforeAll(async () => {
    run = await strikeInTurn([
      { fault: 'replica-delete', away: '1s' },
      { fault: 'pod-zero', away: '1s' },
      { fault: 'two-masters', away: '1s' },
      { fault: 'two-masters', hold: 'none' },
      { fault: 'rolling-restart' },
    ]);
  });

  test('every check after each of them', () => {
    expect(redChecks(run.report), run.output).toEqual([]);
    expect(run.exitCode, run.output).toBe(0);
    expect(run.report.operations.lost).toBe(0);
  });

  test('a replica, held: nothing is promoted, and no write waits', () => {
    const fault = faultOf(run, 1);
    const { pods, landed, records, requests } = fault;
    expect({ pods, landed }).toEqual({ pods: [expect.stringMatching(/ slave$/)], landed: 1 });
    expect(records[0]).toMatchObject({ mode: 'restarted', predictedMs: null });
    expect(requests.length).toBeGreaterThan(5 * rate);
    expectNoOutage(run, requests);
    if (starvation(run.events) === null) expectSuspectedWhileHeld(fault);
  });

  test('pod 0, a master, held: its replica is promoted', () => {
    const { pods, landed, records } = faultOf(run, 2);
    expect({ pods, landed }).toEqual({ pods: ['redis-cluster-0 master'], landed: 1 });
    expect(records[0]).toMatchObject({ name: 'pod-zero', mode: 'promoted' });
  });

  test('a majority of the masters held down: no failover can be voted', () => {
    const fault = faultOf(run, 3);
    const { pods, landed, records } = fault;
    expect(pods).toEqual([expect.stringMatching(/ master$/), expect.stringMatching(/ master$/)]);
    expect(landed).toBe(2);
    expect(records[0]).toMatchObject({ mode: 'restarted', predictedMs: null });
    expect(records[0]?.timeline.promotedMs).toBeNull();
    expectSilentVictims(run, fault);
    if (starvation(run.events) === null) expectSuspectedWhileHeld(fault);
  });

  test('the majority of the masters, plain', () => {
    expect(faultOf(run, 4).landed).toBe(2);
  });

  test('a rolling restart: every pod is another one afterwards', () => {
    const { landed, records } = faultOf(run, 5);
    expect(landed).toBe(6);
    expect(records).toHaveLength(6);
    const stops = records.map(({ target, timeline }) => [target.pod, timeline.stoppedMs]);
    const inOrder = stops.sort(([, a], [, b]) => Number(a) - Number(b)).map(([pod]) => pod);
    expect(inOrder).toEqual([5, 4, 3, 2, 1, 0].map((ordinal) => `redis-cluster-${ordinal}`));
  });
});

describe.concurrent('node-level faults that leave the pod in place pass, with losses only in their window', {
  tags: 'nightly',
}, () => {
  let run: RunInTurn;
  beforeAll(async () => {
    run = await strikeInTurn([
      { fault: 'stall' },
      { fault: 'partition', away: '1s' },
      { fault: 'partition-reset', away: '1s' },
      { fault: 'process-kill', away: '1s' },
      { fault: 'process-kill', hold: 'none', target: 'replica-of:hits' },
      { fault: 'loss', away: '1s', target: 'master-of-slot:0' },
      { fault: 'replica-delete', away: '1s', target: 'replica-of-slot:16383', overlap: true },
      { fault: 'blackhole', away: '1s' },
      { fault: 'bus-partition', away: '1s' },
    ]);
  });

  test('every check after each of them', () => {
    expect(redChecks(run.report), run.output).toEqual([]);
    expect(run.exitCode, run.output).toBe(0);
  });

  test('paused for less than the node timeout: no replica takes over', () => {
    const fault = faultOf(run, 1);
    const { proof, records } = fault;
    expect(proof).toMatch(/^redis-cluster-0: .* in state T$/);
    // where the host stalls as well it may come to more than the node timeout
    if (starvation(run.events) === null) expect(records[0]?.mode).toBe('restarted');
    expectSilentVictims(run, fault);
  });

  test.each([
    [2, 'clients go on writing to it, and that is lost', 'dropped, a peer gets no answer'],
    [3, 'by resets: the same, told by another proof', 'reset, a peer gets no other answer'],
  ])('cut off from its peers (f%i): %s', (number, _, words) => {
    const { proof, records } = faultOf(run, number);
    expect(proof).toMatch(
      new RegExp(`^${records[0]?.target.pod}: [1-9]\\d* packets ${words}, a client does$`),
    );
    expect(records[0]).toMatchObject({ mode: 'promoted', timeline: { stoppedMs: null } });
    // each of the two has lost some, and it is told by which node they were acknowledged
    expect(run.report.trials?.lossy.count).toBeGreaterThanOrEqual(2);
  });

  test('a blackhole: neither a peer nor a client hears anything, and a replica takes over', () => {
    const { proof, records } = faultOf(run, 8);
    expect(proof).toMatch(/[1-9]\d* packets dropped, a peer gets no answer, nor does a client$/);
    expect(records[0]).toMatchObject({ mode: 'promoted', timeline: { stoppedMs: null } });
  });

  test('cut off from the cluster bus alone: a replica takes over from a master that still runs', () => {
    const { pods, proof, records } = faultOf(run, 9);
    expect(pods).toEqual([expect.stringMatching(/ master$/)]);
    expect(proof).toMatch(/[1-9]\d* packets dropped, a peer gets no answer, a client does$/);
    expect(records[0]).toMatchObject({ mode: 'promoted', timeline: { stoppedMs: null } });
  });

  test('a killed process: another run_id in the same pod', () => {
    const { landed, proof, records } = faultOf(run, 4);
    expect(landed).toBe(1);
    expect(records[0]?.newIp).toBe(records[0]?.oldIp);
    expect(proof).toContain('run_id changed');
  });

  test('a killed replica of a key: no write waits', () => {
    const fault = faultOf(run, 5);
    const { landed, proof, records } = fault;
    expect(landed).toBe(1);
    expect(records[0]).toMatchObject({ mode: 'restarted', target: { role: 'slave' } });
    expect(proof).toContain('run_id changed');
    expectNoOutage(run, fault.requests);
  });

  test('a replica that goes while the line to another master is bad: it is over first', () => {
    const [line, replica] = [faultOf(run, 6), faultOf(run, 7)];
    expect(line.proof).toMatch(/[1-9]\d* of \d+ packets dropped, a client does; \d+ of \d+/);
    expect(replica.pods).toEqual([expect.stringMatching(/ slave$/)]);
    expect([line.landed, replica.landed]).toEqual([1, 1]);
    const stages = run.events.flatMap((event) =>
      event.kind === 'fault' && ['f6', 'f7'].includes(event.faultId)
        ? [`${event.faultId} ${event.stage}`]
        : [],
    );
    const each = ['inject', 'injected', 'landed', 'release', 'released'];
    const second = each.map((stage) => `f7 ${stage}`);
    const first = each.map((stage) => `f6 ${stage}`);
    expect(stages).toEqual([...first.slice(0, 3), ...second, ...first.slice(3)]);
  });
});

test.concurrent('paused for longer than its kubelet waits: restarted before a failover is due', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const path = join(workspace.dir, 'cluster.yaml');
  writeFileSync(path, withImpatientKubelet(clusterManifest('none', 10_000)));
  const given = ['--provider', 'embedded', '--manifests', path, '--form', 'tool', '--rate', '40'];
  const run = await runForVerdict(workspace, ['run', ...given, '--fault', 'process-pause']);
  const { report } = readReport(workspace.reportDir);
  expect(redChecks(report), run.stderr + run.stdout).toEqual([]);
  expect(run.exitCode, run.stderr + run.stdout).toBe(0);
  expect(finding(report, 'promotion').observed).toContain('was started again');
  expect(report.faults[0]).toMatchObject({ mode: 'restarted', timeline: { promotedMs: null } });
});

/** Three probes without an answer within a second each, and the server is killed a second later. */
function withImpatientKubelet(manifest: string): string {
  const patient = /(livenessProbe:(?:\n.*){3})periodSeconds.*(\n +)timeout.*\n +failure.*/;
  const changed = manifest
    .replace(patient, '$1periodSeconds: 1$2timeoutSeconds: 1$2failureThreshold: 3')
    .replace(/terminationGracePeriodSeconds: \d+/, 'terminationGracePeriodSeconds: 1');
  expect(changed).toMatch(/PeriodSeconds: 1\n.* periodSeconds: 1\n +timeoutSeconds: 1\n/s);
  return changed;
}

test.concurrent('faults around running servers pass without data loss', {
  tags: 'nightly',
}, async () => {
  const proofs = {
    loss: /^redis-cluster-0: [1-9]\d* of \d+ packets dropped, a client does; \d+ of \d+/,
    maxmemory: /^redis-cluster-0: it refuses writes with OOM, a client does$/,
    reshard: /redis-cluster-0 sends clients of hits on to redis-cluster-1/,
    scale: /^redis-cluster-0: 7 of 7 pods are ready/,
    dns: /^(redis-cluster-\d: [1-9]\d* packets dropped, its connection to the DNS server gets no answer, a client does; ){6}redis-cluster-\d at the end/,
  } as const;
  const run = await strikeInTurn(Object.keys(proofs).map((fault) => ({ fault, hold: 'none' })));
  expect(redChecks(run.report), run.output).toEqual([]);
  expect(run.exitCode, run.output).toBe(0);
  for (const [at, proof] of Object.values(proofs).entries()) {
    expect(faultOf(run, at + 1).proof).toMatch(proof);
  }
  // reshard has two targets, and dns six
  expect(run.report.faults.map(({ mode }) => mode)).toEqual(Array(11).fill('restarted'));
  expect(run.report.operations.lost).toBe(0);
});

// shard-delete and all-delete: known-bad.test.ts and cases.test.ts
describe.concurrent('more than stock Redis survives', () => {
  test('deleting a master with its claim promotes a replica, loses nothing and returns a new node', {
    tags: 'nightly',
  }, async () => {
    const run = await strike('delete-with-claim', ...soon);
    expect(run.exitCode, run.output).toBe(0);
    expect(hit(run).landed).toBe(1);
    expect(run.report.faults[0]?.timeline.promotedMs).not.toBeNull();
    const failing = run.report.checks.filter(({ verdict }) => verdict === 'fail');
    expect(failing.map(({ id }) => id)).toContain('identity-kept');
    expect(failing.filter(({ expectedRed }) => !expectedRed)).toEqual([]);
    for (const id of ['data-kept', 'counter-continuity', 'promotion'] as const) {
      expect(run.report.checks.find((check) => check.id === id)?.verdict, id).toBe('pass');
    }
  });
});

test.concurrent('cluster-handover promotes a replica on a plain delete, and loses nothing', async () => {
  const run = await strike('master-delete', '--topology', 'cluster-handover', '--hold', 'none');
  expect(run.exitCode, run.output).toBe(0);
  expect(run.report.faults[0]?.timeline.promotedMs, run.output).toEqual(expect.any(Number));
  expect(run.report.operations.lost).toBe(0);
});

test.concurrent('a killed Sentinel: the others go on, and no write waits', {
  tags: 'nightly',
}, async () => {
  const one = ['--topology', 'sentinel', '--target', 'sentinel', '--failovers', '1'];
  const run = await strike('process-kill', ...one);
  expect(redChecks(run.report), run.output).toEqual([]);
  expect(run.exitCode, run.output).toBe(0);
  expect(run.report.faults[0]).toMatchObject({ mode: 'restarted', target: { role: 'sentinel' } });
  expect(finding(run.report, 'fault-landed').observed).toContain('number of restarts changed');
  expect(run.report.operations.lost).toBe(0);
  expectNoOutage(run, run.history);
});

describe.concurrent('a worker for each pod, and nodes that are lost one after the other', {
  tags: 'nightly',
}, () => {
  let run: RunInTurn;
  beforeAll(async () => {
    const steps = [
      { fault: 'node-drain', away: '1s' },
      { fault: 'node-stop', away: '1s' },
      { fault: 'node-stop', hold: 'none' },
    ];
    run = await strikeInTurn(steps, '--nodes', '7');
  });

  test('every check after each of them', () => {
    expect(redChecks(run.report), run.output).toEqual([]);
    expect(run.exitCode, run.output).toBe(0);
    const { fidelity } = run.report.environment;
    expect(fidelity.join()).toContain(
      '7 nodes, simulated by one process on one kernel; a lost one is NotReady after 40.0s',
    );
  });

  test('drained: its volume keeps the pod away, so its replica takes over', () => {
    const { pods, landed, records } = faultOf(run, 1);
    expect({ pods, landed }).toEqual({ pods: ['redis-cluster-0 master'], landed: 1 });
    expect(records[0]?.mode).toBe('promoted');
    expect(run.report.operations.lost).toBe(0);
  });

  test('without power, held: its replica is promoted; the same pod comes back at another address', () => {
    const { pods, landed, records, proof } = faultOf(run, 2);
    expect({ pods, landed }).toEqual({ pods: [expect.stringMatching(/ master$/)], landed: 1 });
    expect(proof).toContain('still counted as running');
    const [fault] = records;
    expect(fault?.mode).toBe('promoted');
    expect(fault?.newIp).not.toBe(fault?.oldIp);
    const { stoppedMs, promotedMs } = fault?.timeline ?? {};
    const afterMs = (promotedMs ?? 0) - (stoppedMs ?? 0);
    const lateMs = worstLagMs(run.events);
    // the power went at some moment of the injection, and its end is what counts as the stop
    const begun = run.events.find((event) => event.kind === 'fault' && event.faultId === 'f2');
    const injectionMs = (stoppedMs ?? 0) - (begun?.atUs ?? Number.NaN) / 1000;
    const leastMs = (fault?.predictedMs?.lowMs ?? Infinity) - lateMs - injectionMs;
    expect(afterMs).toBeGreaterThanOrEqual(leastMs);
    expect(afterMs).toBeLessThanOrEqual(latestMs(run.events, fault?.predictedMs?.highMs ?? 0));
  });

  test('without power, not held: it boots again at once, with its data', () => {
    expect(faultOf(run, 3).proof).toContain('run_id changed');
  });
});

test.concurrent(
  'an init container that cannot run twice fails the reboot',
  { tags: 'nightly' },
  () => expectFailedReboot('--provider', 'embedded'),
);

test.concurrent.each([
  ['one-pod', 0],
  ['all', 1],
])('a reboot that loses all data, with the claim %s, exits with %d', async (claims, code) => {
  using workspace = openWorkspace();
  const manifests = join(
    import.meta.dirname,
    '../../../manifests/known-bad/standalone-no-persistence.yaml',
  );
  const { exitCode, stdout } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--manifests', manifests, '--rate', '60'],
    ...['--fault', 'all-reboot', '--failovers', '1', '--claims', claims],
  ]);
  expect(exitCode, stdout).toBe(code);
  expect(readReport(workspace.reportDir).report.operations.lost).toBeGreaterThan(100);
});

test.concurrent('a late master returns after its peers have flagged it', async () => {
  using workspace = openWorkspace();
  const args = [
    'run',
    '--provider',
    'embedded',
    '--topology',
    'cluster-hardened',
    '--fault',
    'late-master',
  ];
  expect((await runTool(workspace, [...args, '--hold', 'none'])).exitCode).toBe(64);
  const { exitCode, stdout } = await runForVerdict(workspace, [...args, '--rate', '60']);
  expect(exitCode, stdout).toBe(0);
  const { events } = readReport(workspace.reportDir);
  const release = events.find(({ kind, stage }) => kind === 'fault' && stage === 'release');
  const flagging = events.filter(
    ({ view, atUs }) =>
      atUs < release.atUs &&
      !release.targets.some(({ uid }) => uid === view?.uid) &&
      view?.server?.nodes.some(({ flags }) => flags.includes('master') && flags.includes('fail')),
  );
  expect(new Set(flagging.map(({ view }) => view.pod)).size).toBe(5);
});

test.concurrent('with one login for all shards, a reused address makes a replica copy another', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const manifests = join(workspace.dir, 'cluster.yaml');
  const old = execFileSync('git', ['show', '9fa01e2d:manifests/cluster-hardened.yaml'], {
    cwd: import.meta.dirname,
  });
  const secret = `{apiVersion: v1, kind: Secret, metadata: {name: redis-cluster-auth}, stringData: {password: ${randomUUID()}}}`;
  writeFileSync(manifests, `${old}---\n${secret}\n`);
  const { exitCode, stdout } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--manifests', manifests, '--form', 'tool'],
    ...['--fault', 'reused-address', '--claims', 'one-pod,all', '--rate', '60'],
  ]);
  expect(exitCode, stdout).toBe(1);
  const { report } = readReport(workspace.reportDir);
  expect(finding(report, 'fault-landed').observed).toContain('the old address of redis-cluster-');
  expect(finding(report, 'replication-restored')).toMatchObject({
    cause: { id: 'replica-copied-other-shard', confidence: 'shown' },
    observed: expect.stringMatching(/redis-cluster-\d, a replica of slots .*, copied slots/),
  });
});

test.concurrent('a zone of two workers: the tool paired across zones, so a replica takes over', {
  tags: 'nightly',
}, async () => {
  const run = await strike('zone-outage', '--zones', '3', '--nodes', '7');
  expect(redChecks(run.report), run.output).toEqual([]);
  expect(run.exitCode, run.output).toBe(0);
  expect(hit(run)).toEqual({
    pods: [expect.stringMatching(/ master$/), expect.stringMatching(/ slave$/)],
    landed: 2,
  });
  expect(run.report.faults[0]?.mode).toBe('promoted');
});

test.concurrent.each([
  ['1', 64, 'needs a worker node to lose, and there is only one node'],
  ['2', 64, 'would take every server, because --nodes 2 has only one worker'],
])('a node-stop among %s nodes is refused', async (nodes, exitCode, message) => {
  using workspace = openWorkspace();
  const flags = ['--provider', 'embedded', '--fault', 'node-stop', '--nodes', nodes];
  const run = await runTool(workspace, ['run', ...flags, '--node-timeout', '2s', '--rate', '40']);
  expect(run.exitCode).toBe(exitCode);
  expect(run.stderr + run.stdout).toContain(message);
});

test.concurrent('a fault that the provider cannot do is refused before anything is made', async () => {
  using workspace = openWorkspace();
  const context = ['--context', 'nowhere', '--allow-context', 'nowhere'];
  const flags = ['--provider', 'kubeconfig', ...context, '--fault', 'node-stop'];
  const result = await runTool(workspace, ['run', ...flags]);
  expect(result.exitCode).toBe(64);
  expect(result.stderr).toContain(
    'node-stop needs node-power, which the kubeconfig provider does not have; run it with --provider embedded or kind',
  );
});
