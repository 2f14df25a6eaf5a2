/** The wait in which the probes of pods that were not replaced meet an upgrade's new files. */

import { sum } from '../../../model/collections.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { ProbeCount } from '../../../model/kube/pod.ts';
import type { TopologyContext } from '../../context.ts';
import { listEvents } from '../../setup/start/kube-events.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { livePodsOf } from './upgrade-workloads.ts';

const pollMs = 1000;

/** Whether the probes have made their attempts since the watch began, and none has failed. */
type HavePassed = () => Promise<boolean>;

/** Gives the probes time to act, unless each has made an attempt and none has failed. */
export async function awaitProbes(
  context: TopologyContext,
  workloads: readonly KubeObject[],
  attemptMs: number,
  effectMs: number,
): Promise<void> {
  const { provider, clock, signal } = context;
  const havePassed = await (provider.traits.imitatesKubernetes
    ? watchEvents(context)
    : watchCounters(context, workloads));
  const stalledMs = stallExtension(context, effectMs);
  const startUs = clock.nowUs();
  const waitedMs = (): number => (clock.nowUs() - startUs) / 1000;
  while (waitedMs() < Math.min(effectMs, attemptMs + stalledMs()))
    await clock.sleep(pollMs, signal);
  if (!(await havePassed())) await clock.sleep(Math.max(0, effectMs - waitedMs()), signal);
}

/** Only on embedded does every failure leave an Event. */
async function watchEvents(context: TopologyContext): Promise<HavePassed> {
  const failures = async (): Promise<number | null> => {
    const events = await listEvents(context);
    return events && sum(events.map(({ reason, count }) => (reason === 'Unhealthy' ? count : 0)));
  };
  const before = await failures();
  return async () => before !== null && (await failures()) === before;
}

/** A kubelet that does not give its counters proves nothing. */
async function watchCounters(
  context: TopologyContext,
  workloads: readonly KubeObject[],
): Promise<HavePassed> {
  const { provider, signal } = context;
  const pods = (await Promise.all(workloads.map((one) => livePodsOf(context, one)))).flat();
  const nodes = [...new Set(pods.map(({ nodeName }) => nodeName))];
  const read = async (): Promise<readonly ProbeCount[] | null> => {
    const ofNodes = await Promise.all(
      nodes.map((node) => node && provider.probeCounts?.(node, signal).catch(() => null)),
    );
    if (!ofNodes.every((counts) => Array.isArray(counts))) return null;
    const isWatched = ({ uid, probe }: ProbeCount) =>
      probe !== 'Startup' && pods.some((pod) => pod.uid === uid);
    return ofNodes.flat().filter(isWatched);
  };
  const before = await read();
  return async () => {
    const now = before?.length ? await read() : null;
    if (!before || !now || now.length !== before.length) return false;
    return before.every((old) =>
      now.some(
        ({ uid, container, probe, passed, other }) =>
          [uid, container, probe, other].join() ===
            [old.uid, old.container, old.probe, old.other].join() && passed > old.passed,
      ),
    );
  };
}
