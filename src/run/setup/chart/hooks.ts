import { reportedFailureKind } from '../../../expectations/start-timeouts.ts';
import { hookEvents, hooksFor } from '../../../kube/helm/chart-hooks.ts';
import { type Release, timeoutSeconds } from '../../../kube/helm/release.ts';
import { withSourceOf } from '../../../kube/manifest-source.ts';
import { podState } from '../../../kube/pod-state.ts';
import { DeadlineError, InfrastructureError } from '../../../model/errors.ts';
import type { SetupFailure } from '../../../model/event/lifecycle.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { throwIfStepBlocked, watchStuckPods } from '../steps/stuck-pods.ts';

export type ChartContext = Pick<
  RunContext,
  'provider' | 'recorder' | 'progress' | 'clock' | 'signal' | 'redact' | 'runId'
>;

/** As in Helm. */
const hookTimeoutMs = 300_000;

/** Whether Helm waits for the end of this hook. */
export function isAwaited(object: KubeObject): boolean {
  return hookEvents(object).length > 0 && (object.kind === 'Job' || object.kind === 'Pod');
}

/**
 * Where Helm does not install: applies the `pre-install` hooks among the objects in Helm's order,
 * and waits for the end of each Job and Pod.
 * @returns the hooks
 * @throws SetupBroken when one fails or does not end
 */
export async function runPreInstallHooks(
  context: ChartContext,
  objects: readonly KubeObject[],
  release?: Release,
): Promise<readonly KubeObject[]> {
  const { provider, signal } = context;
  const timeoutMs = release ? timeoutSeconds(release, 'install') * 1000 : hookTimeoutMs;
  const hooks = hooksFor('pre-install', objects);
  for (const hook of hooks) {
    await provider.apply([withoutTtl(hook)], signal);
    if (isAwaited(hook)) await awaitEnd(context, 'pre-install hook', hook, timeoutMs);
  }
  return hooks;
}

/**
 * Keeps a Job and its log after its end. Argo CD uses a finalizer for that, but one of ours would
 * block the namespace's deletion after a run that was killed.
 */
export function withoutTtl(object: KubeObject): KubeObject {
  const { ttlSecondsAfterFinished, ...spec } = asMap(object.spec);
  if (object.kind !== 'Job' || ttlSecondsAfterFinished === undefined) return object;
  return withSourceOf({ ...object, spec }, object);
}

/**
 * Waits for the end of a Pod, or of a Job without a TTL. `role` precedes its name in messages.
 * @throws SetupBroken when it fails or does not end; InfrastructureError when it is gone
 */
export async function awaitEnd(
  context: ChartContext,
  role: string,
  hook: KubeObject,
  timeoutMs = hookTimeoutMs,
): Promise<void> {
  const { provider, signal } = context;
  const name = `${role} ${hook.kind} ${hook.metadata.name}`;
  const throwIfBlocked = watchBlockedPods(context);
  const wait = { what: `${name} to end`, timeoutMs, everyMs: 200 };
  const failure = await waitExcludingStalls<string | null>(context, wait, async () => {
    const all = await provider.list(hook.kind, null, signal);
    const found = all.find(({ metadata }) => metadata.name === hook.metadata.name);
    if (!found) throw new InfrastructureError(`${name} was deleted before its result was read`);
    const end = finalStatusOf(found);
    if (end !== null) return { done: true, value: end === 'failed' ? `${name} failed` : null };
    await throwIfBlocked();
    return { done: false, seen: 'it has not ended' };
  }).catch((error: unknown) => {
    if (error instanceof DeadlineError) return error;
    throw error;
  });
  if (failure instanceof DeadlineError)
    throw await hookFailure(context, 'deadline', failure.message, [hook]);
  if (failure !== null) throw await hookFailure(context, 'defect', failure, [hook]);
}

export function finalStatusOf(hook: KubeObject): 'succeeded' | 'failed' | null {
  const { phase, conditions } = asMap(hook.status);
  const holds = (type: string) =>
    asList(conditions).some((one) => asMap(one).type === type && asMap(one).status === 'True');
  if (phase === 'Succeeded' || holds('Complete')) return 'succeeded';
  return phase === 'Failed' || holds('Failed') ? 'failed' : null;
}

/**
 * A poll that throws when the cluster cannot run a pod, for example for want of its image. A crash
 * is no reason, because hooks often crash until what they need is there.
 */
export function watchBlockedPods(context: ChartContext): () => Promise<void> {
  const poll = watchStuckPods(context);
  return () =>
    poll().catch((error: unknown) => {
      if (!(error instanceof SetupBroken)) throw error;
    });
}

/**
 * The error about a failed hook, with the last line that one of these hooks logged.
 * @throws InfrastructureError when it is the cluster that kept a pod from starting
 */
export async function hookFailure(
  context: ChartContext,
  kind: SetupFailure['kind'],
  message: string,
  hooks: readonly KubeObject[],
): Promise<SetupBroken> {
  const { provider, signal, redact } = context;
  const names = hooks
    .filter(({ kind }) => kind === 'Job' || kind === 'Pod')
    .map(({ metadata }) => metadata.name);
  const pods = (await provider.list('Pod', null, signal)).filter(
    (pod) => asMap(pod.status).phase !== 'Succeeded',
  );
  const ofHook = pods
    .map(podState)
    .findLast(({ name, owner }) => names.includes(owner?.name ?? name));
  // A hook that ran to its failure is to blame, whatever else is still starting.
  const hasFailed = pods.some(
    ({ metadata, status }) => metadata.name === ofHook?.name && asMap(status).phase === 'Failed',
  );
  if (!hasFailed) await throwIfStepBlocked(context);
  const subjects = hooks
    .map((hook) => ({ kind: hook.kind, name: hook.metadata.name }))
    .filter(({ name }) => hooks.length === 1 || name === (ofHook?.owner?.name ?? ofHook?.name));
  if (ofHook === undefined) return new SetupBroken(redact(message), { kind, subjects });
  const container = ofHook.containers.at(-1)?.name ?? '';
  const log = await provider.logs(ofHook.name, container, {}, signal).catch(() => '');
  const line = log.trim().split('\n').at(-1);
  const text = redact(line ? `${message}; log of ${ofHook.name}: ${line}` : message);
  return new SetupBroken(text, {
    kind: kind === 'deadline' ? kind : reportedFailureKind(line ?? ''),
    subjects,
  });
}
