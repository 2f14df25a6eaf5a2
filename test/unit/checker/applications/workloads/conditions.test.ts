import { expect, test } from 'vitest';
import { finalWorkloadStates } from '../../../../../src/checker/applications/workloads/final-states.ts';
import { workloadOutcomes } from '../../../../../src/checker/applications/workloads/outcomes.ts';
import {
  unlessStuck,
  unprovenClients,
} from '../../../../../src/checker/applications/workloads/proof-of-work.ts';
import {
  isRecycling,
  recycledRuns,
} from '../../../../../src/checker/applications/workloads/recycling.ts';
import {
  workloadExemptions,
  workloadResults,
} from '../../../../../src/checker/applications/workloads/results.ts';
import { survivesFindings } from '../../../../../src/checker/applications/workloads/survives.ts';
import {
  crashedAgain,
  isUnproven,
  missedDeadline,
  timelinesOf,
} from '../../../../../src/checker/applications/workloads/timeline.ts';
import { victim } from '../../script-plan.ts';
import {
  atNewMaster,
  listedAt,
  listedBefore,
  notInjected,
  restart,
  said,
  server,
  sketch,
  span,
  us,
} from '../sketch.ts';
import { backingOff, ended, job, jobPod, runs, unready, workerPod } from '../workload-pods.ts';
import {
  containers,
  crash,
  down,
  exit,
  gone,
  jobExits,
  jobRuns,
  log,
  ofOther,
  onLostNode,
  podB,
  refused,
  scheduled,
  up,
  watched,
  worker,
} from './watched.ts';

/** The results in the last fault. */
function expectOutcomes(_, expected, steps, given = {}) {
  const { run, perFault } = watched(steps, given);
  const outcomes = workloadOutcomes(run, perFault.at(-1));
  expect(
    outcomes.map(({ verdict, type, doubt, how }) => said(type ?? doubt ?? verdict, how)).join(', '),
  ).toBe(expected);
}

const stuck = [up(2), down(21)];
const inBackOff = [up(2), crash(21)];
const looping = [...inBackOff, up(35, 1), crash(40, 1)];
const stuckOnLostNode = [up(2, 0, onLostNode), down(21, 0, onLostNode)];
const jobSeen = listedBefore(server(1, {}, 'Job/test'));
const jobFails = [...jobRuns, jobSeen, jobExits(21), [22, job('failed')]];
const nodeStop = { name: 'node-stop' };
const existing = { plan: { setup: { existing: true } } };
const standIns = { plan: { setup: { onlyRedis: true } } };
const nameless = { declared: { names: null } };
const added = { name: 'upgrade', declared: { upgraded: true, deployedByUpgrade: true } };
const zones = (zone) => [
  1,
  {
    kind: 'placement',
    nodes: [
      { name: 'node-1', zone: 'a' },
      { name: 'node-2', zone },
    ],
  },
];
const unlisted = (fromS, toS) => ({ run: { gaps: { pods: [span(fromS, toS)] } } });

// biome-ignore format: one case in each line
test.each([
  ['stays unready', 'fail not-ready', stuck],
  ['names no Redis', 'unrelated', stuck, nameless],
  ['names no Redis, but was connected', 'fail not-ready', [...stuck, listedBefore(server())], nameless],
  ['names no Redis, and connected only later', 'unrelated', [...stuck, listedAt(40, server())], nameless],
  ['is not in the manifests', '', [up(2, 0, ofOther)]],
  ['is not in the manifests, but connected', 'undeclared', [up(2, 0, ofOther), listedBefore(server(1, {}, 'Deployment/other'))]],
  ['is in an existing namespace', '', stuck, existing],
  ['is a client in an existing namespace', 'existing', [...stuck, listedBefore(server())], existing],
  ['is a part of Redis', '', stuck, { declared: { supportsRedis: true } }],
  ['has a pod that the fault aimed at', 'displaced', [...stuck, up(2, 0, podB)], { fault: { targets: [{ ...victim, uid: 'b' }] } }],
  ['is on the stopped node', 'displaced', stuckOnLostNode, nodeStop],
  ['is on one of two stopped nodes', 'displaced', stuckOnLostNode, { ...nodeStop, fault: { targets: [victim, { ...victim, uid: 'x' }] } }],
  ['is on another node', 'fail not-ready', stuck, nodeStop],
  ["is on the deleted master's node", 'fail not-ready', stuckOnLostNode],
  ['is on the drained node', 'fail not-ready', stuckOnLostNode, { name: 'node-drain' }],
  ['is on the node that an earlier fault stopped', 'fail not-ready', [up(2, 0, onLostNode), down(61, 0, onLostNode)], { ...nodeStop, second: {} }],
  ['is in the lost zone', 'displaced', [...stuck, zones('a')], { name: 'zone-outage' }],
  ['is in another zone', 'fail not-ready', [...stuck, zones('b')], { name: 'zone-outage' }],
  ['keeps a ready pod off the stopped node', 'pass', [...stuckOnLostNode, up(2, 0, podB), down(2, 0, { name: 'c' })], nodeStop],
  ['has only an unready pod off the stopped node', 'displaced', [...stuckOnLostNode, down(2, 0, podB)], nodeStop],
  ['is a Job with one pod on the stopped node', 'displaced', [...jobRuns, up(2, 0, { ...onLostNode, owner: { kind: 'Job', name: 'test' } })], nodeStop],
  ['the upgrade removes', 'upgraded', stuck, { name: 'upgrade', declared: { upgraded: true } }],
  ['the upgrade leaves alone', 'fail not-ready', stuck, { name: 'upgrade' }],
  ['only a later upgrade removes', 'fail not-ready', stuck, { declared: { upgraded: true } }],
  ['the upgrade adds', 'fail not-ready', [down(21), listedAt(40, server())], added],
  ['the upgrade adds without an address', 'fail not-ready', [down(21), listedAt(40, server())], { ...added, declared: { ...added.declared, names: null } }],
  ['appears without an upgrade', 'down-before', [down(21)], { declared: added.declared }],
  ['appears beside an upgrade', 'down-before', [down(21)], { name: 'upgrade' }],
  ['was down before the upgrade changed it', 'down-before', [down(2)], added],
  ['is a Job that failed before the upgrade', 'idle-job', [[2, job('failed')]], added],
  ['exited under the load', 'down-before', [up(2), up(10, 1), down(21, 1)]],
  ['exited only before the load', 'fail not-ready', [up(2), up(4, 1), down(21, 1)]],
  ['exited in the fault before', 'fail not-ready', [up(2), up(21, 1), down(61, 1)], { second: {} }],
  ['exited between the faults', 'down-before', [up(2), up(55, 1), down(61, 1)], { second: {} }],
  ['exited between the faults, and then worked', 'fail not-ready', [up(2), up(52, 1), [58, { kind: 'workloads-watched', faultId: 'f1', working: [worker] }], down(61, 1)], { second: {} }],
  ['exited between the faults, and did not work', 'down-before', [up(2), up(52, 1), [58, { kind: 'workloads-watched', faultId: 'f1', working: [] }], down(61, 1)], { second: {} }],
  ['exited in the second of three faults', 'fail not-ready', [up(2), [8, { kind: 'workloads-watched', faultId: 'f0' }], up(21, 1), down(61, 1)], { second: {}, wait: { working: undefined } }],
])('the scope: a workload that %s gives "%s"', expectOutcomes);

