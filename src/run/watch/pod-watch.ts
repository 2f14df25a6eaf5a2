import { DeadlineError, describeError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { waitFor } from '../../platform/wait.ts';
import type { RunContext } from '../context.ts';
import { endpointChanges } from './endpoint-changes.ts';
import { podChanges } from './pod-changes.ts';

export interface PodWatch {
  /** Ends the loop; resolves when the current call has ended. */
  close(): Promise<void>;
}

const pollIntervalMs = 200;
/** How often an unchanged list is recorded as a heartbeat, to prove coverage. */
const heartbeatUs = 1_000_000;
/** A fault goes ahead without its list after this long, and the checker reports the gap. */
const beforeFaultMs = 5000;

/**
 * Polls pods and endpoints and records what changed. It lists them again and again instead of
 * watching, because a watch that ended silently would look like an outage.
 */
export function startPodWatch(context: RunContext): PodWatch {
  const { provider, recorder, clock, signal } = context;
  const closing = new AbortController();
  const until = AbortSignal.any([signal, closing.signal]);
  const changes = podChanges(context);
  const recordEndpoints = endpointChanges(context);
  let lastHeartbeatUs = Number.NEGATIVE_INFINITY;
  /** The latest lists. A provider that returns the same arrays again says that nothing changed. */
  let pods: readonly KubeObject[] = [];
  let slices: readonly KubeObject[] = [];
  let versions: string | null = null;
  /** The next list is for a fault, which waits until this is null again. */
  let wantedUs: number | null = null;
  let pause = new AbortController();

  const poll = async () => {
    const askedUs = recorder.nowUs();
    const [podsNow, slicesNow] = await Promise.all([
      provider.list('Pod', null, until),
      provider.list('EndpointSlice', null, until),
    ]);
    if (podsNow !== pods) changes.record(podsNow);
    if (podsNow !== pods || slicesNow !== slices) recordEndpoints(slicesNow);
    const versionsNow =
      podsNow === pods && slicesNow === slices ? versions : versionsOf([...podsNow, ...slicesNow]);
    const isUnchanged = versionsNow !== null && versionsNow === versions;
    const isWanted = wantedUs !== null && askedUs >= wantedUs;
    pods = podsNow;
    slices = slicesNow;
    const isDue = recorder.nowUs() - lastHeartbeatUs >= heartbeatUs;
    if (versionsNow === versions && !isDue && !isWanted) return;
    versions = versionsNow;
    lastHeartbeatUs = recorder.nowUs();
    if (isWanted) wantedUs = null;
    recorder.record({
      kind: 'listed',
      pods: changes.turns(),
      ...(isUnchanged && { unchangedUntilUs: askedUs }),
      ...(isWanted && { beforeFault: true }),
    });
  };

  const loop = async () => {
    let failing = false;
    while (!until.aborted) {
      pause = new AbortController();
      try {
        await poll();
        failing = false;
      } catch (error) {
        if (until.aborted) return;
        if (!failing)
          recorder.record({ kind: 'note', text: `cannot list pods: ${describeError(error)}` });
        failing = true;
      }
      await clock.sleep(pollIntervalMs, pause.signal).catch(() => {});
    }
  };
  const running = loop();
  context.state.listPodsBeforeFault = async () => {
    wantedUs = recorder.nowUs();
    pause.abort();
    const wait = { what: 'a list of the pods', timeoutMs: beforeFaultMs, everyMs: 2 };
    await waitFor({ ...wait, clock, signal }, () =>
      wantedUs === null ? { done: true, value: null } : { done: false, seen: 'none' },
    ).catch((error: unknown) => {
      wantedUs = null;
      if (!(error instanceof DeadlineError)) throw error;
    });
  };
  return {
    async close() {
      closing.abort();
      pause.abort();
      await running;
    },
  };
}

/**
 * Null if an object has no version. Equal states would not do, because readiness may have flipped
 * and returned.
 */
function versionsOf(objects: readonly KubeObject[]): string | null {
  const metadata = objects.map((object) => object.metadata);
  if (!metadata.every(({ uid, resourceVersion }) => uid && resourceVersion)) return null;
  return metadata
    .map(({ uid, resourceVersion }) => `${uid} ${resourceVersion}`)
    .sort()
    .join();
}
