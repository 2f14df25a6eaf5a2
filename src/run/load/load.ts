/** Starts and stops the load, and records each request in the history. */
import { loadNeeds } from '../../expectations/load-needs.ts';
import { budgetSlackMs } from '../../expectations/outage-budget.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import { tallyAcknowledged } from '../../model/acknowledged-tally.ts';
import { DeadlineError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { historyFile } from '../../model/operation.ts';
import type { ClientRequest } from '../../pod/observer/observer-protocol.ts';
import { livePods } from '../../topology/state.ts';
import type { Session } from '../../workload/driver.ts';
import { withoutKeepAlive } from '../../workload/http-target.ts';
import { InsufficientLoad, type RunContext, type TopologyContext } from '../context.ts';
import { writeCanaries } from '../evidence/audit.ts';
import { awaitWarmUp } from '../fault/recovery/extend-observation.ts';
import { armKeyCleanup, type RunKeys } from '../keys.ts';
import { startGeneratorPods } from '../setup/start/generator-pods.ts';
import { awaitSteadyPods } from '../setup/start/settle.ts';
import { timingOf } from '../watch/fault-timing.ts';
import { announceOutages, startPulse } from '../watch/pulse.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import { recordErrorCounts } from './error-counts.ts';
import { startPodLoad } from './generators/pod-load.ts';
import type { Generators } from './load-route.ts';
import { type Load, type RecordedLoadOptions, startRecordedLoad } from './recorded-load.ts';
import { throwIfWritesRefused } from './refused-writes.ts';
import { throwIfLoadRefused } from './refusing-services.ts';

/** Without generators, this process sends the load. */
type RoutedSession = Session & { readonly generators?: Generators | null };

/** The load of a run, watched for contradictions while it goes on. */
export interface RunLoad extends Load {
  /** A contradiction that was already seen, for people; null when there is none. */
  contradiction(): string | null;
}

/**
 * Writes the canaries and reads the workload's initial state; then starts the load and waits until
 * every key has enough requests and every pod is steady.
 */
export async function steadyLoad(
  context: TopologyContext,
  keys: RunKeys,
  session: RoutedSession,
  routes: readonly ClientRequest[] = [],
): Promise<RunLoad> {
  await armKeyCleanup(context, keys);
  await context.observer.setProbes(keys.probes);
  await context.observer.setClients([...keys.clients, ...routes]);
  await writeCanaries(context, keys);
  await session.readInitial();
  const { promotion } = timingOf(context);
  // Without a failover the budget leaves out the hold, so a long outage is no sign of a failure.
  const budgetMs =
    promotion && (context.plan.assert.outageBudgetMs ?? promotion.highMs + budgetSlackMs);
  await recordErrorCounts(context);
  const load = await startLoad(context, session, budgetMs);
  try {
    await awaitBaselineLoad(context, load);
    await awaitWarmUp(context);
    await awaitSteadyPods(context);
  } catch (error) {
    await load.drain();
    if (error instanceof InsufficientLoad) {
      await recordErrorCounts(context);
      // A server that keeps restarting is the defect behind a load that gets no answers.
      const containers = livePods(context.recorder.world).flatMap((pod) => pod.containers);
      if (containers.some(({ restarts }) => restarts > 0)) await awaitSteadyPods(context);
      await throwIfLoadRefused(context);
      await throwIfWritesRefused(context);
    }
    throw error;
  }
  return { ...load, drain: () => load.drain().then(() => recordErrorCounts(context)) };
}

/** Starts the plan's load and writes its history into the report folder. */
export async function startLoad(
  context: RunContext,
  session: RoutedSession,
  outageBudgetMs: number | null = null,
): Promise<RunLoad> {
  const { plan, recorder } = context;
  const pulse = startPulse(context.progress, () => recorder.world);
  const announceOutage = announceOutages(context.progress, outageBudgetMs, () => recorder.events);
  const tally = tallyAcknowledged();
  // An open connection stays with its pod, and would never reach one that a fault adds.
  const addsPod =
    stepsOf(plan.faults).some(({ fault }) => traitsOf(fault).refusesClients) &&
    !context.setup.app.own;
  const options: RecordedLoadOptions = {
    origin: session.origin,
    load: plan.load,
    protocol: addsPod ? withoutKeepAlive(session.protocol) : session.protocol,
    keys: session.keys,
    idPrefix: `${context.runId.slice(-5)}:`,
    historyPath: `${context.folder.path}/${historyFile(plan)}`,
    onWriteFailure: context.onWriteFailure,
    nowUs: recorder.nowUs,
    onOperation: (operation) => {
      context.history.add(operation);
      const risk = session.observe(operation);
      if (risk !== null && context.plan.assert.loss !== 'any') context.progress.say(risk, 'open');
      tally.add(operation);
      pulse.add(operation);
      announceOutage(operation);
    },
    onSample: (sample) => recorder.record({ kind: 'generator', ...sample }),
  };
  const { generators } = session;
  const load = await (generators
    ? startInPods(context, generators, options)
    : startRecordedLoad(options)
  ).catch((error: unknown) => {
    pulse[Symbol.dispose]();
    throw error;
  });
  const stop = () => {
    pulse[Symbol.dispose]();
    return load.drain();
  };
  return {
    ...load,
    acknowledgedByStart: tally.counts,
    [Symbol.asyncDispose]: stop,
    async drain() {
      await stop();
      session.validate?.();
      const invalid = load.invalid?.();
      if (invalid) throw invalid;
    },
    contradiction: () => load.invalid?.()?.message ?? session.contradiction(),
  };
}

/** Starts the generators' Job and the load in it. The drain deletes the Job. */
async function startInPods(
  context: RunContext,
  { count, appOrigin }: Generators,
  options: RecordedLoadOptions,
): Promise<Load> {
  const { recorder, progress, history } = context;
  const job = await startGeneratorPods(context, count);
  const load = await startPodLoad({
    ...options,
    appOrigin,
    pods: job.pods,
    token: context.setup.token,
    signal: context.signal,
    record: recorder.record,
    onUnreported: history.add,
    say: (text) => progress.say(text, 'open'),
  }).catch(async (error: unknown) => {
    await job[Symbol.asyncDispose]();
    throw error;
  });
  progress.say(`the load comes from ${count} generator ${count === 1 ? 'pod' : 'pods'}`);
  let drained: Promise<void> | null = null;
  const drain = () => {
    drained ??= load.drain().finally(job[Symbol.asyncDispose]);
    return drained;
  };
  return { ...load, drain, [Symbol.asyncDispose]: drain };
}

/**
 * Waits until every key has enough acknowledged requests, because a fault without load before it
 * would prove nothing.
 * @throws InsufficientLoad when that does not happen; the checker says which key lacked what
 */
export async function awaitBaselineLoad(context: RunContext, load: Load): Promise<void> {
  if (await awaitAcknowledgedLoad(context, load)) return;
  throw new InsufficientLoad(
    'too few requests were acknowledged before the fault, so nothing was broken',
  );
}

/**
 * Waits until every key has as many new acknowledged requests as the checker needs, and returns
 * whether that happened in time. It does not wait for a key whose generators are lost.
 */
export async function awaitAcknowledgedLoad(context: RunContext, load: Load): Promise<boolean> {
  const before = new Map(load.acknowledged);
  const { plan } = context;
  const { beforePerKey } = loadNeeds(plan, load.acknowledged.size);
  // Three times as long as the planned rate needs, plus time for the app's first connections.
  const timeoutMs = 15_000 + (3 * beforePerKey * load.acknowledged.size * 1000) / plan.load.rate;
  const what = `${beforePerKey} acknowledged requests a key`;
  return waitExcludingStalls(context, { what, timeoutMs, everyMs: 50 }, () => {
    const counts = [...load.acknowledged].map(([key, count]) => ({
      key,
      count: count - (before.get(key) ?? 0),
    }));
    const least = Math.min(...counts.map(({ count }) => count));
    context.progress.status(`${least} of ${beforePerKey} acknowledged requests a key`);
    return counts.every(({ key, count }) => count >= beforePerKey || load.starved?.has(key))
      ? { done: true, value: least >= beforePerKey }
      : { done: false, seen: `${least} acknowledged` };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    return false; // the checker finds the same in the history
  });
}
