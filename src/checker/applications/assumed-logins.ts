/** Clients whose login works in the run because their stand-in equals that of the servers. */

import { wasEverConnected } from '../../expectations/workloads/connected.ts';
import type { AssumedLogin } from '../../model/application/assumed-login.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

type Run = Pick<RunIndex, 'events'>;

export const howToShareLogin =
  "read the servers' key, or if production keeps the two equal, add plain Secrets with test values to --manifests";

function ofClients({ events }: Run): readonly AssumedLogin[] {
  return ofKind(events, 'assumed-login').filter(
    ({ workload, namesRedis }) => namesRedis || wasEverConnected(events, workload),
  );
}

/** Two places in a store may hold one value, so this is never a failure. */
export function assumedLoginFindings(run: Run): readonly Finding[] {
  return ofClients(run)
    .filter(({ isFromOtherPlace }) => isFromOtherPlace)
    .map(({ workload, text }) => {
      const subject = { kind: 'workload', name: workload } as const;
      return {
        id: 'app-survives',
        verdict: 'inconclusive',
        doubt: 'ambiguous',
        expected: `${workload} has the servers' password in production too`,
        observed: `${text}. Their stand-ins are equal, so the run cannot show a wrong password; let it ${howToShareLogin}`,
        evidence: [],
        subjects: [subject],
        exemptions: [
          {
            type: 'stand-in-password',
            subject,
            reason: "a stand-in gave it the servers' password",
          },
        ],
      };
    });
}

/** One value encrypts differently each time, so different ciphertexts are no sign of a mistake. */
export function uncomparedPasswords(run: Run) {
  return ofClients(run)
    .filter(({ isFromOtherPlace }) => !isFromOtherPlace)
    .map(({ workload, text }) => ({
      subject: workload,
      message: `A stand-in gave ${workload} the servers' password, and the source does not show that it has the same one in production`,
      evidence: [text],
    }));
}
