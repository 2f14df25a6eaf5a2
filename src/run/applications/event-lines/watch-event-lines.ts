import type { LinesEnd } from '../../../model/application/event-lines/event-lines.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { formatMs } from '../../../model/duration.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { RunContext } from '../../context.ts';
import type { ApplicationWatcher, PendingFault } from '../watcher.ts';
import { type FollowContext, LogFollower } from './follow-logs.ts';
import { LineStore, type StoreContext } from './line-store.ts';
import { type ClockContext, openPodClocks } from './pod-clocks.ts';
import { Work } from './work.ts';

export interface LinesContext
  extends Omit<StoreContext, 'plan'>,
    Pick<RunContext, 'clock' | 'signal'> {
  readonly plan: StoreContext['plan'] & {
    readonly assert: Pick<RunContext['plan']['assert'], 'outageBudgetMs'>;
  };
  readonly setup: Pick<RunContext['setup'], 'existing' | 'app'>;
  readonly provider: FollowContext['provider'] & ClockContext['provider'];
  readonly recorder: RunContext['recorder'];
  readonly progress: Pick<RunContext['progress'], 'say'>;
}

const tickMs = 100;
/** How long a worker may take to do its first jobs once jobs are enqueued. */
const firstJobMs = 30_000;
/** How long a run waits for logs in which it has seen no event line. */
const lookMs = 2000;
/** The last jobs get this long where no budget is given or predicted. */
const defaultBudgetMs = 10_000;
/** How much longer a run waits for jobs that may still be running. */
const slowJobMs = 60_000;
/** How long the last read is repeated while it fails. */
const lastReadMs = 5000;

/**
 * Reads the event lines of the user's pods. A run in which none is printed before the first fault
 * stops reading there and waits for nothing. The logs of an existing set-up are not ours to read.
 */
export function watchEventLines(context: LinesContext): ApplicationWatcher | null {
  if (context.setup.existing) return null;
  const { recorder, clock, progress } = context;
  const closing = new AbortController();
  const signal = AbortSignal.any([context.signal, closing.signal]);
  const store = new LineStore(context);
  const clocks = openPodClocks({ ...context, signal });
  const work = new Work();
  let isBeforeFaults = true;
  const unsubscribe = recorder.subscribe(({ kind }) => {
    if (kind === 'fault') isBeforeFaults = false;
  });
  const pods = () => usersPods(context);
  const unfinished = () =>
    pods().filter(({ phase }) => phase !== 'Succeeded' && phase !== 'Failed');
  const follower = new LogFollower(
    { ...context, signal, pods, isBeforeFaults: () => isBeforeFaults },
    { store, clocks, work, redact: context.redact },
  );
  const pause = (ms: number): Promise<void> => clock.sleep(ms, signal).catch(() => {});
  const until = async (isDone: () => boolean, timeoutMs: number): Promise<void> => {
    const endUs = recorder.nowUs() + timeoutMs * 1000;
    while (!isDone() && recorder.nowUs() < endUs) await clock.sleep(tickMs, signal);
  };
  const look = async (): Promise<void> => {
    const done = new AbortController();
    const late = clock.sleep(lookMs, AbortSignal.any([signal, done.signal])).catch(() => {});
    await Promise.race([follower.readAll(), late]);
    done.abort();
  };
  const note = (text: string): void => {
    recorder.record({ kind: 'note', text });
    progress.say(text);
  };

  const following = (async () => {
    while (!signal.aborted && (isBeforeFaults || !store.isEmpty)) {
      follower.poll();
      clocks.measureHost();
      await pause(tickMs);
      // The lines of the last moments before the fault count too.
      if (!isBeforeFaults && store.isEmpty) await follower.readAll();
    }
    if (store.isEmpty) store.discard();
  })();

  let hasWaited = false;
  let budgetMs = context.plan.assert.outageBudgetMs ?? defaultBudgetMs;
  let earlierHealedUs = -Infinity;
  /** The first question about the last fault. Later ones ask for newer work than a pod must show. */
  let lastFault: PendingFault | null = null;
  let cutOffUs: number | null = null;
  let end: LinesEnd | null = null;
  let closed: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    closing.abort();
    unsubscribe();
    await following;
    await follower.close(end?.readUs ?? null);
    clocks.measureHost();
    await store.close(clocks.all, end);
  };

  return {
    async beforeFault() {
      if (hasWaited) return;
      hasWaited = true;
      await look();
      if (store.isEmpty) return;
      const hasWorker = () => work.has('done') || !(work.has('enqueued') || work.has('started'));
      // The checker needs two jobs to know a worker's usual pace.
      const isSteady = hasWorker() ? hasWorker : () => work.hasRepeated('done');
      await Promise.all([until(isSteady, firstJobMs), clocks.measureNodes()]);
      if (!hasWorker()) note(`no pod printed "done" for a job within ${formatMs(firstJobMs)}`);
    },
    pending(fault) {
      budgetMs = fault.budgetMs;
      if (lastFault?.faultId !== fault.faultId) lastFault = fault;
      if (store.isEmpty) return [];
      const running = new Set(unfinished().map(workloadNameOf));
      return work
        .standing({ ...fault, earlierHealedUs, nowUs: recorder.nowUs() })
        .filter((workload) => running.has(workload) || !/^(Job|Pod)\//.test(workload));
    },
    afterFault({ healedUs }) {
      earlierHealedUs = healedUs;
      return clocks.measureNodes();
    },
    async finish() {
      if (store.isEmpty) {
        await look();
        for (const workload of store.isEmpty ? follower.printing() : []) {
          const subject = { kind: 'worker', name: workload } as const;
          const reason = 'its first event line came after the first fault';
          recorder.record({ kind: 'unwatched', check: 'work-resumes', subject, reason });
          note(
            `${workload} printed its first event line after the first fault, so its lines are not judged; give it a readiness probe that passes once it works`,
          );
        }
      }
      if (store.isEmpty) return;
      const nowUs = recorder.nowUs();
      cutOffUs = nowUs;
      await follower.readAll();
      const hasIdlePod = () =>
        work.hasIdlePod(
          unfinished().map(({ name }) => name),
          lastFault?.sinceUs ?? -Infinity,
        );
      await until(() => !work.hasOpenJobBefore(nowUs) && !hasIdlePod(), budgetMs);
      await until(() => !work.hasRunningJobBefore(nowUs, recorder.nowUs()), slowJobMs);
    },
    async stop() {
      if (cutOffUs !== null) {
        await clocks.measureNodes();
        const readUs = recorder.nowUs();
        await follower.readAll();
        await until(() => follower.hasReadSince(readUs), lastReadMs);
        end = { cutOffUs, readUs };
      }
      closed ??= close();
      await closed;
    },
    [Symbol.asyncDispose]() {
      closed ??= close();
      return closed;
    },
  };
}

function usersPods({ recorder, setup }: LinesContext): readonly PodState[] {
  return [...recorder.world.pods.values()]
    .filter(({ part }) => part === 'other' || (part === 'app' && !setup.app.own))
    .map(({ pod }) => pod);
}
