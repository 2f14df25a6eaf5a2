import type { PhaseName } from '../model/event/lifecycle.ts';
import type { RunContext } from './context.ts';

/** What the user reads for each phase. The report folder stores the names. */
const labels: Readonly<Record<PhaseName, string>> = {
  provision: 'preparing the cluster',
  steps: 'running the set-up steps',
  deploy: 'deploying',
  ready: 'waiting for the Redis pods',
  connect: 'connecting to Redis',
  form: 'forming the topology',
  settle: 'waiting for replicas to sync',
  page: 'finding the app',
  fill: 'writing the data set',
  'load-before': 'measuring baseline load',
  snapshot: 'saving server state',
  inject: 'injecting the fault',
  observe: 'observing the fault',
  heal: 'ending the fault',
  recover: 'waiting for recovery',
  'load-after': 'measuring load after recovery',
  window: 'confirming stability',
  verify: 'verifying the data set',
  drain: 'stopping the load',
  audit: 'verifying acknowledged writes',
  report: 'writing the report',
  dispose: 'cleaning up',
};

/** `f2.3` as `fault f2, attempt 3`. */
function faultTitle(id: string): string {
  return id.replace(/^(?=[fm]\d)/, 'fault ').replace('.', ', attempt ');
}

/** Runs one step of the scenario and records its beginning and its end, even when it fails. */
export async function phase<T>(
  context: Pick<RunContext, 'recorder' | 'progress'>,
  name: PhaseName,
  step: () => Promise<T>,
  faultId?: string,
): Promise<T> {
  const of = faultId === undefined ? {} : { faultId };
  const label = faultId === undefined ? labels[name] : `${faultTitle(faultId)}: ${labels[name]}`;
  context.progress.phase(label, name);
  context.recorder.record({ kind: 'phase', name, edge: 'begin', ...of });
  try {
    return await step();
  } finally {
    context.recorder.record({ kind: 'phase', name, edge: 'end', ...of });
  }
}
