import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import { startPodWatch } from '../../../../src/run/watch/pod-watch.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';

export const objectOf = (kind: string, uid: string, resourceVersion?: string): KubeObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'app', uid, resourceVersion },
  spec: { containers: [] },
});

/** A pod watch on a provider that lists `cluster.objects`. */
export function watchedPods(objects: readonly KubeObject[]) {
  const cluster = { objects };
  const recorder = openRecorder(systemClock, 0, { write() {} } as unknown as NdjsonWriter);
  const context = {
    recorder,
    clock: systemClock,
    signal: new AbortController().signal,
    state: {},
    setup: { objects: [], selector: 'app=redis', topology: 'cluster' },
    provider: { list: async (kind: string) => cluster.objects.filter((one) => one.kind === kind) },
  } as unknown as RunContext;
  const watch = startPodWatch(context);
  const lists = () => recorder.events.filter((event) => event.kind === 'listed');
  return { cluster, context, lists, [Symbol.asyncDispose]: watch.close };
}
