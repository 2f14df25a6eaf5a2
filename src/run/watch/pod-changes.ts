import { podState } from '../../kube/pod-state.ts';
import type { PodEvent } from '../../model/event/kube.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  clientLabel,
  generatorPart,
  partLabel,
  partOfPod,
  probeLabel,
} from '../../source/parts/part.ts';
import type { RunContext } from '../context.ts';

/** Records what changed about the pods from one list to the next. */
export interface PodChanges {
  record(pods: readonly KubeObject[]): void;
  /** How many events each present Redis pod has had, so that a missing event shows. */
  turns(): readonly { readonly uid: string; readonly turn: number }[];
}

export function podChanges({
  recorder,
  setup,
}: Pick<RunContext, 'recorder' | 'setup'>): PodChanges {
  /** The last state of each present pod, as text to compare with. */
  const known = new Map<string, { readonly name: string; readonly text: string }>();
  const turns = new Map<string, number>();

  const recordState = (object: KubeObject) => {
    const pod = podState(object);
    const text = JSON.stringify(pod);
    if (known.get(pod.uid)?.text === text) return;
    known.set(pod.uid, { name: pod.name, text });
    const part = partOfPod(object, setup);
    const event: PodEvent = { kind: 'pod', pod, part };
    if (part !== 'redis') {
      recorder.record(event);
      return;
    }
    const turn = (turns.get(pod.uid) ?? 0) + 1;
    turns.set(pod.uid, turn);
    recorder.record({ ...event, turn });
  };

  const recordGone = (uid: string, name: string) => {
    const turn = turns.get(uid);
    known.delete(uid);
    turns.delete(uid);
    const last = turn === undefined ? {} : { turn: turn + 1 };
    recorder.record({ kind: 'pod-gone', name, uid, ...last });
  };

  return {
    record(pods) {
      for (const pod of pods) {
        const { labels = {} } = pod.metadata;
        // No trouble of a client library's, a probe's or a generator's pod may count against the
        // set-up.
        if (labels[clientLabel] || labels[probeLabel]) continue;
        if (labels[partLabel] !== generatorPart) recordState(pod);
      }
      const present = new Set(pods.map(({ metadata }) => metadata.uid ?? ''));
      for (const [uid, { name }] of known) if (!present.has(uid)) recordGone(uid, name);
    },
    // A presumed server may have been left out since its last event.
    turns: () =>
      [...turns]
        .filter(([uid]) => recorder.world.pods.get(uid)?.part !== 'other')
        .map(([uid, turn]) => ({ uid, turn })),
  };
}
