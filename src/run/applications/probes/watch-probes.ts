import { servedAgainMs } from '../../../expectations/outage-budget.ts';
import { firstSuccessUs } from '../../../expectations/steady-tries.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import { podState } from '../../../kube/pod-state.ts';
import type { ProbePlan } from '../../../model/application/probes/probe.ts';
import { stepsOf } from '../../../model/fault-step.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { containerOf } from '../../../source/probe-targets.ts';
import type { RunContext, TopologyContext } from '../../context.ts';
import { podIdOf, probeContainer } from '../../setup/harness/probe-objects.ts';
import { showWait } from '../../watch/shown-wait.ts';
import type { ApplicationWatcher } from '../watcher.ts';
import { findOwnPod } from './own-pod.ts';
import { isUndecided, triesTakeUs, worksSince } from './recovery.ts';
import { commandTries, readyPodsOf, workloadPods } from './try-command.ts';
import { type LoopContext, startTryLoop, type Trier, type TryLoop } from './try-loop.ts';
import { tryTimeoutMs } from './try-timeout.ts';
import { urlTries } from './try-url.ts';

/** Tries the plan's probes from now until the final waits are over. */
export function watchProbes(context: TopologyContext): ApplicationWatcher | null {
  const { probes = [] } = context.plan;
  if (probes.length === 0) return null;
  const { fromBase = false } = context.plan.faults;
  const { objects, upgrade } = context.setup;
  // A pull request's probes may name what only its own set-up has.
  const added = fromBase ? (upgrade?.objects ?? []) : [];
  const probed = { ...context, setup: { ...context.setup, objects: [...added, ...objects] } };
  const hasDelay = stepsOf(context.plan.faults).some(({ fault }) => traitsOf(fault).delaysPackets);
  return watchTries(
    { ...context, fromBase, podStartMs: context.provider.traits.podStartMs },
    probes.map((probe, index) => ({
      probe,
      ...trierOf(probed, probe, index),
      ...(hasDelay && { timeoutMs: () => tryTimeoutMs(probe, context.recorder.events) }),
    })),
  );
}

function trierOf(context: TopologyContext, probe: ProbePlan, index: number): Trier {
  const { target } = probe;
  if (target.kind === 'url') return urlTries(context, probe, target, index);
  const { command } = target;
  if (target.kind === 'exec') {
    const container = containerOf(probe, target, context.setup);
    let listed: readonly PodState[] | null = null;
    const pod = workloadPods(
      target.workload,
      container,
      async (signal) => listed ?? podsOf(context, signal),
    );
    return {
      tryOnce: commandTries(context, probe, { command, container, pod }),
      async readyPods(signal) {
        listed = null;
        listed = await podsOf(context, signal);
        return readyPodsOf(target.workload, listed);
      },
    };
  }
  let known: PodState | null = null;
  const tryOnce = commandTries(context, probe, {
    command,
    container: probeContainer,
    variables: observedSettings(context),
    async pod(unreached, signal) {
      if (known !== null && unreached === null) return known;
      const found = await findOwnPod(context, podIdOf(probe, index), signal);
      known = 'outcome' in found ? null : found;
      return found;
    },
  });
  return { tryOnce };
}

/** In an existing set-up the run watches only the servers' pods, so other pods must be listed. */
export async function podsOf(
  { plan, provider, recorder }: PodsContext,
  signal: AbortSignal,
): Promise<readonly PodState[]> {
  if (plan.setup.existing && provider.allPods)
    return (await provider.allPods(signal)).map(podState);
  return [...recorder.world.pods.values()].map(({ pod }) => pod);
}

interface PodsContext {
  readonly plan: { readonly setup: { readonly existing?: boolean } };
  readonly provider: Pick<RunContext['provider'], 'allPods'>;
  readonly recorder: Pick<RunContext['recorder'], 'world'>;
}

/** What only the running servers tell about how to connect to them. */
function observedSettings({ topology, recorder, setup }: TopologyContext): Record<string, string> {
  if (setup.probeRedisMode === 'auto') {
    return { REDIS_MODE: topology.names.includes('cluster') ? 'cluster' : 'single' };
  }
  const [shard] = setup.probeRedisMode === 'sentinel' ? topology.shards(recorder.world) : [];
  return shard ? { REDIS_MASTER_NAME: shard.name } : {};
}

export interface WatchContext extends LoopContext {
  readonly progress: Pick<RunContext['progress'], 'say' | 'status' | 'waiting'>;
  /** How long a pod of ours may take to start, ms. */
  readonly podStartMs: number;
  /** In the upgrade from a pull request's base, a probe may begin to work only afterwards. */
  readonly fromBase?: boolean;
}

interface Watched {
  readonly probe: ProbePlan;
  readonly loop: TryLoop;
  /** Whether the probe worked right before the latest fault; null before the first. */
  worked: boolean | null;
}

const pollMs = 50;

