import type { Driver } from './driver.ts';
import { openHttpCounter } from './http-counter/driver.ts';
import { openLedgerCounter } from './ledger-counter/driver.ts';
import { openBullmq, openQueue } from './queue/driver.ts';
import type { WorkloadName } from './workload.ts';

/** The live half of the catalogue. It is a file of its own so that the checker imports no I/O. */
export const drivers: Readonly<Record<WorkloadName, Driver>> = {
  'ledger-counter': openLedgerCounter,
  'http-counter': openHttpCounter,
  queue: openQueue,
  bullmq: openBullmq,
};
