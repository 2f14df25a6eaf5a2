import {
  type ScopedWorkload,
  workloadsInFault,
  workloadsInRun,
} from '../../../checker/applications/workloads/scope.ts';
import {
  awaitsRestart,
  type Exit,
  isDown,
} from '../../../checker/applications/workloads/timeline.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import { describeError } from '../../../model/errors.ts';
import { asMap, asText } from '../../../model/json-value.ts';
import { mayHideKill } from '../../../rules/liveness.ts';
import { exitLines, withoutColours } from '../../../rules/log-lines.ts';
import { startAllowance } from '../../../rules/start-allowance.ts';
import { isRedisError } from '../../../rules/workloads/redis-error.ts';
import { liveServerPods } from '../../../topology/state.ts';
import type { RunContext } from '../../context.ts';
import type { ApplicationWatcher, HealedFault } from '../watcher.ts';
import { awaitProof, everyMs, type WorkloadContext, withTimeout } from './await-proof.ts';
import { type Declaration, declareWorkloads } from './declare.ts';
import { jobPoller } from './poll-jobs.ts';

/** What is down when the wait begins gets at least the first back-off of 10 s, and time to start. */
const minWaitMs = 15_000;

/** Records the user's workloads and Jobs, and waits after a fault until each was shown to work. */
export function watchWorkloads(context: RunContext): ApplicationWatcher | null {
  const { setup, recorder } = context;
  if (setup.shipped) return null;
  if (setup.existing !== null) return followWorkloads(context, [], true);
  const declarations = declareWorkloads({
    ...setup,
    serverPods: liveServerPods(recorder.world),
    ports: [...setup.redisPorts.values(), ...setup.sentinelPorts.values()],
  });
  const hasOwn = declarations.some(({ workload }) => !workload.supportsRedis);
  return hasOwn ? followWorkloads(context, declarations, false) : null;
}

export function followWorkloads(
  context: WorkloadContext,
  declarations: readonly Declaration[],
  isExisting: boolean,
): ApplicationWatcher {
  const { recorder, clock } = context;
  const closing = new AbortController();
  const signal = AbortSignal.any([context.signal, closing.signal]);
  const names = declarations.map(({ workload }) => workload.name);
  const pollJobs = jobPoller({ ...context, signal }, names);
  const logged = new Map<string, Promise<void>>();
  let faultId: string | null = null;
  let cached = { changes: -1, workloads: [] as readonly ScopedWorkload[] };
  let healed: HealedFault | null = null;
  let isLastWait = false;
  const overdue = new Set<string>();
  let scanned = 0;
  let changes = 0;

  /** Replays the events only when one that matters was added. */
  const judged = (): readonly ScopedWorkload[] => {
    const { events } = recorder;
    changes += events
      .slice(scanned)
      .filter(({ kind }) => /^(pod|job|fault|workload|connections-recovered)/.test(kind)).length;
    scanned = events.length;
    if (faultId !== null && cached.changes !== changes) {
      const all = workloadsInFault(events, { faultId, untilUs: Infinity, isExisting });
      const own = all.filter(({ exemption }) => exemption === null);
      const earlier = isLastWait ? workloadsInRun(events, isExisting) : [];
      cached = { changes, workloads: [...own, ...earlier] };
    }
    return cached.workloads;
  };

  /** Kubernetes may delete a failed Job's pod, so each log is read as soon as its exit is seen. */
  const look = async (): Promise<string | null> => {
    const failure = await pollJobs();
    const id = faultId;
    const exits = judged().flatMap(({ timeline }) =>
      timeline.exits.filter((exit, at, all) => exit.exitCode === 0 || at === all.length - 1),
    );
    for (const exit of exits) {
      const key = `${exit.pod}/${exit.container} ${exit.atUs}`;
      if (id !== null && !logged.has(key))
        logged.set(key, recordLog({ ...context, signal }, id, exit));
      await logged.get(key);
    }
    return failure;
  };

  const loop = async (): Promise<void> => {
    while (!signal.aborted) {
      await look();
      await clock.sleep(everyMs, signal);
    }
  };
  const running = loop().catch((error: unknown) => {
    if (signal.aborted) return;
    recorder.record({ kind: 'note', text: `stopped following the Jobs: ${describeError(error)}` });
  });

  const awaitWorkloads = async (
    fault: HealedFault,
    healthyUs: number | null = null,
  ): Promise<void> => {
    const startUs = recorder.nowUs();
    const own = declarations.filter(({ workload }) => !workload.supportsRedis);
    const leastMs = minWaitMs + startAllowance(own.map(({ object }) => object)).podMs;
    const waitMs = Math.max(leastMs, fault.deadlineMs - (startUs - fault.healedUs) / 1000);
    const recoveredUs =
      recorder.events.find(
        (event) =>
          event.kind === 'phase' && event.name === 'window' && event.faultId === fault.faultId,
      )?.atUs ?? healthyUs;
    const missed = await awaitProof(
      { ...context, signal },
      {
        faultId: fault.faultId,
        recoveredUs,
        waitMs,
        look,
        overdue,
        timelines: () => judged().map(({ timeline }) => timeline),
        ...(isLastWait && { jobsMs: fault.deadlineMs }),
      },
    );
    for (const timeline of missed) {
      if (!awaitsRestart(timeline, recoveredUs ?? 0)) overdue.add(timeline.name);
    }
  };

  return {
    async beforeFault(id) {
      // What went down since the last wait, as by its liveness probe, is the last fault's result.
      await (healed?.faultId === faultId ? awaitWorkloads(healed) : look());
      faultId = id;
      const workloads = declarations.map(({ workload }) => workload);
      recorder.record({ kind: 'workloads', faultId: id, workloads });
    },
    // Only the release of a silent master can wake a client, so no other hold is prolonged.
    pending({ injectedUs, budgetMs, graceMs }) {
      const last = recorder.events.findLast((event) => event.kind === 'fault');
      if (!last || last.stage === 'released' || traitsOf(last.name).ends === 'exit') return [];
      if (recorder.nowUs() > injectedUs + (budgetMs + graceMs) * 1000) return [];
      return judged().flatMap(({ timeline }) =>
        isDown(timeline) && timeline.exits.length === 0 ? timeline.name : [],
      );
    },
    beforeRestart: (fault) => awaitWorkloads(fault, recorder.nowUs()),
    afterFault(fault) {
      healed = fault;
      overdue.clear();
      return awaitWorkloads(fault);
    },
    async finish() {
      isLastWait = true;
      changes++;
      await (healed === null ? look() : awaitWorkloads(healed));
    },
    async [Symbol.asyncDispose]() {
      closing.abort();
      await running;
    },
  };
}

