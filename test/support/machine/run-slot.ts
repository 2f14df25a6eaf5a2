import { once } from 'node:events';
import { connect } from 'node:net';
import type { Concurrency } from './admission.ts';

/** Where the scheduler listens; absent outside the tests that share the machine. */
export const machineVariable = 'RKC_TEST_MACHINE';

/** Permission to start a run, released by `dispose` or when the process ends. */
export type RunSlot = Disposable;

/** Waits until there is capacity for one more run. Without a scheduler there is no wait. */
export async function takeRunSlot(concurrency: Concurrency = 'many'): Promise<RunSlot> {
  const path = process.env[machineVariable];
  if (path === undefined) return { [Symbol.dispose]: () => {} };
  const socket = connect(path);
  await once(socket, 'connect');
  socket.write(`${process.pid} ${concurrency}\n`);
  await once(socket, 'data');
  // the scheduler ends with the test runner
  socket.on('error', () => {});
  socket.unref();
  return { [Symbol.dispose]: () => socket.destroy() };
}
