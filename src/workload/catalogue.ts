import { isOwnApp, ofKind, type RunIndex } from '../checker/run-index.ts';
import { httpCounter, ignoringLedger } from './http-counter/checks/workload.ts';
import { ledgerDoubt } from './ledger-counter/checks/followed.ts';
import { ledgerCounter } from './ledger-counter/checks/workload.ts';
import { pubsubOver } from './pubsub/workload.ts';
import type { Workload } from './workload.ts';

/** The workload that drives an app. Whether a user's app keeps a ledger shows only in the evidence. */
export function workloadFor(app: { readonly own: boolean }): Workload {
  return app.own ? ledgerCounter : httpCounter;
}

/** The workload that produced a run's evidence. */
export function workloadOf(run: RunIndex): Workload {
  if (run.plan.load.workload === 'pubsub') return pubsubOver(ledgerCounter);
  if (ofKind(run.events, 'ledger').length === 0) return workloadFor({ own: isOwnApp(run) });
  if (ofKind(run.events, 'app').at(-1)?.page === undefined) return ledgerCounter;
  const doubt = ledgerDoubt(run);
  if (doubt !== null) return ignoringLedger(doubt);
  return { ...ledgerCounter, mayBeShared: httpCounter.mayBeShared };
}
