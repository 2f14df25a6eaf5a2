import { exemptClients } from '../../../checker/applications/workloads/exempt-clients.ts';
import { refusalsOf } from '../../../checker/applications/workloads/refusals.ts';
import {
  type ScopedWorkload,
  workloadsInFault,
  workloadsInRun,
} from '../../../checker/applications/workloads/scope.ts';
import {
  awaitsRestart,
  isDown,
  isJob,
  type WorkloadTimeline,
} from '../../../checker/applications/workloads/timeline.ts';
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import { describeError } from '../../../model/errors.ts';
import type { TopologyContext } from '../../context.ts';
import { countErrors } from '../../profile/error-counts.ts';
import type { ApplicationWatcher, HealedFault } from '../watcher.ts';
import { awaitBackOff, awaitProof, everyMs, type WorkloadContext } from './await-proof.ts';
import { type Declaration, declareWorkloads } from './declare.ts';
import { recordLog, recordUnreadyLogs } from './last-lines.ts';
import { logBaseline } from './log-baseline.ts';
import { jobPoller } from './poll-jobs.ts';
import { recordLastLines, recordRepeatedLines } from './repeated-lines.ts';
import { type RefusalWatch, watchRefusals } from './watch-refusals.ts';

/** What is down when the wait begins gets at least the first back-off of 10 s, and time to start. */
const minWaitMs = 15_000;

/** Records the user's workloads and Jobs, and waits after a fault until each was shown to work. */
export function watchWorkloads(run: TopologyContext): ApplicationWatcher | null {
  const context = { ...run, countErrors: () => countErrors(run) };
  const { setup } = context;
  if (setup.shipped) return null;
  if (setup.existing !== null) return followWorkloads(context, [], true);
  const declarations = declarationsOf(run);
  for (const { workload } of declarations.filter(({ isPresumedPart }) => isPresumedPart)) {
    const subject = { kind: 'workload', name: workload.name } as const;
    const reason = 'it seems to manage Redis, so it was not watched as a client';
    run.recorder.record({ kind: 'unwatched', check: 'app-survives', subject, reason });
  }
  return declarations.every(supportsRedis) ? null : followWorkloads(context, declarations, false);
}

/** Whether the set-up has workloads beside the servers, and each is a part of Redis, as a proxy is. */
export function hasOnlySupport(run: TopologyContext): boolean {
  const declarations = run.setup.shipped || run.setup.existing !== null ? [] : declarationsOf(run);
  return declarations.length > 0 && declarations.every(supportsRedis);
}

function supportsRedis({ workload }: Declaration): boolean {
  return workload.supportsRedis === true;
}

function declarationsOf({ setup }: TopologyContext): readonly Declaration[] {
  return declareWorkloads({
    ...setup,
    ports: [...setup.redisPorts.values(), ...setup.sentinelPorts.values()],
  });
}

interface Scope {
  readonly judged: readonly ScopedWorkload[];
  /** The clients that only the last wait is for. */
  readonly exempt: readonly ScopedWorkload[];
  /** Workloads of which only the logs are read, in case these show a Redis client after all. */
  readonly unrelated: readonly ScopedWorkload[];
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
  const baseline = logBaseline({ ...context, signal }, declarations);
  const logged = new Map<string, Promise<void>>();
  let faultId: string | null = null;
  let cached: Scope & { readonly changes: number } = {
    changes: -1,
    judged: [],
    exempt: [],
    unrelated: [],
  };
  const refusals = new Map<string, Promise<RefusalWatch>>();
  let healed: HealedFault | null = null;
  let isLastWait = false;
  const overdue = new Set<string>();
  let scanned = 0;
  let changes = 0;