test('a node that only a later fault stops excuses nothing', () => {
  const { run, account } = watched(stuckOnLostNode, { second: nodeStop });
  expect(workloadOutcomes(run, account)).toMatchObject([{ verdict: 'fail' }]);
});

const failedPod = { phase: 'Failed' };
const stalled = { stall: [30, 50] };

// biome-ignore format: one case in each line
test.each([
  ['is ready', 'pass', [up(2)]],
  ['is ready, but was not shown to stay so', 'unobserved', [up(2)], { wait: { working: [] } }],
  ['was not listed at the fault', 'unobserved', [up(2)], unlisted(19, 21)],
  ['was not listed at the deadline', 'unobserved', [up(2)], unlisted(45, 51)],
  ['was not listed because of a stall', 'stall', [up(2)], { ...unlisted(45, 51), ...stalled }],
  ['was not listed in between', 'pass', [up(2)], unlisted(25, 45)],
  ['outlived its crashed run', 'pass', [...inBackOff, up(35, 1)]],
  ['has not outlived its crashed run', 'unobserved', [up(2), up(95, 1)]],
  ['has not, in a release that did not wait', 'pass', [up(2), up(95, 1)], { wait: { working: undefined } }],
  ['is between two crashes in that release', 'unobserved', [up(2), up(90, 1), up(95, 2)], { wait: { working: undefined } }],
  ['crashed once after the wait', 'unobserved', [up(2), crash(95)]],
  ['crashed twice after the wait', 'fail crashing', [up(2), up(90, 1), crash(95, 1)]],
  ['is down while Redis is too', 'redis-down', stuck, { recoveredS: null }],
  ['is down at a deadline before the recovery', 'redis-down', stuck, { recoveredS: 55 }],
  ["is down at a deadline before the run's restart", 'fail not-ready', [...stuck, restart(52, 54)], { recoveredS: 55 }],
  ["is down at a deadline after the run's restart", 'redis-down', [...stuck, restart(45, 54)], { recoveredS: 55 }],
  ['is in a back-off', 'fail back-off', inBackOff],
  ['is in a back-off, and crashes after the wait', 'fail back-off', [...inBackOff, up(60, 1), crash(61, 1)]],
  ['is in a back-off after an outage over the budget', 'redis-down', inBackOff, { outage: 'fail' }],
  ['is in a back-off after an undecided outage', 'ambiguous', inBackOff, { outage: 'inconclusive' }],
  ['is in a back-off after an outage without a budget', 'back-off', inBackOff, { outage: null }],
  ['is in that back-off beside a running sidecar', 'back-off', [up(2), crash(21, 0, containers(backingOff(0), {}))], { outage: null }],
  ['is in that back-off beside a failed pod', 'back-off', [...inBackOff, exit(21, 1, { ...podB, ...failedPod })], { outage: null }],
  ['is in that back-off, and deleted later', 'back-off', [...inBackOff, gone(60)], { outage: null }],
  ['is never restarted after such an outage', 'fail crashing', [up(2), exit(21, 1, failedPod)], { outage: null }],
  ['runs unready after such an outage', 'fail not-ready', [...inBackOff, down(28, 1, containers(runs(1), ended(0))), up(60, 1)], { outage: null }],
  ['crashes again after such an outage', 'fail crashing', looping, { outage: null }],
  ['runs unready after another crash', 'fail crashing', [...looping, down(45, 2)]],
  ['crashes in a stall', 'stall', [...looping, log(41, 'timeout')], stalled],
  ['crashes in a stall with an error reply', 'fail crashing', [...looping, log(22, 'timeout'), log(41, 'READONLY')], stalled],
  ['crashes in a stall, and logged the reply earlier', 'stall', [...looping, log(22, 'READONLY')], stalled],
  ['crashes in a stall, while another pod logs the reply', 'stall', [...looping, log(41, 'READONLY', { pod: 'b' })], stalled],
  ['got the reply only in the outage before a stall', 'stall', [...inBackOff, log(22, 'READONLY')], stalled],
  ['ends in order', 'ambiguous', [...looping, log(22, 'oops'), log(41, 'bye', { orderlyRun: 'worker-5d-a/main/1' })]],
  ['ended in order only the first time', 'fail crashing', [...looping, log(22, 'bye', { orderlyRun: 'worker-5d-a/main/0' })]],
  ['ended in order, and is in a back-off', 'fail back-off', [...inBackOff, log(22, 'bye', { orderlyRun: 'worker-5d-a/main/0' })]],
  ['crashes with a stand-in password', 'ambiguous', [...looping, log(41, 'WRONGPASS')], standIns],
  ["crashes while another pod's password is refused", 'fail crashing', [...looping, log(41, 'WRONGPASS', { pod: 'b' })], standIns],
  ['crashes, and was never connected', 'ambiguous', [...looping, listedBefore(), log(41, 'READONLY', { pod: 'b' })]],
  ['was never connected, but logs a Redis error', 'fail crashing', [...looping, crash(22, 0, podB), listedBefore(), log(22, 'oops'), log(41, 'READONLY')]],
  ['was never connected, and is killed', 'fail crashing', [up(2), exit(40, 137), listedBefore()]],
  ['was never connected, and is unready', 'fail not-ready', [...stuck, listedBefore()]],
  ['logs refusals', 'fail refused', [up(2), refused()]],
  ['is new, and logs refusals', 'fail refused', [up(21), refused()], added],
  ['logs connection errors', 'ambiguous', [up(2), refused({ error: 'connection errors' })]],
  ['logged refusals in the fault before', 'pass', [up(2), refused()], { second: {} }],
  ['runs beside one that logs refusals', 'pass', [up(2), refused({ workload: 'Deployment/other' })]],
  ['was waited for only in the fault before', 'unobserved', [up(2)], { second: {}, wait: { faultId: 'f1' } }],
])('the deadline: a Deployment that %s gives "%s"', expectOutcomes);

