import { isIP } from 'node:net';
import type { TopologyContext } from '../context.ts';

/** How often an address that is still not the pod's own is tried again, ms. */
const againMs = 2000;

/**
 * Connects, from inside the cluster, to every address by which a server is known and that is not
 * its pod's own: its address in CLUSTER NODES, and its host names in CLUSTER SLOTS. A fixed or
 * stale address is answered by nobody or by another server, an announced host name or load balancer
 * by the pod itself. Goes on until it is disposed of.
 */
export function dialAnnounced(context: TopologyContext): Disposable {
  const { recorder, observer, clock, signal, topology } = context;
  const closing = new AbortController();
  const until = AbortSignal.any([signal, closing.signal]);
  const dialling = new Set<string>();
  const said = new Map<string, string>();

  const dial = async (uid: string, pod: string, announced: string) => {
    const answer = await observer.ask(dialable(announced), topology.announced.ask);
    const answeredId = answer.ok ? topology.announced.identity(answer.reply) : null;
    const error = answer.ok ? null : answer.error.message;
    const key = `${uid} ${announced}`;
    const text = JSON.stringify([answeredId, error]);
    if (said.get(key) === text) return;
    said.set(key, text);
    recorder.record({ kind: 'announced', pod, uid, announced, answeredId, error });
  };
  const dialAgain = async (uid: string) => {
    for (;;) {
      const pod = recorder.world.pods.get(uid)?.pod;
      const foreign = topology.announced.addresses(recorder.world, uid);
      if (!pod || foreign.length === 0) return;
      await Promise.all(foreign.map((announced) => dial(uid, pod.name, announced)));
      await clock.sleep(againMs, until);
    }
  };
  const start = (uid: string) => {
    if (dialling.has(uid) || topology.announced.addresses(recorder.world, uid).length === 0) return;
    dialling.add(uid);
    dialAgain(uid)
      .catch(() => {}) // aborted, or the observer is gone: the blind guard speaks of that
      .finally(() => dialling.delete(uid));
  };
  const startAll = () => {
    for (const uid of recorder.world.views.keys()) start(uid);
  };
  startAll(); // servers at rest send no further view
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
