import { systemClock } from '../../../../platform/clock.ts';
import type { FifoPool } from '../fifo-pool.ts';
import type { ImageStore } from '../image/images.ts';
import type { Tools } from '../image/tools.ts';
import type { Machines } from '../machines.ts';
import type { AddressPool } from '../network/addresses.ts';
import type { ObjectStore } from '../store/store.ts';
import type { Disks } from './disks.ts';

/** What all parts of the kubelets share; a single process runs them all. */
export interface NodeContext {
  readonly store: ObjectStore;
  readonly tools: Tools;
  readonly images: ImageStore;
  readonly podAddresses: AddressPool;
  readonly fifos: FifoPool;
  readonly disks: Disks;
  /** The machines behind the nodes. Only the kubelet of a machine that is up does anything. */
  readonly machines: Machines;
  /** There is only one user, so no other user ids and no chown. */
  readonly rootless: boolean;
  /** Returns a number that no other pod of this run has had. */
  nextSerial(): number;
  /** Ends the run with an error, so that the set-up is not blamed for a step of the node itself. */
  fail(step: string, error: unknown): void;
  /** Names a part of the set-up without which the run goes on. */
  notTested(line: string): void;
  /** For lines that only help to debug the provider. */
  log(line: string): void;
}

/** Resolves at the store's next change, after `timeoutMs`, or when the signal aborts. */
export function nextChange(
  store: ObjectStore,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      clearTimeout(timer);
      unsubscribe();
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, timeoutMs);
    const unsubscribe = store.subscribe((object) => {
      if (object.kind !== 'Event' && object.kind !== 'Pod') done();
    });
    if (signal.aborted) done();
    else signal.addEventListener('abort', done, { once: true });
  });
}

/** Waits, but ends early when the signal aborts. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return systemClock.sleep(ms, signal).catch(() => {});
}