const silent = (releaseS, more = {}) => ({ name: 'blackhole', releaseS, ...more });
const wasConnected = listedBefore(server());

// biome-ignore format: one case in each line
test.each([
  ['before the release', 'pass', [...stuck, up(39)], silent(40)],
  ['after a long hold', 'fail not-ready', [...stuck, up(41)], silent(40)],
  ['after a long hold of a deleted master', 'pass', [...stuck, up(41)], { releaseS: 40 }],
  ['after a hold in which Redis took no writes', 'pass', [...stuck, up(41)], silent(40, { promotedS: 25, writableS: 40.5 })],
  ['after a hold, while Redis never takes writes', 'pass', [...stuck, up(41)], silent(40, { promotedS: 25, writableS: null })],
  ['after a hold and a back-off', 'pass', [up(2), up(20.5, 1), crash(21, 1), up(41, 2)], silent(40)],
  ['after a hold, with an exit before it was unready', 'fail not-ready', [up(2), up(20.5, 1), down(21, 1), up(41, 1)], silent(40)],
  ['after a hold, with an exit afterwards', 'fail not-ready', [...stuck, up(41), up(42, 1)], silent(40)],
  ['after a short hold', 'ambiguous', [...stuck, up(31)], silent(30)],
  ['after a short hold in which it reconnected', 'pass', [...stuck, up(31), wasConnected, atNewMaster(28)], silent(30)],
  ['after a short hold in which only another reconnected', 'ambiguous', [...stuck, up(31), jobSeen, atNewMaster(28, server(1, {}, 'Job/test'))], silent(30)],
  ['after a short hold in which it reached one of two masters', 'ambiguous', [...stuck, up(31), listedBefore(server(), server(1, { pod: 'redis-1' })), atNewMaster(28)], silent(30, { fault: { targets: [victim, { ...victim, pod: 'redis-1' }] } })],
])('a Deployment that is ready %s gives "%s"', expectOutcomes);

const probeOf = (workload) => ({
  plan: { probes: [{ name: 'p', target: { kind: 'exec', workload } }] },
});

// biome-ignore format: one case in each line
test.each([
  ['is back', 'pass', [wasConnected, listedAt(45, server())]],
  ['is not back', 'ambiguous', [wasConnected, listedAt(45, server(0))]],
  ['was seen only before the release', 'ambiguous', [wasConnected, listedAt(35, server())]],
  ['was seen only after the fault', 'ambiguous', [wasConnected, listedAt(101, server())]],
  ['is back at one of two servers', 'pass', [wasConnected, listedAt(45, server())], { fault: { targets: [victim, { ...victim, pod: 'redis-1' }] } }],
  ['is connected only to a Sentinel', 'ambiguous', [wasConnected, listedAt(45, server(1, { pod: 'sentinel-0' }))]],
  ['never used more than a Sentinel', 'pass', [listedBefore(server(1, { role: 'sentinel' }))]],
  ['is back without its new pod', 'ambiguous', [wasConnected, up(22, 0, podB), listedAt(45, server())]],
  ['is back without its idle pod', 'pass', [wasConnected, up(2, 0, podB), listedAt(45, server())]],
  ['has a probe', 'pass', [wasConnected], probeOf('deployment/worker')],
  ['runs beside one with a probe', 'ambiguous', [wasConnected], probeOf('deployment/other')],
  ['takes the load', 'pass', [wasConnected, [2, { ...workerPod({}, podB), part: 'app' }]]],
  ['is not back after another fault', 'pass', [wasConnected], { name: 'master-delete' }],
])('after a long outage, a client that %s gives "%s"', (_, expected, steps, given = {}) => {
  expectOutcomes(_, expected, [up(2), ...steps], { name: 'long-outage', releaseS: 40, ...given });
});

