import { InfrastructureError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { TopologyContext } from '../../context.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { type ChangedFile, changedFiles } from './changed-files.ts';
import { livePodsOf } from './upgrade-workloads.ts';

/** By default the kubelet updates a pod's volumes every 60 to 90 s. */
const arriveWithinMs = 120_000;
const pollMs = 2000;

/**
 * Waits until the running pods of these workloads see the upgrade's files. A file that cannot be
 * read, as in an image without `cat`, gets the whole time.
 * @returns the files that still had their old content at the deadline, as `PATH in POD`
 */
export async function awaitMountedFiles(
  context: TopologyContext,
  workloads: readonly KubeObject[],
): Promise<readonly string[]> {
  const { setup, recorder, progress, clock, signal } = context;
  let left: (ChangedFile & { readonly pod: string })[] = [];
  for (const workload of workloads) {
    const files = changedFiles(workload, setup.objects, setup.upgrade?.objects ?? []);
    for (const { name: pod } of await livePodsOf(context, workload)) {
      left.push(...files.map((file) => ({ ...file, pod })));
    }
  }
  // This only shortens the wait, so a pod that has gone meanwhile is no error.
  const pods = [...new Set(left.map(({ pod }) => pod))];
  await Promise.allSettled(pods.map((pod) => context.provider.refreshPod?.(pod, signal)));
  const startUs = recorder.nowUs();
  const stalledMs = stallExtension(context, arriveWithinMs);
  const leftMs = () => arriveWithinMs + stalledMs() - (recorder.nowUs() - startUs) / 1000;
  using shown = showWait(context);
  for (;;) {
    const arrived = await Promise.all(left.map((file) => hasArrived(context, file.pod, file)));
    const lateFiles = left
      .filter((_, index) => arrived[index] === false)
      .map(({ path, pod }) => `${path} in ${pod}`);
    left = left.filter((_, index) => !arrived[index]);
    if (left[0] === undefined || leftMs() <= 0) return lateFiles;
    progress.status(`waiting for the kubelet to update ${left[0].path} in ${left[0].pod}`);
    shown.update({ what: `the kubelet to update ${left[0].path}`, leftMs });
    await clock.sleep(pollMs, signal);
  }
}

/** Null when the file cannot be read. */
async function hasArrived(
  { provider, signal }: TopologyContext,
  pod: string,
  { container, path, content }: ChangedFile,
): Promise<boolean | null> {
  try {
    const read = await provider.exec(pod, container, ['cat', path], { timeoutMs: 10_000 }, signal);
    if (read.exitCode === 0) return read.stdout.toString() === content;
    return /^cat: .*No such file/.test(read.stderr.toString()) ? content === null : null;
  } catch (error) {
    if (error instanceof InfrastructureError) return null;
    throw error;
  }
}