  /** Replays the events only when one that matters was added. */
  const scope = (): Scope => {
    const { events } = recorder;
    changes += events
      .slice(scanned)
      .filter(({ kind }) => /^(pod|job|fault|workload|connections-recovered)/.test(kind)).length;
    scanned = events.length;
    if (faultId !== null && cached.changes !== changes) {
      const all = workloadsInFault(events, { faultId, untilUs: Infinity, isExisting });
      const own = all.filter(({ exemption }) => exemption === null);
      const earlier = isLastWait ? workloadsInRun(events, isExisting) : [];
      const unrelated = all.filter(
        (one) => one.exemption?.type === 'unrelated' && !isJob(one.timeline),
      );
      cached = {
        changes,
        unrelated,
        judged: [...own, ...earlier],
        exempt: exemptClients(events, isExisting),
      };
    }
    return cached;
  };
  const judged = () => scope().judged.map(({ timeline }) => timeline);
  const watched = () => [...judged(), ...scope().exempt.map(({ timeline }) => timeline)];
  const read = () => [...scope().unrelated.map(({ timeline }) => timeline), ...watched()];
  const clients = (): readonly WorkloadTimeline[] =>
    [...new Map(read().map((one) => [one.name, one])).values()].filter((one) => !isJob(one));
  const recoveryUs = (id: string | null): number | undefined =>
    recorder.events.find(
      (event) => event.kind === 'phase' && event.name === 'window' && event.faultId === id,
    )?.atUs;

  /** Kubernetes may delete a failed Job's pod, so each log is read as soon as its exit is seen. */
  const look = async (): Promise<string | null> => {
    const failure = await pollJobs();
    const id = faultId;
    if (id !== null && !refusals.has(id) && recoveryUs(id) !== undefined) {
      refusals.set(id, watchRefusals({ ...context, signal }, id, clients));
      await refusals.get(id);
    }
    const exits = read().flatMap((timeline) =>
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
      await baseline.poll();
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
    const recoveredUs = recoveryUs(fault.faultId) ?? healthyUs;
    if (isLastWait && recoveredUs !== null) {
      const open = () => watched().filter((one) => !isJob(one) && !overdue.has(one.name));
      await awaitBackOff({ ...context, signal }, open, recoveredUs);
    }
    const startUs = recorder.nowUs();
    const own = declarations.filter(({ workload }) => !workload.supportsRedis);
    const leastMs = minWaitMs + startAllowance(own.map(({ object }) => object)).podMs;
    const waitMs = Math.max(leastMs, fault.deadlineMs - (startUs - fault.healedUs) / 1000);
    const missed = await awaitProof(
      { ...context, signal },
      {
        faultId: fault.faultId,
        recoveredUs,
        waitMs,
        look,
        overdue,
        timelines: isLastWait ? watched : judged,
        ...(isLastWait && { jobsMs: fault.deadlineMs }),
      },
    );
    for (const timeline of missed) {
      if (!awaitsRestart(timeline, recoveredUs ?? 0)) overdue.add(timeline.name);
    }
    const deadlineUs = startUs + waitMs * 1000;
    await (await refusals.get(fault.faultId))?.settle(deadlineUs);
    if (!isLastWait || recoveredUs === null) return;
    const isUndecided = ({ name }: WorkloadTimeline): boolean =>
      !overdue.has(name) &&
      refusalsOf(recorder.events, name).every((one) => one.faultId !== fault.faultId);
    const watch = {
      faultId: fault.faultId,
      baseline,
      clients: () => clients().filter(isUndecided),
    };
    await recordRepeatedLines({ ...context, signal }, { ...watch, deadlineUs });
    await recordLastLines({ ...context, signal }, watch);
  };

  return {
    async beforeFault(id) {
      // What went down since the last wait, as by its liveness probe, is the last fault's result.
      await (healed?.faultId === faultId ? awaitWorkloads(healed) : look());
      await baseline.refresh();
      faultId = id;
      const workloads = declarations.map(({ workload }) => workload);
      recorder.record({
        kind: 'workloads',
        faultId: id,
        workloads,
        awaitsExempt: true,
        needsProof: true,
      });
    },
    // Only the release of a silent master can wake a client, so no other hold is prolonged.
    pending({ injectedUs, budgetMs, graceMs }) {
      const last = recorder.events.findLast((event) => event.kind === 'fault');
      if (!last || last.stage === 'released' || traitsOf(last.name).ends === 'exit') return [];
      if (recorder.nowUs() > injectedUs + (budgetMs + graceMs) * 1000) return [];
      return judged().flatMap((timeline) =>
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
      if (faultId !== null) await recordUnreadyLogs({ ...context, signal }, faultId, clients());
    },
    async [Symbol.asyncDispose]() {
      closing.abort();
      await running;
    },
  };
}