// biome-ignore format: one case in each line
test.each([
  ['fails', 'fail job-failed', jobFails],
  ['fails in an outage without a budget', 'fail job-failed', jobFails, { outage: null }],
  ['fails in an outage over the budget', 'redis-down', jobFails, { outage: 'fail' }],
  ['fails without a known exit', 'fail job-failed', [...jobRuns, jobSeen, [22, job('failed')]]],
  ['runs out of time', 'inconclusive job-failed', [...jobRuns, jobSeen, [40, job('failed', 'DeadlineExceeded')]]],
  ['runs out of time after an exit', 'fail job-failed', [...jobRuns, jobSeen, jobExits(21), [40, job('failed', 'DeadlineExceeded')]]],
  ['fails only after this fault', 'ambiguous', [...jobRuns, [101, job('failed')]]],
  ['waits for its retry', 'fail back-off', [...jobRuns, jobSeen, jobExits(21), [22, jobPod('test-b', ended(0))]]],
  ['waits for its retry after an outage without a budget', 'back-off', [...jobRuns, jobExits(21)], { outage: null }],
  ['is suspended', 'idle-job', [...jobRuns, [22, job('suspended')]]],
  ['completes beside a Deployment', 'pass, pass', [up(1), ...jobRuns, [40, job('complete')]]],
  ['completes, while the Jobs cannot be listed', 'unobserved', [...jobRuns, [40, job('complete')]], { wait: { failure: 'forbidden' } }],
  ['starts after the fault', 'idle-job', [[40, job('failed')]]],
  ['the upgrade starts in the outage', 'fail job-failed', [jobSeen, jobExits(21), [22, job('failed')]], added],
  ['is scheduled in the outage, and the next completes', 'redis-down, pass', [...scheduled(21, 'failed'), ...scheduled(40, 'complete')]],
  ['is scheduled in the outage, and only an earlier one completed', 'ambiguous', [...scheduled(10, 'complete'), ...scheduled(21, 'failed')]],
  ['is scheduled in the outage, and the next still runs', 'ambiguous', [...scheduled(21, 'failed'), ...scheduled(40, 'running')]],
  ["is scheduled in the outage, and another CronJob's completes", 'ambiguous', [...scheduled(21, 'failed'), ...scheduled(40, 'complete', { cronJob: 'other' })]],
  ['is scheduled in the outage, and completes', 'pass', scheduled(21, 'complete')],
  ['is scheduled just before the fault', 'fail job-failed, pass', [...scheduled(19.5, 'failed'), ...scheduled(40, 'complete')]],
  ['is scheduled later, and fails like the one before the fault', 'idle-job', [...scheduled(10, 'failed'), ...scheduled(40, 'failed')]],
  ['fails like one before the load', 'fail job-failed', [...scheduled(2, 'failed'), ...scheduled(40, 'failed')]],
  ['fails after one that needed a retry', 'fail job-failed', [...scheduled(10, 'complete', { code: 1 }), ...scheduled(40, 'failed')]],
  ["fails after another CronJob's", 'fail job-failed', [...scheduled(10, 'failed', { cronJob: 'other' }), ...scheduled(40, 'failed')]],
  ['is scheduled later, and fails without an exit', 'ambiguous', scheduled(40, 'failed', { code: 0 })],
  ['is scheduled later, and keeps retrying', 'fail crashing', scheduled(40, 'running', { code: 1 })],
  ['is scheduled later, and vanishes', 'unobserved', scheduled(40, 'running', { deleted: true })],
])('a Job that %s gives "%s"', expectOutcomes);

const drain = [99, { kind: 'phase', name: 'drain' }];
const oldRelease = {
  recorded: { awaitsExempt: undefined },
  wait: { working: undefined, final: undefined },
};
const alwaysCrashing = [up(2), crash(10), up(35, 1), crash(40, 1)];
const displacedLoop = [...stuckOnLostNode, up(35, 1), crash(40, 1)];
const halfLost = [up(2, 0, podB), ...stuckOnLostNode];
const unawaited = { wait: { working: [] } };

