import type { WorkloadName } from '../model/schema/workloads.ts';
import type { Driver } from './driver.ts';
import { openHttpCounter } from './http-counter/driver.ts';
import { openLedgerCounter } from './ledger-counter/driver.ts';
import { openBullmq, openQueue } from './queue/driver.ts';

/** The live half of each workload. Its checks are in checker/loads/. */
export const drivers: Readonly<Record<WorkloadName, Driver>> = {
  'ledger-counter': openLedgerCounter,
  'http-counter': openHttpCounter,
  queue: openQueue,
  bullmq: openBullmq,
};
