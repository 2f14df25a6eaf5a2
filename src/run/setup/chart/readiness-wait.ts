import { hookEvents, hooksFor } from '../../../kube/helm/chart-hooks.ts';
import { type ClusterHelm, type Release, runRelease } from '../../../kube/helm/release.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isLoadBalancer } from '../harness/exposure.ts';
import type { ChartContext } from './hooks.ts';

/** How Helm 3 and 4 end a `--wait` that timed out, met a failed object or lacks a right. */
const waitFailure =
  /(INSTALLATION|UPGRADE) FAILED: (context deadline exceeded|timed out waiting|client rate limiter|job is failed|resource (\S+ )?not ready|\S+ is forbidden: User .* cannot (list|watch) )/;

/**
 * Runs Helm. Like Flux, it lets a HelmRelease become ready before its post hooks. A wait that fails
 * decides nothing, because readiness may depend on what the run does later, such as forming the
 * cluster. The hooks then run without it, and the run's own checks judge the pods.
 * @returns Helm's message when it fails, otherwise null
 */
export async function runWithWait(
  context: ChartContext,
  helm: ClusterHelm,
  command: 'install' | 'upgrade',
  release: Release,
  objects: readonly KubeObject[],
): Promise<string | null> {
  const { runId, progress, redact } = context;
  const action = release.actions?.[command];
  if (!action?.waits || hooksFor(`post-${command}`, objects).length === 0) {
    return runRelease(helm, command, release, { objects, runId });
  }
  const flags = ['--wait', ...(action.waitsForJobs ? ['--wait-for-jobs'] : [])];
  const ended = new AbortController();
  const addressing = giveAddresses(context, objects, AbortSignal.any([helm.signal, ended.signal]));
  const error = await runRelease(helm, command, release, { objects, runId }, flags).finally(() => {
    ended.abort();
    return addressing;
  });
  if (error === null || !waitFailure.test(error)) return error;
  progress.say(
    redact(
      `Helm did not see release ${release.name} become ready (${error}); its post-${command} hooks run anyway`,
    ),
  );
  // The pre hooks have run, and only --replace installs a failed release again.
  const rest = objects.flatMap((object) => withoutHookEvent(object, `pre-${command}`));
  const again = command === 'install' ? ['--replace'] : [];
  return runRelease(helm, command, release, { objects: rest, runId }, again);
}

/**
 * Helm 3 waits for the address of each LoadBalancer, which on kind gets one only when the run asks
 * for it. Where kind maps its few ports to this host instead, asking would use one up in vain.
 */
async function giveAddresses(
  { provider, clock }: ChartContext,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<void> {
  if (provider.name !== 'kind') return;
  if (provider.environment().fidelity.some((line) => line.startsWith('LoadBalancer'))) return;
  const ask = async ({ metadata }: KubeObject) => {
    // A pre hook may outlast the provider's wait for the Service.
    while (!(await provider.endpoint(metadata.name, signal).catch(() => null))) {
      await clock.sleep(1000, signal);
    }
  };
  await Promise.allSettled(objects.filter(isLoadBalancer).map(ask));
}

/** Nothing for a hook that has no other event. */
function withoutHookEvent(object: KubeObject, event: string): KubeObject[] {
  const events = hookEvents(object);
  if (!events.includes(event)) return [object];
  const others = events.filter((one) => one !== event).join(',');
  const annotations = { ...object.metadata.annotations, 'helm.sh/hook': others };
  return others === '' ? [] : [{ ...object, metadata: { ...object.metadata, annotations } }];
}
