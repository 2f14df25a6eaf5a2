import { isIP } from 'node:net';
import type { TopologyContext } from '../context.ts';

/** How often an address that is still not the pod's own is tried again, ms. */
const retryMs = 2000;
const notDialled = {
  ok: false,
  error: { class: 'outside', message: 'not dialled, because it is outside the test cluster' },
} as const;

/**
 * Connects, from inside the cluster, to every announced address that is not the pod's own: the one
 * in CLUSTER NODES, and the host names in CLUSTER SLOTS. A fixed or stale address reaches no server
 * or the wrong one; a valid host name or load balancer reaches the pod. Runs until disposed.
 */
export function dialAnnounced(
  context: TopologyContext,
  isOutside?: (address: string) => Promise<boolean>,
): Disposable {
  const { recorder, observer, clock, signal, topology } = context;
  const closing = new AbortController();
  const until = AbortSignal.any([signal, closing.signal]);
  const dialling = new Set<string>();
  const lastResults = new Map<string, string>();

  const dial = async (uid: string, pod: string, announced: string) => {
    const answer =
      isOutside && (await isOutside(announced))
        ? notDialled
        : await observer.ask(dialable(announced), topology.announced.ask);
    // An observer that did not answer says nothing about the address, so the last result stands.
    if (!answer.ok && answer.error.class === 'observer') return;
    const answeredId = answer.ok ? topology.announced.identity(answer.reply) : null;
    const error = answer.ok ? null : answer.error.message;
    const key = `${uid} ${announced}`;
    const text = JSON.stringify([answeredId, error]);
    if (lastResults.get(key) === text) return;
    lastResults.set(key, text);
    recorder.record({ kind: 'announced', pod, uid, announced, answeredId, error });
  };
  const dialRepeatedly = async (uid: string) => {
    for (;;) {
      const pod = recorder.world.pods.get(uid)?.pod;
      const foreign = topology.announced.addresses(recorder.world, uid);
      if (!pod || foreign.length === 0) return;
      await Promise.all(foreign.map((announced) => dial(uid, pod.name, announced)));
      await clock.sleep(retryMs, until);
    }
  };
  const start = (uid: string) => {
    if (dialling.has(uid) || topology.announced.addresses(recorder.world, uid).length === 0) return;
    dialling.add(uid);
    dialRepeatedly(uid)
      .catch(() => {}) // aborted, or the observer is down, which the coverage guard reports
      .finally(() => dialling.delete(uid));
  };
  const startAll = () => {
    for (const uid of recorder.world.views.keys()) start(uid);
  };
  startAll(); // an idle server sends no further view
  const unsubscribe = recorder.subscribe((event) => {
    if (event.kind === 'view') startAll();
  });
  return {
    [Symbol.dispose]() {
      unsubscribe();
      closing.abort();
    },
  };
}

/** CLUSTER NODES writes IPv6 addresses without brackets. */
function dialable(address: string): string {
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon);
  return isIP(host) === 6 ? `[${host}]${address.slice(colon)}` : address;
}
