import type { PhaseName } from '../model/event/course.ts';
import { faultId as faultIdOf, overlapping } from '../model/fault-step.ts';
import type { Expectation } from '../topology/topology.ts';
import { watchOnly } from './assert-only.ts';
import { recordServers } from './evidence/around-fault.ts';
import { audit } from './evidence/audit.ts';
import { keepLogsBeforeFault } from './evidence/collect-logs.ts';
import { campaign } from './fault/campaign.ts';
import { recoveryTimeoutMs } from './fault/fault-timing.ts';
import { followFault } from './fault/follow-fault.ts';
import { livenessAnswered } from './fault/liveness-answered.ts';
import { refuseSeveralNow } from './find/several.ts';
import { ownProxy, refuseOthersSentinels } from './find/strangers.ts';
import { appPage } from './load/app-page.ts';
import { chooseKeys, type RunKeys } from './load/keys.ts';
import { acknowledgeEnough } from './load/load.ts';
import { removeOwnKeys } from './load/own-keys.ts';
import { plainClients } from './load/plain-clients.ts';
import type { Load } from './load/recorded-load.ts';
import { steadyLoad } from './load/steady-load.ts';
import { lookAtExisting } from './look.ts';
import { phase } from './phase.ts';
import { throwClusterTrouble } from './setup/start/cluster-trouble.ts';
import { connect } from './setup/start/connect.ts';
import { deploy, watchAndObserve } from './setup/start/deploy.ts';
import { form } from './setup/start/form.ts';
import { redisStarted } from './setup/start/ready.ts';
import { green, settled, steady } from './setup/start/settle.ts';
import { type ObservedStage, SetupBroken, type Stage } from './stage.ts';
import { dialAnnounced } from './watch/announced.ts';

/**
 * The whole job, from an empty cluster to the evidence. Each step is recorded as a phase. A step
 * that finds the set-up broken ends the story early, and what was seen until then is judged.
 */
export async function tellStory(stage: Stage): Promise<void> {
  await phase(stage, 'deploy', () => deploy(stage));
  await using watching = await watchAndObserve(stage);
  if (stage.plan.setup.existing && stage.plan.faults.assertOnly) {
    await lookAtExisting(stage, watching);
    return;
  }

  await phase(stage, 'ready', () => redisStarted(stage));
  const observed = await phase(stage, 'connect', () => connect(watching));
  using _dialling = dialAnnounced(observed);
  const blameSelector = (error: unknown): never => {
    if (error instanceof SetupBroken) refuseOthersSentinels(observed);
    throw error;
  };
  const formedBy = await phase(stage, 'form', () => form(observed)).catch((error: unknown) => {
    // A set-up that forms itself shows only now whether it is several.
    if (error instanceof SetupBroken) refuseSeveralNow(observed);
    return blameSelector(error);
  });
  const expectation = await phase(stage, 'settle', () => settled(observed)).catch(blameSelector);
  if (stage.plan.faults.assertOnly) {
    await phase(stage, 'window', () => watchOnly(observed, expectation));
    return;
  }
  const proxy = await ownProxy(observed);
  const page = await phase(stage, 'page', () => appPage(observed, formedBy === 'tool'));
  const { topology, recorder, setup, runId } = observed;
  const given = { own: setup.app.own, key: page.key };
  const keys = {
    ...chooseKeys({ topology, world: recorder.world }, runId, setup.shipped, given),
    clients: plainClients(observed, expectation, proxy),
  };

  try {
    // It is drained before the keys are removed: what is still under way would make them again.
    await using load = await phase(stage, 'load-before', () => steadyLoad(observed, keys, page));
    await campaign(observed, {
      failover: (number) => failover(observed, keys, load, expectation, number),
      contradiction: load.contradiction,
    });
    await phase(stage, 'drain', () => load.drain());
    await phase(stage, 'audit', () => audit(observed, keys, load.acknowledged));
  } finally {
    await removeOwnKeys(observed, keys);
  }
}

/**
 * One fault from beginning to end, with those that overlap it: snapshot, inject, watch, release the
 * holds, wait until all is green again, and see that it stays green.
 */
async function failover(
  stage: ObservedStage,
  keys: RunKeys,
  load: Load,
  expectation: Expectation,
  number: number,
): Promise<void> {
  const faultId = faultIdOf(number);
  const step = <T>(name: PhaseName, deed: () => Promise<T>) => phase(stage, name, deed, faultId);
  const record = async (when: 'before' | 'after', numbers: readonly number[]) => {
    for (const one of numbers) {
      const id = faultIdOf(one);
      await phase(stage, 'snapshot', () => recordServers(stage, when, id), id);
    }
  };

  await livenessAnswered(stage, faultId);
  if (number === 1) await steady(stage); // a probe may have had a server killed meanwhile
  const numbers = [number, ...overlapping(stage.plan.faults, number)];
  using _logs = await keepLogsBeforeFault(stage, faultId);
  await record('before', numbers);
  const { faults, refused } = await followFault(stage, { keys, load, expectation }, number);
  const targets = faults.flatMap((fault) => fault.targets);
  const [{ timing }] = faults;
  const deadlineMs = recoveryTimeoutMs(stage, { timing, targets });
  if (await step('recover', () => green(stage, expectation, 0, deadlineMs))) {
    const [stayed] = await step('window', () =>
      Promise.all([
        green(stage, expectation, timing.stableMs, deadlineMs),
        acknowledgeEnough(stage, load),
      ]),
    );
    if (!stayed) await throwClusterTrouble(stage);
    const victims = targets.map(({ uid }) => uid);
    await livenessAnswered(stage, faultId, victims);
  } else await throwClusterTrouble(stage);
  await record('after', numbers.slice(0, faults.length));
  if (refused) throw refused;
}
