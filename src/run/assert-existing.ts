import { assertOnlyWindowMs, steadyMs } from '../expectations/observation-windows.ts';
import { DeadlineError } from '../model/errors.ts';
import type { NodeView } from '../model/view.ts';
import { missingPods } from '../source/parts/wanted-pods.ts';
import { livePods } from '../topology/state.ts';
import {
  type ObservedContext,
  type RunContext,
  SetupBroken,
  type TopologyContext,
} from './context.ts';
import { probeUnauthenticated } from './fault/recovery/auth-probe.ts';
import { findHiddenSentinels, probeOtherPorts, refuseProxies } from './find/ask-servers.ts';
import { refuseCrowdedPods } from './find/crowded-pods.ts';
import { discoveredServersText } from './find/found-text.ts';
import { refuseUnjoinedSetups } from './find/multiple-setups.ts';
import { phase } from './phase.ts';
import { measureRates } from './profile/measure-rates.ts';
import { recordProfiles } from './profile/record-profiles.ts';
import type { Watching } from './setup/start/deploy.ts';
import { detectTopology } from './setup/start/detect-topology.ts';
import { recordPlacement } from './setup/start/placement.ts';
import { awaitHealthy, awaitSteadyPods } from './setup/start/settle.ts';
import { refusedByMesh, refusedLogin, whyUnobservable } from './setup/start/unobservable.ts';
import { dialAnnounced } from './watch/announced.ts';
import { waitExcludingStalls } from './watch/stall-aware-wait.ts';
import { sentinelServers } from './watch/world.ts';

/** How long a running server may take to answer. The checks report those that do not. */
const answerTimeoutMs = 5000;
/** How long the observer may take to ask every server once. */
const firstPollTimeoutMs = 30_000;

/**
 * Observes an existing set-up for some seconds and changes nothing. It has had time to start, so
 * the run does not wait for it to become healthy: each check judges the current state.
 */
export async function assertExisting(context: RunContext, watching: Watching): Promise<void> {
  const observed = await phase(context, 'connect', async () => {
    const seen = await watching.connectObserver();
    await awaitAllPolled(seen);
    if (await findHiddenSentinels(seen)) await awaitAllPolled(seen);
    await refuseProxies(seen);
    await refuseCrowdedPods(seen)();
    refuseUnjoinedSetups(seen);
    const topology = await detectTopology(seen);
    seen.progress.say(discoveredServersText(seen, topology));
    await recordPlacement(seen, 'set-up');
    return { ...seen, topology };
  });
  using _dialling = dialAnnounced(observed);
  await phase(context, 'window', async () => {
    await Promise.all([observeWindow(observed), probeUnauthenticated(observed, 'before', null)]);
    for (const message of missingPods(context.setup, context.recorder.world)) {
      context.recorder.record({
        kind: 'broken',
        message,
        failure: { kind: 'defect', symptoms: [] },
      });
    }
  });
  await recordProfiles(observed, 'before', null);
  await measureRates(observed);
}

/** Observes until the set-up has been healthy for the whole window, or the deadline has passed. */
async function observeWindow(context: TopologyContext): Promise<void> {
  const expectation = context.topology.expect(context.recorder.world);
  await awaitHealthy(
    context,
    expectation,
    assertOnlyWindowMs + marginMs,
    assertOnlyWindowMs + marginMs,
  );
  await awaitSteadyPods(context, steadyMs).catch((error: unknown) => {
    if (!(error instanceof SetupBroken)) throw error; // the checks report which pod is not ready
  });
}

/** Allows for the last event being slightly older than now. */
const marginMs = 500;

/**
 * Waits until every server has answered or has had enough time to.
 * @throws UsageError or InfrastructureError naming the missing login, when all servers refuse ours;
 * SetupBroken when none answers
 */
async function awaitAllPolled(context: ObservedContext): Promise<void> {
  const { recorder } = context;
  const silent = (isSilent: (view: NodeView | undefined) => boolean) => {
    const { views, sentinels } = recorder.world;
    return [
      ...livePods(recorder.world).filter(
        ({ uid, ips }) => ips.length > 0 && isSilent(views.get(uid)),
      ),
      ...sentinelServers(context).filter(({ uid }) => isSilent(sentinels.get(uid))),
    ];
  };
  // An observer that has had no CPU yet says nothing about the servers.
  const first = {
    what: 'the observer to poll every Redis server',
    timeoutMs: firstPollTimeoutMs,
    everyMs: 20,
  };
  await waitExcludingStalls(context, first, () =>
    recorder.world.pods.size > 0 && silent((view) => view === undefined).length === 0
      ? { done: true, value: undefined }
      : { done: false, seen: `${silent((view) => view === undefined).length} not polled yet` },
  );
  const tryOtherPorts = probeOtherPorts(context);
  const wait = { what: 'the Redis servers to answer', timeoutMs: answerTimeoutMs, everyMs: 20 };
  await waitExcludingStalls(context, wait, async () => {
    await tryOtherPorts();
    const left = silent((view) => view?.status !== 'ok');
    return left.length === 0
      ? { done: true, value: undefined }
      : { done: false, seen: `${left.length} without an answer` };
  }).catch(async (error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    const refused = refusedLogin(context) ?? (await refusedByMesh(context));
    if (refused !== null) throw refused;
    const answers = [...recorder.world.views.values()].some(({ server }) => server !== null);
    if (!answers) throw await whyUnobservable(context, error);
  });
}
