import { findFault } from '../../fault/catalogue.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { longestGapMs } from '../../kube/validation/cron-schedule.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { DrillJobEvent } from '../../model/event/data.ts';
import { stepOfNumber } from '../../model/fault-step.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { PodState } from '../../model/kube/pod.ts';
import { jobState } from '../applications/workloads/job-state.ts';
import type { TopologyContext } from '../context.ts';
import { type DrillTask, doesTask } from '../setup/drill.ts';
import { redisServers } from '../watch/world.ts';
import { provokeRewrite } from './drill-rewrite.ts';
import { currentObjects } from './rollout/applied-upgrade.ts';

/** How long a Job may take without `assert.greenWithin`. */
const defaultDeadlineMs = 120_000;
const pollMs = 250;
const maxLogLines = 8;

/**
 * Runs the plan's backup or restore to its end, if the nth fault deletes claims.
 * @param spared the pods whose append-only files are not rewritten during a backup
 * @returns false if the Job failed or did not end
 * @throws InfrastructureError when its image cannot be pulled
 */
export async function runDrillJob(
  context: TopologyContext,
  task: DrillTask,
  { number, faultId }: { readonly number: number; readonly faultId: string },
  spared: readonly string[] = [],
): Promise<boolean> {
  const { plan, provider, observer, recorder, progress, clock, signal } = context;
  const declared = currentObjects(context).find((object) => doesTask(plan, task, object));
  if (!declared || !findFault(stepOfNumber(plan.faults, number).fault).takesClaim) return true;
  const job = jobOf(declared, spared.length > 0 ? `${faultId}-${spared.length}` : faultId);
  const { name } = job.metadata;
  const object = objectName(declared);
  progress.say(`${task}: starting ${object}`);
  const fromUs = recorder.nowUs();
  await provider.apply([job], signal);
  const untilUs = recorder.nowUs() + (plan.assert.greenWithinMs ?? defaultDeadlineMs) * 1000;
  let outcome: DrillJobEvent['outcome'] = 'running';
  let rewrites = 0;
  const late = new Set<string>();
  while (outcome === 'running' && recorder.nowUs() < untilUs) {
    for (const { pod, address } of task === 'backup' ? redisServers(context) : []) {
      const result = spared.includes(pod) ? 'none' : await provokeRewrite(observer, address);
      if (result === 'started') rewrites++;
      if (result === 'late') late.add(pod);
    }
    await clock.sleep(pollMs, signal);
    const live = (await provider.list('Job', null, signal)).find(
      (one) => one.metadata.name === name,
    );
    const state = live && jobState(live).state;
    if (state === 'complete' || state === 'failed') outcome = state;
  }
  const pods = [...recorder.world.pods.values()]
    .map(({ pod }) => pod)
    .filter(({ owner }) => owner?.kind === 'Job' && owner.name === name);
  const lines = await logOf(context, object, pods.at(-1));
  const { schedule, suspend } = asMap(declared.spec);
  const gap = task === 'backup' && {
    longestGapMs: suspend === true ? null : longestGapMs(String(schedule)),
  };
  // No server starts such a late rewrite by itself, so this backup must not be judged.
  const isRepeated = late.size > 0 && outcome !== 'running';
  if (!isRepeated) {
    const seen = { outcome, lines, ...gap, ...(rewrites > 0 && { rewrites }) };
    recorder.record({ kind: 'drill-job', faultId, task, object, fromUs, ...seen });
    if (outcome !== 'complete') return false;
  }
  // A pod that has ended still protects its claims, and a backup may mount a server's.
  for (const { name, uid } of task === 'backup' ? pods : []) {
    await provider.deletePod({ name, uid }, { graceSeconds: null, hold: false }, signal);
  }
  return !isRepeated || runDrillJob(context, task, { number, faultId }, [...spared, ...late]);
}

/** A Job for one fault, from a CronJob's template or from a Job. It stays, so that its end is seen. */
function jobOf(declared: KubeObject, faultId: string): KubeObject {
  const { name, namespace, labels } = declared.metadata;
  const template = declared.kind === 'Job' ? declared : asMap(asMap(declared.spec).jobTemplate);
  const { suspend: _, ttlSecondsAfterFinished: __, ...spec } = asMap(template.spec);
  const own = `${name.slice(0, 44)}-drill-${faultId.replace(/\W/g, '-')}`;
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: own, ...(namespace && { namespace }), ...(labels && { labels }) },
    spec,
  };
}

async function logOf(
  { provider, signal }: TopologyContext,
  object: string,
  pod: PodState | undefined,
): Promise<readonly string[]> {
  if (!pod) return ['the Job has no pod left, so there is no log'];
  const lines: string[] = [];
  for (const { name, reason } of pod.containers) {
    if (/^(ErrImage|ImagePullBackOff)/.test(reason ?? '')) {
      throw new InfrastructureError(`the image of ${object} cannot be pulled (${reason})`);
    }
    const log = await provider.logs(pod.name, name, {}, signal);
    const last = log.split('\n').filter(Boolean).slice(-maxLogLines);
    lines.push(...last.map((line) => `${name}: ${line.slice(0, 300)}`));
  }
  return lines.length > 0 ? lines : [`pod ${pod.name} is ${pod.phase} and has logged nothing`];
}