// biome-ignore format: one case in each line
test.each([
  ['is ready', 'works', [up(2), drain]],
  ['is ready before a fault that never came', 'works', [up(2)], { second: notInjected }],
  ['got no last look', 'unknown', [up(2), drain], { wait: { final: undefined } }],
  ['has its last look still to come', 'works', [up(2)], { wait: { final: undefined } }],
  ['is from a release without a last look', 'works', [up(2), drain], oldRelease],
  ['was never waited for', 'unknown', [up(2)], { wait: null }],
  ['was waited for only in the first fault', 'unknown', [up(2)], { second: {}, wait: { faultId: 'f1' } }],
  ['was not listed at the last look', 'unknown', [up(2)], unlisted(45, 55)],
  ['has no recorded pod', 'unknown', [up(2, 0, ofOther)]],
  ['has no recorded manifest', 'unknown', [up(2)], { recorded: { kind: 'lost' } }],
  ['is down like Redis', '', stuck, { recoveredS: null }],
  ['is down since before the deadline', 'fails not-ready', stuck],
  ['is down since the first of two faults', 'fails not-ready', stuck, { second: {} }],
  ['is down since the second', 'fails not-ready', [up(1, 0, ofOther), up(2), down(61)], { second: {} }],
  ['is down since after the deadline', 'unknown', [up(2), down(60)]],
  ['is down with the deadline still ahead', 'unknown', stuck, { wait: { deadlineUs: us(200) } }],
  ['is back, but not shown to stay', 'unknown', [...stuck, up(45)], unawaited],
  ['keeps crashing', 'fails crashing', looping],
  ['keeps crashing, and was never connected', 'unknown', [...looping, listedBefore()]],
  ['has one pod in a back-off', 'unknown', [up(2, 0, podB), up(2), crash(21, 0, containers(backingOff(0), {}))]],
  ['is in a back-off in a release that did not wait', '', inBackOff, oldRelease],
  ['has replaced a pod that is in a back-off', 'works', [...inBackOff, up(22, 0, podB)]],
  ['is never restarted', 'fails not-ready', [up(2), exit(21, 1, failedPod)]],
  ['logs refusals', 'fails refused', [up(2), refused()]],
  ['logs refusals that it may survive', 'unknown', [up(2), refused({ error: 'MOVED' })]],
  ['is a running Job', 'unknown', jobRuns, unawaited],
  ['is a Job of unknown state', 'unknown', [[2, jobPod('test-a')]], unawaited],
  ['is a Job that has ended', '', jobFails, unawaited],
  ['is a Job that never ran', '', [[2, job('running')]], unawaited],
  ['started late', 'works', [down(2), up(25), up(1, 0, ofOther)]],
  ['started late, and was not shown to stay', 'unknown', [down(2), up(25)], unawaited],
  ['started late, and got no last look', 'unknown', [down(2), up(25)], { wait: { final: undefined } }],
  ['started late in a release that did not wait', 'works', [down(2), up(25)], oldRelease],
  ['started late, and is stuck in the next fault', 'fails not-ready', [down(2), up(25), down(61)], { second: {} }],
  ['has not outlived a crash from before the fault', 'unknown', [up(2), crash(18), up(90, 1)]],
  ['has not, in a release that did not wait', '', [up(2), crash(18), up(90, 1)], oldRelease],
  ['never started', 'unknown', [up(1, 0, ofOther), down(2)]],
  ['never started in a release that did not wait', 'unknown', [down(2)], oldRelease],
  ['never started in an existing namespace', '', [down(2), wasConnected], existing],
  ['never started, and is not in the manifests', '', [down(2), wasConnected], { recorded: { workloads: [] } }],
  ['never started, and names no Redis', '', [down(2), up(2, 0, ofOther), log(9, 'READONLY', { pod: 'other' })], nameless],
  ['names no Redis, but connected later', 'unknown', [down(2), listedAt(40, server())], nameless],
  ['names no Redis, but logs its errors', 'unknown', [down(2), log(9, 'READONLY'), log(9, 'READONLY', { pod: 'other' })], nameless],
  ['the upgrade removes after another fault', '', [up(2), down(61)], { second: { name: 'upgrade' }, declared: { upgraded: true } }],
  ['always crashed with a refusal', 'fails refused', [...alwaysCrashing, log(41, 'NOAUTH'), log(42, 'oops', { pod: 'b' })]],
  ['always crashed, with a refusal only at first', 'unknown', [...alwaysCrashing, log(11, 'NOAUTH')]],
  ['always crashed with a refusal, also in an unclaimed fault', 'unknown', [...alwaysCrashing, up(75, 2), crash(80, 2), log(81, 'NOAUTH')], { second: { name: 'all-delete' } }],
  ['always crashed, and lost its node too', 'unknown', [up(2), crash(10, 0, onLostNode), up(35, 1), crash(40, 1)], nodeStop],
  ['lost its node, and is back', 'works', [...stuckOnLostNode, up(90, 1)], nodeStop],
  ['lost its node, and is still booting', 'unknown', [...stuckOnLostNode, wasConnected, up(90, 1)], nodeStop],
  ['lost its node, and has no pod', 'unknown', [...stuckOnLostNode, gone(25)], nodeStop],
  ['lost its node, and keeps crashing', 'fails crashing f1', displacedLoop, nodeStop],
  ['lost its node, and is between two crashes', 'fails crashing f1', [...stuckOnLostNode, up(35, 1), up(80, 2)], nodeStop],
  ['lost its node, and outlived its crashes unseen', 'unknown', [...displacedLoop, up(45, 2)], { ...nodeStop, ...unawaited }],
  ['lost its node, and ends in order', 'unknown', [...displacedLoop, log(36, 'oops'), log(41, 'bye', { orderlyRun: 'worker-5d-a/main/1' })], nodeStop],
  ['lost its node in a release that did not wait', '', stuckOnLostNode, { ...nodeStop, ...oldRelease }],
  ['lost its node in that release, and keeps crashing', 'fails crashing f1', displacedLoop, { ...nodeStop, ...oldRelease }],
  ['lost one pod with the node for good', 'unknown', halfLost, nodeStop],
  ['lost one pod with the node, while the other is stuck', 'fails not-ready', [...halfLost, down(21, 0, podB)], nodeStop],
  ['lost one pod in an earlier fault for good', 'unknown', halfLost, { ...nodeStop, second: {} }],
  ['lost one pod in an earlier fault, and got it back', 'works', [...halfLost, up(70)], { ...nodeStop, second: {} }],
  ['lost its node in the second fault, and is back', 'works', [up(2, 0, onLostNode), down(61, 0, onLostNode), up(90, 1)], { second: nodeStop }],
  ['lost a pod that it got between the faults', 'unknown', [up(2, 0, podB), up(55, 0, onLostNode), down(61, 0, onLostNode)], { second: nodeStop }],
  ['started late, and has not outlived a crash in the fault', 'unknown', [down(2), up(80, 1)]],
  ['started late, and was scaled to zero', 'works', [down(2), up(25), gone(60)]],
  ['has one of two pods down since the first fault', 'fails not-ready', [...stuck, up(2, 0, podB)], { second: {} }],
  ['is stuck beside a Job that completed', 'fails not-ready', [[1, job('complete')], ...stuck]],
])('at the end, a workload that %s is "%s"', (_, expected, steps, given = {}) => {
  const { run, perFault } = watched(steps, given);
  const states = finalWorkloadStates(run, perFault);
  expect(said(states.flatMap(({ state, symptoms, faultId }) => [state, symptoms?.[0]?.how, faultId]))).toBe(expected);
});

test.each([
  ['oops', 1],
  ['NOAUTH', 0],
])('a stall may explain a displaced client that crashes with %s: %i', (line, count) => {
  const { run, perFault } = watched([...displacedLoop, log(41, line)], nodeStop);
  const [{ dependsOnHost, text }] = finalWorkloadStates(run, perFault);
  expect(dependsOnHost).toHaveLength(count);
  expect(text).toContain(
    'was not ready (CrashLoopBackOff), and worker-5d-a/main exited with code 1',
  );
});

