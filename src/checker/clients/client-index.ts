import type { RunEvent } from '../../model/event.ts';
import { responsiveSpans } from '../availability/outage/responsive.ts';
import { indexLoad } from '../index-evidence.ts';
import { type ClientEvidence, inOrder, type RunIndex } from '../run-index.ts';

/** The events about the reference client's load and keys. */
const ofReference: ReadonlySet<string> = new Set([
  'app',
  'initial',
  'counter-read',
  'ledger',
  'generator',
  'generators',
  'generator-clock',
  'generator-lost',
  'idle-growth',
  'deliveries',
]);

/**
 * The run as if this client had been its only load: the same faults, servers and host, with the
 * client's history and reads. The checks of the reference client apply to it unchanged.
 */
export function indexClient(run: RunIndex, evidence: ClientEvidence): RunIndex {
  const { client, operations, ledgers } = evidence;
  const app: RunEvent = { kind: 'app', atUs: 0, own: true, service: client.id };
  const events = inOrder([
    ...run.events.filter(({ kind }) => !ofReference.has(kind)),
    ...evidence.events.filter(({ kind }) => kind !== 'app'),
    app,
  ]);
  const plan = { ...run.plan, load: { ...run.plan.load, rate: client.rate } };
  const own = indexLoad({ plan, events, operations, ...(ledgers && { ledgers }) }, run.topology);
  // Time after this client's last request is no outage, even if the reference client's load went
  // on.
  const lastUs = own.history.startUs.at(-1) ?? 0;
  const load = own.load && { ...own.load, toUs: Math.min(own.load.toUs, lastUs) };
  const indexed = { ...run, ...own, plan, events, load };
  return { ...indexed, responsive: responsiveSpans(run, indexed) };
}
