/** The procedure of a run. */
import { loneSentinels } from '../fault/companions.ts';
import { attemptId } from '../model/event/fault.ts';
import type { PhaseName } from '../model/event/lifecycle.ts';
import { overlappingNumbers } from '../model/fault-step.ts';
import type { Expectation } from '../topology/topology.ts';
import type { Applications } from './applications/side-by-side.ts';
import { watchApplications } from './applications/watch-applications.ts';
import { assertExisting } from './assert-existing.ts';
import { watchOnly } from './assert-only.ts';
import { type Clients, startClients } from './clients/clients.ts';
import { openLibraryClient } from './clients/library-client.ts';
import { type ConsumerWatch, watchConsumers } from './consumers/watch-consumers.ts';
import { NoFaultTarget, type RunContext, SetupBroken, type TopologyContext } from './context.ts';
import { startChurn } from './data/churn.ts';
import { emptyDataSet, fillDataSet } from './data/fill.ts';
import { watchTransfers } from './data/transfers.ts';
import { verifyDataSet } from './data/verify.ts';
import { recordServers } from './evidence/around-fault.ts';
import { audit } from './evidence/audit.ts';
import { keepLogsBeforeFault } from './evidence/collect-logs.ts';
import { recordDeniedHello } from './evidence/denied-hello.ts';
import { recordKeyspaces, takeControlSamples } from './evidence/keyspace.ts';
import { campaign } from './fault/campaign.ts';
import { runDrillJob } from './fault/drill-job.ts';
import { restartRestored } from './fault/drill-restart.ts';
import { followFault } from './fault/follow-fault.ts';
import { addElection, recordElectionDue } from './fault/force-election.ts';
import { aimFault } from './fault/inject/inject.ts';
import { refuseDataLoss } from './fault/inject/only-copy.ts';
import { beginsJointGroup, followJointGroup } from './fault/joint-group.ts';
import { startJudge } from './fault/judge/judge.ts';
import { awaitStable } from './fault/recovery/after-handover.ts';
import { awaitApplications } from './fault/recovery/await-applications.ts';
import { extendObservation } from './fault/recovery/extend-observation.ts';
import { awaitLivenessProbes, beginProbeCounting } from './fault/recovery/liveness-probes.ts';
import {
  hasFailedSoFar,
  repeatMissedReturn,
  repeatUndecided,
  undecidedSoFar,
} from './fault/repeat.ts';
import { currentExpectation } from './fault/rollout/applied-upgrade.ts';
import { awaitRecovery } from './fault/rollout/await-rollout.ts';
import { moveMasterFirst, preferringFirstPod } from './fault/rollout/move-master.ts';
import { ownProxy, refuseForeignSentinels } from './find/foreign-servers.ts';
import { refuseUnjoinedSetups } from './find/multiple-setups.ts';
import { chooseKeys, type RunKeys } from './keys.ts';
import { readyAfterForming } from './load/apps-after-forming.ts';
import { awaitAcknowledgedLoad, steadyLoad } from './load/load.ts';
import { openWorkload } from './load/open-workload.ts';
import { plainClients } from './load/plain-clients.ts';
import type { Load } from './load/recorded-load.ts';
import { awaitOperatorServices, recordDeadServices } from './load/refusing-services.ts';
import { prepareKeyRemoval, removeOwnKeys } from './load/remove-keys.ts';
import { endingOnOutsideMaster, type OutsideWatch } from './outside/outside-master.ts';
import { phase } from './phase.ts';
import { measureRates } from './profile/measure-rates.ts';
import { recordProfiles } from './profile/record-profiles.ts';
import { type RouteWatch, tryRoutes } from './routes/try-routes.ts';
import { connect } from './setup/start/connect.ts';
import { deploy, watchAndObserve } from './setup/start/deploy.ts';
import { form } from './setup/start/form.ts';
import { throwIfInfrastructureFailed } from './setup/start/infrastructure-failure.ts';
import { recordPlacement } from './setup/start/placement.ts';
import { awaitOtherPods, awaitRedisPods } from './setup/start/ready.ts';
import { awaitHealthy, awaitSettled, awaitSteadyPods } from './setup/start/settle.ts';
import { announceFaults } from './watch/announce-faults.ts';
import { dialAnnounced } from './watch/announced.ts';
import { possibleTiltMs, recoveryTimeoutMs } from './watch/fault-timing.ts';
import { endingOnUnpullableImage } from './watch/unpullable-images.ts';

/**
 * The whole job, from an empty cluster to the evidence. Each step is recorded as a phase. A step
 * that finds the set-up broken ends the scenario early, and what was seen until then is judged.
 */
export function runScenario(context: RunContext): Promise<void> {
  return endingOnUnpullableImage(context, runPhases);
}