const timelineOf = (steps, given = {}) =>
  timelinesOf(sketch(given, ...steps).run.events, span(20, 100))[0];
const bare = { owner: null };
const ofJob = { name: 'test-a', owner: { kind: 'Job', name: 'test' } };
const growing = { name: 'long-outage' };

// biome-ignore format: one case in each line
test.each([
  ['an unready pod that is deleted', '21-25', 0, [...stuck, gone(25)]],
  ['a pod that is reported twice', '21-25', 0, [...stuck, down(22), up(25), up(26)]],
  ['a client in an existing namespace', '21-', 0, stuck.map(([at, { pod }]) => [at, { kind: 'client-pod', pod }])],
  ['an extra pod that is unready', '', 0, [up(2), down(21, 0, podB)]],
  ['an unready pod that the fault adds', '21-', 0, [up(2), down(21, 0, podB)], growing],
  ['an added pod without a node', '', 0, [up(2), down(21, 0, { ...podB, nodeName: null })], growing],
  ['an added pod beside one that never worked', '', 0, [up(2), down(2, 0, { name: 'c' }), down(21, 0, podB)], growing],
  ['a new workload with one unready pod', '22-', 0, [up(21), down(22, 0, podB)]],
  ["a Deployment's container that ends with 0", '21-', 0, [up(2), exit(21, 0)]],
  ['a pod that succeeds', '', 0, [up(2), exit(21, 137, { phase: 'Succeeded' })]],
  ['a bare pod that ends with 0', '', 0, [up(2, 0, bare), exit(21, 0, bare)]],
  ['a bare pod with one failed container', '21-', 1, [up(2, 0, bare), exit(21, 0, { ...bare, ...containers(ended(0), ended(1)) })]],
  ['a bare pod without containers', '21-', 0, [down(21, 0, { ...bare, containers: [] })]],
  ['a restarted sidecar beside an older restart', '', 1, [up(2, 0, containers(runs(3), {})), up(21, 0, containers(runs(3), runs(1)))]],
  ['a Job whose pod runs unready', '21-25', 1, [...jobRuns, jobExits(21), [25, jobPod('test-b', unready)]]],
  ['a Job between two completions', '21-25', 1, [...jobRuns, jobExits(21), [25, jobPod('test-b')], [30, jobPod('test-b', ended(0))]]],
  ['a Job that completes after an exit', '21-25', 1, [...jobRuns, jobExits(21), [25, job('complete')]]],
  ['a Job with one failed container', '21-', 1, [...jobRuns, up(21, 0, { ...ofJob, ...containers({}, ended(1)) })]],
  ['a restarted Job with one finished container', '', 1, [...jobRuns, up(21, 0, { ...ofJob, ...containers(runs(1), ended(0)) })]],
])('%s is down in "%s", with %i exits', (_, periods, exits, steps, given = {}) => {
  const timeline = timelineOf(steps, given);
  expect(said(timeline.down.map(({ fromUs, toUs }) => `${fromUs / 1e6}-${toUs === Infinity ? '' : toUs / 1e6}`))).toBe(periods);
  expect(timeline.exits).toHaveLength(exits);
});

// A restarted container must last 1.25 times as long as the crashed run, and 5 s more.
// biome-ignore format: one case in each line
test.each([
  ['a run of 20 s', 52, [up(2), up(22, 1), up(40, 1)]],
  ['a run of 20 s and a back-off', 60, [up(2), crash(22), up(30, 1)]],
  ['a run that began after a wait for its image', 42, [[2, workerPod({ state: 'waiting' })], up(10), up(22, 1)]],
  ['a boot of 2 s, and 2 s in the fault', 32, [up(2), [4, wasConnected[1]], up(22, 1)]],
  ['a run of 4 s, with a longer one before the fault', 32, [up(2), up(18, 1), up(22, 2)]],
  ['a run of 20 s, with a short one before the fault', 52, [up(1), up(2, 1), up(22, 2)]],
  ['a pod that is gone', 27, [up(2), crash(22), gone(23)]],
  ["a Job's run", 30, [...jobRuns, jobExits(22), [25, jobPod('test-b')]]],
])('a crash after %s is outlived at %i s', (_, atS, steps) => {
  expect([atS - 0.1, atS].map((now) => isUnproven(timelineOf(steps), us(now)))).toEqual([true, false]);
});

const recycle = (more = {}) => ({
  recycles: [{ pod: 'b' }, { pod: 'worker-5d-a', container: 'main', atUs: us(23), ...more }],
});

// biome-ignore format: one case in each line
test.each([
  ['the container has since ended on purpose', false, recycle()],
  ['it did so before the crash', true, recycle({ atUs: us(21) })],
  ['another pod did so', true, recycle({ pod: 'b' })],
  ['another container did so', true, recycle({ container: 'side' })],
  ['the Job is complete', false, { job: job('complete') }],
  ['the workload is down', false, { down: [span(22, Infinity)] }],
])('a crash is still to be outlived if %s: %s', (_, expected, change) => {
  expect(isUnproven({ ...timelineOf([up(2), up(22, 1)]), ...change }, us(24))).toBe(expected);
});

// biome-ignore format: one case in each line
test.each([
  ['a restarted container exits after the recovery', true, looping],
  ['it exits before the recovery', false, [up(2), up(21, 1), crash(25, 1)]],
  ['it exits once in each fault', false, [up(2), up(21, 1), crash(75, 1)], { second: {} }],
  ['two pods exit once', false, [...inBackOff, crash(40, 0, podB)]],
  ['two containers exit once', false, [...inBackOff, up(40, 0, containers(runs(1), runs(1)))]],
])('it is a crash loop if %s: %s', (_, expected, steps, given = {}) => {
  expect(crashedAgain(timelineOf(steps, given), us(30))).toBe(expected);
});

