import { unknownOptionText } from '../model/client/catalogue.ts';
import { clientNames } from '../model/client/library.ts';
import { type ClientPlan, clientText } from '../model/plan.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import type { Origins } from './consistency.ts';
import { itemError } from './plan-source.ts';
import type { PlanValues } from './plan-values.ts';

/** Twelve fit two cores; this leaves room for versions, and bounds what a plan can deploy. */
const maxClients = 24;

/**
 * Checks the client libraries of a plan.
 * @throws UsageError for an unknown library or option, and for settings that contradict each other
 */
export function checkClients(values: PlanValues, origins: Origins): void {
  const { clients = [] } = values;
  let count = 0;
  for (const [index, client] of clients.entries()) {
    count += client.name === 'all' ? clientNames.length : 1;
    const isRepeated = clients.slice(0, index).some((other) => isSame(other, client));
    const problem =
      problemOf(client, clients.length) ??
      (isRepeated ? `${clientText(client)} is given twice` : null) ??
      (count > maxClients ? `a run takes at most ${maxClients} clients` : null) ??
      (client.name === 'none' ? null : conflictOf(values));
    if (problem !== null) throw itemError(origins.clients, index, problem);
  }
}

function conflictOf({ assertOnly, workload }: PlanValues): string | null {
  if (assertOnly) return 'assert-only sends no load to a client';
  return workload === 'bullmq' ? 'BullMQ brings its own client; use --workload queue' : null;
}

function isSame(one: ClientPlan, other: ClientPlan): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

function problemOf(client: ClientPlan, listed: number): string | null {
  const { name, tuned, version, options } = client;
  if (name === 'none')
    return listed > 1 || tuned || version || options ? 'none stands alone' : null;
  if (name === 'all') {
    return version || options ? 'versions and options belong to one library; name it' : null;
  }
  const known = clientNames.find((one) => one === name);
  if (known) return unknownOptionText(known, null, options ?? {});
  const names = [...clientNames, 'all', 'none'];
  return `unknown client ${name}${didYouMean(name, names)} (there are: ${names.join(', ')})`;
}

/** Whether the user left the choice of faults to us. */
function hasDefaultFaults({ fault, steps, beside, assertOnly }: PlanValues): boolean {
  return fault === undefined && steps === undefined && beside === undefined && !assertOnly;
}

/** The clients of the plan. The default run of a shipped topology shows one real library. */
export function clientsOf(values: PlanValues, shipped: boolean): readonly ClientPlan[] {
  const { clients, workload = 'counter' } = values;
  if (clients) return clients.filter(({ name }) => name !== 'none');
  const isDefaultRun = shipped && hasDefaultFaults(values) && workload === 'counter';
  return isDefaultRun ? [{ name: 'ioredis', tuned: true, informational: true }] : [];
}

/** Whether the plan names a client and no fault, so that it gets the faults that separate clients. */
export function needsClientFaults(values: PlanValues): boolean {
  const decides = ({ name, informational }: ClientPlan) => name !== 'none' && !informational;
  return hasDefaultFaults(values) && (values.clients ?? []).some(decides);
}