export function watchTries(
  context: WatchContext,
  probes: readonly (Trier & { readonly probe: ProbePlan })[],
): ApplicationWatcher {
  const { recorder, clock, signal, progress } = context;
  const all = probes.map(
    ({ probe, ...trier }): Watched => ({
      probe,
      loop: startTryLoop(context, probe, trier),
      worked: null,
    }),
  );
  /** `isAwaited` has the deadline, which is about `budgetMs` and the tries that decide. */
  const awaitAll = async (
    budgetMs: number,
    isAwaited: (one: Watched) => boolean,
  ): Promise<void> => {
    const startUs = recorder.nowUs();
    using shown = showWait(context);
    for (let left = all.filter(isAwaited); left.length > 0; left = all.filter(isAwaited)) {
      const what = `probe ${left.map(({ probe }) => probe.name).join(', ')}`;
      progress.status(`waiting for ${what}`);
      const triesUs = Math.max(...left.map(({ probe, loop }) => triesTakeUs(probe, loop)));
      shown.update({
        what,
        leftMs: () => budgetMs + (startUs + triesUs - recorder.nowUs()) / 1000,
      });
      await clock.sleep(pollMs, signal);
    }
    for (const { loop } of all) loop.flush();
  };
  const stop = async (): Promise<void> => {
    await Promise.all(all.map(({ loop }) => loop.stop()));
  };
  /** A probe that failed in the last fault's wait has had its time. */
  const stuck = new Set<Watched>();
  let lastHealedUs: number | null = null;
  const awaitRecovery = (sinceUs: number): Promise<void> => {
    // Where no replica took over, a probe's time only began to run when Redis returned.
    const wait = { fromUs: recorder.nowUs(), graceMs: 0, sinceUs, budgetMs: servedAgainMs };
    return awaitAll(
      servedAgainMs,
      (one) =>
        one.worked === true &&
        !stuck.has(one) &&
        isUndecided(one.probe, one.loop, { ...wait, nowUs: recorder.nowUs() }),
    );
  };
  let firstSuccessMs = firstSuccessUs / 1000;
  const awaitFirstSuccess = (sinceUs: number): Promise<void> => {
    const dueUs = recorder.nowUs() + firstSuccessMs * 1000;
    return awaitAll(
      firstSuccessMs,
      ({ probe, loop, worked }) =>
        worked === false &&
        !(worksSince(loop, 0) && worksSince(loop, sinceUs)) &&
        recorder.nowUs() < dueUs + triesTakeUs(probe, loop),
    );
  };

  return {
    async beforeFault() {
      const nowUs = recorder.nowUs();
      const latestStartUs = nowUs + context.podStartMs * 1000;
      await awaitAll(firstSuccessUs / 1000, (one) => {
        const { probe, loop, worked } = one;
        if (worksSince(loop, 0)) return false;
        const hasFailed = worked === false || stuck.has(one);
        const isOut = [loop.tries, ...loop.triesByPod].some(
          (tries) => tries.at(-1)?.outcome !== 'ok',
        );
        if (hasFailed && isOut) return false;
        const fromUs = worked === null ? Math.min(loop.startedUs, latestStartUs) : nowUs;
        return recorder.nowUs() < fromUs + Math.max(firstSuccessUs, triesTakeUs(probe, loop));
      });
      for (const one of all) {
        const { probe, loop } = one;
        const tried = loop.tries.filter(({ outcome }) => outcome !== 'untried');
        const works = tried.slice(-2).some(({ outcome }) => outcome === 'ok');
        if (!works && one.worked !== false) {
          const why = loop.lastDetail ?? 'no try has ended';
          progress.say(`probe ${probe.name} does not succeed before the fault: ${why}`);
        }
        if (one.worked === null) loop.endBaseline();
        one.worked = works;
      }
    },
    pending: ({ injectedUs, sinceUs, budgetMs, graceMs }) =>
      all
        .filter(({ probe, loop, worked }) => {
          const wait = {
            fromUs: injectedUs,
            graceMs,
            sinceUs,
            budgetMs: probe.outageBudgetMs ?? budgetMs,
            nowUs: recorder.nowUs(),
          };
          return worked === true && isUndecided(probe, loop, wait);
        })
        .map(({ probe }) => `probe ${probe.name}`),
    async afterFault({ healedUs, deadlineMs }) {
      // A workload that the upgrade adds may need as long to start as the set-up has to recover.
      firstSuccessMs = Math.max(firstSuccessMs, deadlineMs);
      lastHealedUs = healedUs;
      stuck.clear();
      await awaitRecovery(healedUs);
      for (const one of all) if (!worksSince(one.loop, healedUs)) stuck.add(one);
    },
    async finish() {
      if (lastHealedUs === null) return;
      if (context.fromBase) await awaitFirstSuccess(lastHealedUs);
      // A probe that has just begun to fail gets the time to show whether that lasts.
      await awaitRecovery(lastHealedUs);
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