async function runPhases(context: RunContext): Promise<void> {
  using _judge = context.plan.faults.assertOnly ? null : startJudge(context);
  await phase(context, 'deploy', () => deploy(context));
  await using watching = await watchAndObserve(context);
  if (context.plan.setup.existing && context.plan.faults.assertOnly) {
    await assertExisting(context, watching);
    return;
  }
  await endingOnOutsideMaster(context, watching, testDeployed);
}

async function testDeployed(context: RunContext, watching: OutsideWatch): Promise<void> {
  await phase(context, 'ready', async () => {
    await awaitRedisPods(context);
    await context.installation?.finished();
  });
  const observed = await phase(context, 'connect', () => connect(watching));
  using _dialling = dialAnnounced(observed, watching.isOutside);
  const diagnoseStart = async (error: unknown): Promise<never> => {
    if (!(error instanceof SetupBroken)) throw error;
    refuseForeignSentinels(observed);
    await recordDeniedHello(observed);
    throw error;
  };
  const formedBy = await phase(context, 'form', () => form(observed)).catch((error: unknown) => {
    // A set-up that forms itself shows only now whether it is several.
    if (error instanceof SetupBroken) refuseUnjoinedSetups(observed);
    return diagnoseStart(error);
  });
  const expectation = await phase(context, 'settle', () => awaitSettled(observed)).catch(
    diagnoseStart,
  );
  // The load goes wherever the servers and Sentinels point.
  await watching.check?.();
  await awaitOperatorServices(observed);
  await recordPlacement(observed, formedBy === 'tool' ? 'tool' : 'set-up');
  if (context.plan.faults.assertOnly) {
    if (context.triesRoutes) {
      await (formedBy === 'tool' ? readyAfterForming(observed) : awaitOtherPods(observed));
      await tryRoutes(observed, expectation);
    }
    await recordDeadServices(observed);
    await phase(context, 'window', () => watchOnly(observed, expectation));
    await recordProfiles(observed, 'before', null);
    await measureRates(observed);
    return;
  }
  await refuseDataLoss(observed);
  const proxy = await ownProxy(observed);
  await prepareKeyRemoval(observed);
  const session = await phase(context, 'page', () => openWorkload(observed, formedBy === 'tool'));
  const keys = chooseKeys(observed, session, plainClients(observed, expectation, proxy));
  const data = emptyDataSet(observed);
  let audited = false;

  try {
    const routes = await tryRoutes(observed, expectation, keys.clients);
    await using clients = startClients(
      observed,
      (context.clients ?? []).map(
        (client) => (signal) => openLibraryClient({ ...observed, signal }, client, keys),
      ),
    );
    await using applications = watchApplications(observed);
    await takeControlSamples(observed);
    // After the search for the app's counter, which scans every key, and before the canaries: a
    // server that still has its canary must then have the data set too.
    await phase(context, 'fill', () => fillDataSet(observed, data, keys));
    await context.provider.syncDisks?.(context.signal);
    // The load is drained before the keys are removed, or requests in flight would recreate them.
    await using load = await phase(context, 'load-before', async () => {
      await clients.startLoad();
      return {
        ...(await steadyLoad(observed, keys, session, routes?.requests)),
        ofClients: clients.acknowledged,
      };
    });
    await takeControlSamples(observed);
    await using churn = startChurn(observed, data);
    const verify: VerifyData = async (faultId, recovered) => {
      if (data.every(({ blocks }) => blocks.length === 0)) return;
      const read = () => verifyDataSet(observed, data, churn.log, { faultId, recovered });
      await phase(observed, 'verify', () => churn.paused(read), faultId);
      // A cache goes on evicting while its keys are read.
      await recordKeyspaces(observed, 'verified', faultId);
    };
    const consumers = watchConsumers(observed);
    const during = { keys, load, expectation, clients, applications, consumers, routes };
    await injectFaults(observed, during, verify, load.contradiction);
    await consumers.finish();
    await applications.finish();
    await phase(context, 'drain', () => Promise.all([load.drain(), clients.drain()]));
    await phase(context, 'audit', () =>
      Promise.all([audit(observed, keys, session, load.acknowledged), clients.readFinal()]),
    );
    audited = true;
    await measureRates(observed);
  } finally {
    try {
      // Every watcher and writer has stopped by now, and the canaries are still there.
      if (audited) await restartRestored(observed, keys);
    } finally {
      await removeOwnKeys(observed, keys, data, audited);
    }
  }
}

interface UnderLoad {
  readonly keys: RunKeys;
  readonly load: Load;
  readonly expectation: Expectation;
  readonly clients: Clients;
  readonly applications: Applications;
  readonly consumers: ConsumerWatch;
  readonly routes: RouteWatch | undefined;
}

type VerifyData = (faultId: string, recovered: boolean) => Promise<void>;

/** A set-up that has recovered may look unhealthy for a moment on a busy host, ms. */
const healthyAgainMs = 10_000;

