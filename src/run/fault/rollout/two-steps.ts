import { clientsInStep } from '../../../checker/structure/first-step-clients.ts';
import { longestApplicationWaitMs } from '../../../expectations/application-budget.ts';
import { isMostlyStalled } from '../../../expectations/host-stall.ts';
import { withRestartAnnotation } from '../../../fault/pods/rolling-restart.ts';
import type { FirstStepEvent } from '../../../model/event/fault.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import type { Expectation } from '../../../topology/topology.ts';
import { violationText } from '../../../topology/violation-text/violation-text.ts';
import type { Applications } from '../../applications/side-by-side.ts';
import type { TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { countErrors } from '../../profile/error-counts.ts';
import { recoveryTimeoutMs } from '../../watch/fault-timing.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { stallExtension, transferExtension } from '../../watch/stall-aware-wait.ts';
import type { ConsumersInFault } from '../recovery/await-applications.ts';
import { appliedUpgrade, currentExpectation } from './applied-upgrade.ts';
import { awaitProbes } from './await-probes.ts';
import { awaitFirstServers } from './await-rollout.ts';
import { changedFiles, noticedWithinMs } from './changed-files.ts';
import { awaitMountedFiles } from './mounted-files.ts';
import { rejectedPasswords, rememberValues } from './old-values.ts';
import { awaitWorkloadsOfStep, workloadsAfterFirstStep } from './upgrade-workloads.ts';

/** The first step is watched for this long, plus the time that the old pods' probes need. */
const leastWatchMs = 5000;
const maxProbeWaitMs = 300_000;
const pollMs = 1000;

interface Watched {
  readonly expectation: Expectation;
  readonly applications: Pick<Applications, 'pending'>;
}

/** Whether this fault is an upgrade that has left some restarts for a second step. */
export function hasSecondStep(context: TopologyContext, faultId: string): boolean {
  const applied = appliedUpgrade(context);
  return applied?.faultId === faultId && applied.inTwoSteps === true;
}

/**
 * Records how the set-up works as the release leaves it in production. Then it restarts the
 * workloads that still run with their old configuration.
 */
export async function watchAndRestartRest(
  context: TopologyContext,
  fault: InjectedFault,
  watched: Watched & { readonly consumers: Pick<ConsumersInFault, 'beforeRestart'> },
  awaitHooks: () => Promise<void>,
): Promise<void> {
  const { setup, provider, recorder, progress, signal } = context;
  const deferred = setup.upgrade?.deferred ?? [];
  const [stuck] = await Promise.all([
    awaitFirstServers(context, fault, deferred),
    awaitWorkloadsOfStep(context, fault.id, 1),
  ]);
  const rolledUs = recorder.nowUs();
  // A hook of the release may be what reloads the servers.
  await awaitHooks();
  // A hook that has only just ended or a new file may cure a stuck server, which then has time again.
  const mayCure =
    recorder.nowUs() - rolledUs > pollMs * 1000 ||
    deferred.some(
      (one) => changedFiles(one, setup.objects, setup.upgrade?.objects ?? []).length > 0,
    );
  const lateFiles = await awaitMountedFiles(context, deferred);
  const countedBefore = await countErrors(context);
  const leastMs = leastWatchMs + Math.min(noticedWithinMs(deferred), maxProbeWaitMs);
  const overdue = mayCure ? [] : stuck;
  const seen = await watchFirstStep(context, fault, watched, leastMs, overdue, () =>
    awaitProbes(context, deferred, leastWatchMs + noticedWithinMs(deferred, 'attempt'), leastMs),
  );
  const errors = [...(await countErrors(context))].flatMap(([pod, counts]) =>
    Object.entries(counts ?? {}).flatMap(([name, total]) => {
      const before = countedBefore.get(pod);
      const count = before ? total - (before[name] ?? 0) : 0;
      return count > 0 ? { pod, name, count } : [];
    }),
  );
  const rejections = await rejectedPasswords(context);
  recorder.record({
    kind: 'first-step',
    faultId: fault.id,
    ...seen,
    lateFiles,
    errors,
    rejections,
  });
  // Unhealthy servers rule out a pass already, and would explain a stopped consumer.
  if (seen.violations.length === 0) await watched.consumers.beforeRestart(fault);
  await rememberValues(context);
  progress.say(
    `step 2 of 2: restarting ${deferred.map(nameOf).join(', ')}, whose pod template did not change`,
  );
  await provider.apply(
    deferred.map((workload) => withRestartAnnotation(workload, fault.id)),
    signal,
  );
  // If no server restarts now, the recovery would otherwise begin while the app is being replaced.
  if (!setup.upgrade?.rolled.some((server) => deferred.includes(server))) {
    await awaitWorkloadsOfStep(context, fault.id, 2);
  }
}

/**
 * Waits until everything works that worked before, or until the recovery deadline. `overdue` are the
 * uids of the pods that have used up that deadline in the rollout.
 */
export async function watchFirstStep(
  context: TopologyContext,
  fault: InjectedFault,
  { expectation, applications }: Watched,
  leastMs: number,
  overdue: readonly string[],
  awaitLeast = (): Promise<void> => context.clock.sleep(leastMs, context.signal),
): Promise<Pick<FirstStepEvent, 'fromUs' | 'toUs' | 'workloads' | 'violations' | 'silent'>> {
  const { recorder, topology, history, progress, clock, signal } = context;
  const { id: faultId, injectedUs } = fault;
  const fromUs = recorder.nowUs();
  const budgetMs = recoveryTimeoutMs(context, fault);
  const withinMs = leastMs + longestApplicationWaitMs(budgetMs, context.plan.probes);
  const [stalledMs, transferMs] = [stallExtension(context, withinMs), transferExtension(context)];
  const since = { faultId, injectedUs, sinceUs: fromUs, budgetMs, graceMs: Infinity };
  progress.status('watching the set-up as the release leaves it');
  const leftMs = () => withinMs + stalledMs() + transferMs() - (recorder.nowUs() - fromUs) / 1000;
  const what = "everything to work after the upgrade's first step";
  using shown = showWait(context);
  shown.update({ what, leftMs });
  for (await awaitLeast(); ; await clock.sleep(pollMs, signal)) {
    const workloads = await workloadsAfterFirstStep(context, faultId);
    const span = { fromUs, toUs: recorder.nowUs() };
    const soFar = { events: recorder.events, history: history.soFar() };
    const violations = topology
      .violations(recorder.world, currentExpectation(context, expectation))
      .map(({ code, violation }) => ({
        text: violationText(violation),
        isCertain: code !== 'no-answer' && code !== 'unobserved',
      }));
    const silent = applications.pending(since);
    const [seen] = [
      ...violations.map(({ text }) => text),
      ...workloads.flatMap(({ workload, ready }) => (ready ? [] : `${workload} is not ready`)),
      ...clientsInStep(soFar, injectedUs, span).flatMap(({ name, outcome }) =>
        outcome === 'working' ? [] : `${name} does not work yet`,
      ),
      ...silent.map((name) => `${name} does not work yet`),
    ];
    const hasFailed =
      overdue.some((uid) => recorder.world.pods.get(uid)?.pod.ready === false) &&
      violations.some(({ isCertain }) => isCertain) &&
      transferMs() === 0 &&
      !isMostlyStalled(stalledMs() * 1000, span);
    if (seen === undefined || hasFailed || leftMs() <= 0) {
      return { ...span, workloads, violations, silent };
    }
    shown.update({ what, seen, leftMs });
  }
}
