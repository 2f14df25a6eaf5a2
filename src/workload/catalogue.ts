import { isOwnApp, ofKind, type RunIndex } from '../checker/run-index.ts';
import { httpCounter } from './http-counter/checks/workload.ts';
import { ledgerCounter } from './ledger-counter/checks/workload.ts';
import type { Workload } from './workload.ts';

/** The workload for an app. This is the only place that takes our own app to mean a ledger. */
export function workloadFor(app: { readonly own: boolean }): Workload {
  return app.own ? ledgerCounter : httpCounter;
}

/** The workload that produced a run's evidence. */
export function workloadOf(run: RunIndex): Workload {
  if (ofKind(run.events, 'ledger').length > 0) return ledgerCounter;
  return workloadFor({ own: isOwnApp(run) });
}