/** The faults of the plan, and then once more those that stayed undecided. */
async function injectFaults(
  context: TopologyContext,
  during: UnderLoad,
  verify: VerifyData,
  contradiction: () => string | null,
): Promise<void> {
  const { keys, expectation } = during;
  const isHealthy = () =>
    awaitHealthy(context, currentExpectation(context, expectation), 0, healthyAgainMs);
  const obstacleOf = (violation: () => Promise<string | null>) => async () =>
    (await violation()) ?? ((await isHealthy()) ? null : 'the set-up is not healthy again');
  const injectAlone = (number: number) => failover(context, during, number, verify);
  const inject = async (number: number) => {
    await moveMasterFirst(context, number, { deleteMaster: injectAlone, isHealthy });
    await injectAlone(number);
  };
  const pods = loneSentinels(context.recorder.world).map(({ pod }) => pod);
  if (pods.length > 0) context.recorder.record({ kind: 'sentinel-pods', pods });
  recordElectionDue(context);
  using _announcing = announceFaults(context);
  await campaign(context, {
    failover: inject,
    contradiction,
    hasFailed: () => hasFailedSoFar(context),
    afterFault: (violation) =>
      repeatMissedReturn(context, { obstacle: obstacleOf(violation), failover: inject }),
    extend: () => addElection(context),
    afterPlanned: (violation) =>
      repeatUndecided(context, {
        undecided: () => undecidedSoFar(context),
        obstacle: obstacleOf(violation),
        targets: (number) => aimFault(context, keys, number, expectation).targets,
        failover: inject,
      }),
  });
}

/**
 * One fault from beginning to end, with those that overlap it: snapshot, inject, watch, release the
 * holds, wait until the set-up is healthy again, and confirm that it stays so.
 */
async function failover(
  context: TopologyContext,
  during: UnderLoad,
  number: number,
  verify: VerifyData,
): Promise<void> {
  const { load, expectation, clients, applications, consumers } = during;
  const faultId = attemptId(context.recorder.events, number);
  const step = <T>(name: PhaseName, action: () => Promise<T>) =>
    phase(context, name, action, faultId);
  const record = async (when: 'before' | 'after', numbers: readonly number[]) => {
    for (const one of numbers) {
      const id = attemptId(context.recorder.events, one);
      await phase(context, 'snapshot', () => recordServers(context, when, id), id);
    }
  };

  await Promise.all([clients.beforeFault(), applications.beforeFault(faultId)]);
  await awaitLivenessProbes(context, faultId);
  if (faultId === 'f1') await awaitSteadyPods(context); // a probe may have had a server killed meanwhile
  if (!(await runDrillJob(context, 'backup', { number, faultId }))) {
    throw new NoFaultTarget('the backup did not complete');
  }
  const numbers = [number, ...overlappingNumbers(context.plan.faults, number)];
  await consumers.beforeFault(faultId);
  using logs = await keepLogsBeforeFault(context, faultId);
  await record('before', numbers);
  using _transfers = watchTransfers(context);
  const isJoint = beginsJointGroup(context, number);
  const follow = isJoint ? followJointGroup : followFault;
  const { faults, refused } = await preferringFirstPod(context, number, () =>
    follow(context, during, number),
  );
  if (refused) {
    context.recorder.record({
      kind: 'not-injected',
      number: number + faults.length,
      reason: refused.message,
    });
  }
  await runDrillJob(context, 'restore', { number, faultId });
  const targets = faults.flatMap((fault) => fault.targets);
  const [{ timing, injectedUs }] = faults;
  const healedUs = context.recorder.nowUs();
  const deadlineMs =
    recoveryTimeoutMs(context, { timing, targets }, isJoint) + possibleTiltMs(faults);
  const expected = currentExpectation(context, expectation);
  const healed = { faultId, injectedUs, healedUs, deadlineMs };
  let recovered = false;
  if (await step('recover', () => awaitRecovery(context, faults[0], expected, deadlineMs))) {
    const [stayed] = await step('window', async () => {
      const results = await Promise.all([
        awaitStable(context, faults[0], expected, deadlineMs),
        awaitAcknowledgedLoad(context, load),
        awaitApplications(context, applications, faults[0], healed),
        beginProbeCounting(context),
      ]);
      // These deadlines count from the injection, so the waits above have used part of them.
      await Promise.all([clients.afterFault(healed), applications.afterFault(healed)]);
      if (results[0]) await during.routes?.afterRecovery(healed);
      return results;
    });
    recovered = stayed;
    if (!stayed) await throwIfInfrastructureFailed(context);
    await consumers.afterRecovery(targets, deadlineMs);
    const victims = targets.map(({ uid }) => uid);
    await awaitLivenessProbes(context, faultId, victims);
    if (stayed) await extendObservation(context, load);
  } else {
    await throwIfInfrastructureFailed(context);
    await Promise.all([clients.afterFault(healed), applications.afterFault(healed)]);
  }
  context.state.isUnrecovered = !recovered;
  await record('after', numbers);
  await logs.recordTrouble(recovered);
  await verify(faultId, recovered);
  if (refused) throw refused;
}