/** What the kubelet answers instead of a log when it has removed the container. */
const removedInstance = /^unable to retrieve container logs/;

async function recordLog(
  context: WorkloadContext,
  faultId: string,
  { pod, container, exitCode, run }: Exit,
): Promise<void> {
  const { provider, recorder, redact, signal } = context;
  const now = [...recorder.world.pods.values()].find((one) => one.pod.name === pod)?.pod;
  const runsAgain = now?.containers.find(({ name }) => name === container)?.state === 'running';
  for (const previous of runsAgain ? [true] : [false, true]) {
    const text = await provider
      .logs(pod, container, { previous }, withTimeout(signal))
      .catch(() => null); // the finding stands without it
    if (text === null || removedInstance.test(text)) continue;
    // After code 0 an empty log is evidence too.
    if (text.trim() === '' && exitCode !== 0) continue;
    const log = redact(withoutColours(text));
    const last = exitLines(log);
    // A test suite prints much after the error that ties its failure to Redis.
    const error = last.some(isRedisError) ? undefined : log.split('\n').findLast(isRedisError);
    const lines = [...exitLines(error ?? ''), ...last];
    const isOrderly =
      exitCode === 0 && !log.split('\n').some(isRedisError) && !(await mayBeKilled(context, pod));
    recorder.record({
      kind: 'workload-log',
      faultId,
      pod,
      container,
      lines,
      ...(isOrderly && { orderlyRun: run }),
    });
    return;
  }
}

/** A container that the kubelet stops for a failed probe may exit with code 0 too. */
async function mayBeKilled({ provider, signal }: WorkloadContext, pod: string): Promise<boolean> {
  const list = (kind: 'Pod' | 'Event') =>
    provider.list(kind, null, withTimeout(signal)).catch(() => null);
  const [pods, events] = await Promise.all([list('Pod'), list('Event')]);
  return (
    events === null ||
    pods?.some(
      (one) =>
        one.metadata.name === pod && mayHideKill(one, events, provider.environment().kubernetes),
    ) ||
    events.some(
      ({ involvedObject, message }) =>
        asMap(involvedObject).name === pod &&
        /liveness probe|failed startup probe/i.test(asText(message) ?? ''),
    )
  );
}