// biome-ignore format: one case in each line
test.each([
  ['again during the wait', true, [...stuck, up(25), down(52)]],
  ['first during the wait', false, [up(2), down(52)]],
  ['again after the wait', false, [...stuck, up(25), down(60)]],
])('a pod that is down %s has missed the deadline: %s', (_, expected, steps) => {
  expect(missedDeadline(timelineOf(steps), { deadlineUs: us(50), atUs: us(55) })).toBe(expected);
});

const atMaster = listedAt(30, server());

// biome-ignore format: one case in each line
test.each([
  ['worked at the master', true, [atMaster]],
  ['was connected only before the fault', false, [listedAt(10, server())]],
  ['was connected before the release', true, [atMaster, [32, { kind: 'fault', stage: 'release', targets: [] }]]],
  ['was listed only as the baseline of a fault', false, [[21, wasConnected[1]]]],
  ['was connected to a replica', false, [listedAt(30, server(1, { role: 'replica' }))]],
  ['had just connected', false, [listedAt(38, server())]],
  ['may not be the connected pod', false, [atMaster, up(2, 0, podB)]],
  ['is the only pod left', true, [atMaster, up(2, 0, podB), gone(25, 'b')]],
  ['became unready first', false, [atMaster, down(38)]],
  ['did not end in order', false, [atMaster], 'b/main/0'],
])('a container that %s has ended on purpose: %s', (_, expected, steps, orderlyRun = 'worker-5d-a/main/0') => {
  const { run } = sketch({ steps }, up(2), exit(40, 0), log(41, 'bye', { orderlyRun }));
  expect(recycledRuns(run.events).size).toBe(Number(expected));
});

// biome-ignore format: one case in each line
test.each([
  ['only that container is unready', true, [unready, {}]],
  ['another is unready too', false, [unready, unready]],
  ['none is unready', false, [{}, {}]],
])('an end on purpose explains an unready pod if %s: %s', (_, expected, states) => {
  expect(isRecycling({ uid: 'a', ...containers(...states) }, new Set(['a/main/0']))).toBe(expected);
});

const underLoad = [
  [1, { kind: 'app', service: 'web' }],
  [1, { kind: 'endpoint', service: 'web', addresses: ['10.0.9.1'] }],
];
const jobDone = [...jobRuns, [40, job('complete')]];

// biome-ignore format: one case in each line
test.each([
  ['two survivors', `pass ${worker} Job/test`, /^2 workloads survived$/, [up(1), ...jobDone]],
  ['an unconnected survivor', `pass ${worker} Job/test`, /survived, but Deployment.worker was never seen/, [up(1), ...jobDone, jobSeen]],
  ['a restart', `pass ${worker} workload-restarted`, /exited 1 time and was ready again$/, [up(2), up(21, 1)]],
  ['a new workload', `pass ${worker}`, /became ready$/, [up(21)], added],
  ['an end on purpose', `pass ${worker}`, /worker worked until it ended on purpose$/, [up(2), atMaster, up(40, 1), log(41, 'bye', { orderlyRun: 'worker-5d-a/main/0' })]],
  ['a survivor and one that is left out', `pass ${worker}`, /stayed ready$/, [up(2), [2, job('failed')]]],
  ['a failure and a survivor', `fail ${worker}`, /was not over$/, [...inBackOff, ...jobDone]],
  ['two failures', `fail ${worker} Job/test`, /Job.test did not survive either$/, [...stuck, ...jobFails]],
  ['a stall', `inconclusive stall starved ${worker}`, /stall/, stuck, stalled],
  ['a stall and an unfinished Job', `inconclusive unobserved ${worker} Job/test`, /also undecided: Job.test$/, [...stuck, ...jobRuns], stalled],
  ['a restart of the app under load', `pass ${worker}`, /ready again$/, [up(2), up(21, 1), ...underLoad]],
  ['a restart beside one of that app', `pass ${worker} workload-restarted`, /ready again$/, [up(2, 0, ofOther), up(21, 1, ofOther), up(2), up(22, 1), ...underLoad]],
])('the finding for %s is "%s"', (_, expected, text, steps, given = {}) => {
  const [{ verdict, doubt, starved, subjects, risks, observed }] = survivesFindings(watched(steps, given));
  expect(said(verdict, doubt, starved && 'starved', subjects.map(({ name }) => name), risks.map(({ id }) => id))).toBe(expected);
  expect(observed).toMatch(text);
});

test('a finding quotes only the log of the container that failed in its fault', () => {
  const others = [{ pod: 'b' }, { container: 'side' }, { faultId: 'f2' }].map((of) =>
    log(42, 'other', of),
  );
  const evidenceOf = (steps) =>
    survivesFindings(watched([...steps, log(41, 'own'), ...others]))[0].evidence;
  expect(evidenceOf(looping)).toContain('worker-5d-a: own');
  expect(evidenceOf([up(2), up(21, 1)])).not.toContain('worker-5d-a: own');
});

const only = (name, more = {}) => ({
  recorded: { workloads: [{ name, names: 'Service redis', ...more }] },
});
const unnamed = only(worker, { names: null });

// biome-ignore format: one case in each line
test.each([
  ['a judged workload', '', [up(2)], only(worker)],
  ['one that lost some pods with the node', 'displaced', halfLost, { ...only(worker), ...nodeStop }],
  ['a client that never started', 'down-before', [down(2)], only(worker)],
  ['an unrelated workload', 'unrelated', [down(1, 0, ofOther), up(2), up(98, 1)], unnamed],
  ['an unrelated one that is down', 'unrelated-down', stuck, unnamed],
  ['an unrelated one between two crashes', 'unrelated-down', [...looping, up(98, 2)], unnamed],
  ['an unrelated one that outlived its crashes', 'unrelated', [...looping, up(45, 2)], unnamed],
  ['one that connected only later', 'no-baseline', [up(2), atMaster], unnamed],
  ['an unrelated Job that fails', 'unrelated', [...jobRuns, jobExits(21)], only('Job/test', { names: null })],
  ['a Job that had completed', '', [[2, job('complete')]], only('Job/test')],
  ['a CronJob that never ran', 'idle-job', [up(2)], {}],
  ['a CronJob that ran', '', [up(2), ...scheduled(40, 'complete')], {}],
  ["a CronJob of Redis's own", '', [], only('CronJob/cron', { supportsRedis: true })],
])('%s is listed as not judged: "%s"', (_, expected, steps, given) => {
  expect(said(workloadExemptions(watched(steps, given)).map(({ type }) => type))).toBe(expected);
});

