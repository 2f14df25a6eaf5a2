/** What the checks of the user's application left out. Such a check may have no finding at all. */

import type { EventLines } from '../../model/application/event-lines/event-lines.ts';
import type { CheckExemption } from '../../model/verdict/exemption.ts';
import { consumerExemptions } from '../availability/app-consumers.ts';
import { ofKind } from '../run-index.ts';
import type { ApplicationEvidence } from './judge-applications.ts';
import { unprovenClients } from './workloads/proof-of-work.ts';
import { workloadExemptions } from './workloads/results.ts';

export function applicationExemptions(
  evidence: ApplicationEvidence & { readonly eventLines: EventLines | undefined },
): readonly CheckExemption[] {
  const { run, perFault, eventLines } = evidence;
  return [
    ...workloadExemptions(evidence),
    ...unprovenClients(run, perFault, eventLines),
    ...consumerExemptions(run),
    ...ofKind(run.events, 'unwatched').map((one) => ({ ...one, type: 'unwatched' as const })),
  ];
}
