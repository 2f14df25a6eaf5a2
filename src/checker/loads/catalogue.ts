/** Chooses the checker of a workload. */
import type { Plan } from '../../model/plan.ts';
import { hasJobs } from '../../model/schema/workloads.ts';
import type { LoadChecker } from '../load-analysis.ts';
import { isOwnApp, ofKind, type RunIndex } from '../run-index.ts';
import { httpCounter, ignoringLedger } from './http-counter/workload.ts';
import { ledgerDoubt } from './ledger-counter/followed.ts';
import { ledgerCounter } from './ledger-counter/workload.ts';
import { pubsubOver } from './pubsub/workload.ts';
import { bullmq, queue } from './queue/workload.ts';

/** The workload that drives an app. Whether a user's app keeps a ledger shows only in the evidence. */
export function loadCheckerFor(
  app: { readonly own: boolean },
  { load }: Pick<Plan, 'load'>,
): LoadChecker {
  if (load.workload === 'queue') return queue;
  if (load.workload === 'bullmq') return bullmq;
  return app.own ? ledgerCounter : httpCounter;
}

/** The workload that produced a run's evidence. */
export function loadCheckerOf(run: RunIndex): LoadChecker {
  if (run.plan.load.workload === 'pubsub') return pubsubOver(ledgerCounter);
  if (hasJobs(run.plan.load.workload) || ofKind(run.events, 'ledger').length === 0) {
    return loadCheckerFor({ own: isOwnApp(run) }, run.plan);
  }
  if (ofKind(run.events, 'app').at(-1)?.page === undefined) return ledgerCounter;
  const doubt = ledgerDoubt(run);
  if (doubt !== null) return ignoringLedger(doubt);
  return { ...ledgerCounter, mayBeShared: httpCounter.mayBeShared };
}