const inFault = (verdict, more = {}) => ({ id: 'app-survives', faultId: 'f1', verdict, ...more });
const atEnd = (names = [worker], more = {}) => ({
  id: 'app-survives',
  verdict: 'fail',
  observed: 'down at the end',
  subjects: names.map((name) => ({ kind: 'workload', name })),
  ...more,
});

// biome-ignore format: one case in each line
test.each([
  ['a failure', 'fail', /^was still down.*not ready$/, stuck, [inFault('inconclusive', { id: 'promotion' }), inFault('fail'), atEnd()]],
  ['an expected failure', 'fail', /\(expected\)$/, stuck, [inFault('fail', { expectedRed: true })]],
  ['a failure that a stall explains', 'inconclusive', /host stalled$/, stuck, [inFault('inconclusive', { starved: true })]],
  ['a repeated fault', null, /another attempt/, stuck, [inFault('fail', { faultId: 'f2' })]],
  ['a doubt', 'inconclusive', /watching it$/, [up(2), down(99)], [inFault('inconclusive')]],
  ['a failure at the end', 'fail', /^down at the end$/, [up(2)], [atEnd()]],
  ['an exempt failure at the end', 'fail', /^down at the end$/, [down(2)], [atEnd()]],
  ['findings about others', 'pass', /^stayed ready$/, [up(2)], [atEnd(['x']), atEnd([worker, 'x']), atEnd([worker], { id: 'routes-kept' }), atEnd([worker], { verdict: 'pass' })]],
  ['two calm faults', 'pass', /^stayed ready$/, [up(2)], [], { second: {} }],
  ['a longer downtime in the second fault', 'pass', /^f2: /, [...stuck, up(22), down(61), up(65)], [], { second: {} }],
  ['an exit in the second fault', 'pass', /^f2: exited/, [...stuck, wasConnected, up(22), up(61, 1)], [], { second: {} }],
  ['a failure in the second fault', 'fail', /^f2: /, [up(2), up(21, 1), down(61, 1)], [inFault('fail', { faultId: 'f2' })], { second: {} }],
])("a workload's row after %s says %s", (_, verdict, reason, steps, findings, given = {}) => {
  const notJudged = [{ type: 'work-unseen', subject: { name: 'x' } }, { type: 'displaced', subject: { name: worker } }];
  const rows = workloadResults(watched(steps, { ...only(worker), ...given }), findings, notJudged);
  expect(rows).toMatchObject([{ verdict, reason: expect.stringMatching(reason) }]);
});

test.each([
  ['long-outage', 2000],
  ['master-delete', 4000],
])(
  "after %s, a workload's outage of %i ms leaves out only a pod that the run added",
  (name, outageMs) => {
    const steps = [up(1, 0, ofOther), ...stuck, down(22, 0, podB), gone(23), up(25, 0, podB)];
    expect(workloadResults(watched(steps, { ...only(worker), name }), [])).toMatchObject([
      { notReadyMs: 4000, outageMs },
    ]);
  },
);

const probes = [
  ['q', 'other'],
  ['p', 'worker'],
].map(([name, of]) => ({
  name,
  everyMs: 1000,
  outageBudgetMs: null,
  target: { kind: 'exec', workload: `deployment/${of}` },
}));
const repeats = (more = {}) => [
  55,
  { kind: 'workload-repeats', workload: worker, pod: 'a', lines: ['later'], ...more },
];

// biome-ignore format: one case in each line
test.each([
  ['is back', 'works', 1, [up(1, 0, ofOther), repeats({ isBrief: true, workload: 'x' })]],
  ['is not back', 'works work-unseen', 0, [up(1, 0, ofOther), repeats({ workload: 'x' })]],
  ['is not back, and repeats a line', 'unknown', 0, [up(1, 0, ofOther), repeats()]],
  ['is down', 'fails', 0, [down(21)]],
  ['is down, and repeats a line', 'fails', 0, [down(21), repeats()]],
  ['is not back, but has a probe', 'works', 0, [[9, { kind: 'probe-tries', probe: 'p', tries: [{ startUs: 0, endUs: 1, outcome: 'ok' }] }]]],
  ['is back after it repeated a line', 'works', 1, [repeats()]],
])('the proof of work of a client that %s is "%s"', (_, expected, pods, steps) => {
  const { run, perFault } = watched([up(2), wasConnected, listedAt(56, server(pods)), ...steps], { recorded: { needsProof: true }, plan: { probes } });
  const { state } = unlessStuck(run, finalWorkloadStates(run, perFault)[0], []);
  expect(said(state, unprovenClients(run, perFault, undefined).map(({ type }) => type))).toBe(expected);
});

// biome-ignore format: one case in each line
test.each([
  ['was seen connected', 17, [up(2), listedBefore(server())]],
  ['was listed while no container ran', Infinity, [crash(2), listedBefore(server())]],
  ['crashed in an earlier fault', 19, [up(2), crash(21)]],
  ['crashed before any fault', Infinity, [up(2), crash(10)]],
])('a workload that %s boots in at most %d s', (_, bootS, steps) => {
  expect(timelinesOf(sketch({}, ...steps).run.events, span(60, 100))[0].bootUs).toBe(us(bootS));
});
