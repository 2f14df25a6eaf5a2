import type { ServerFacts } from '../model/server-facts.ts';
import { type Finding, isFailure } from '../model/verdict/finding.ts';
import type { Fix } from '../model/verdict/fix.ts';
import type { Warning } from '../model/verdict/warning.ts';
import { remedies } from '../remedy/catalogue.ts';
import type { Correction, Proposal } from '../remedy/remedy.ts';

/** The remedies that a run's failures and warnings name, written for the servers as they are now. */
export function runProposals(
  {
    checks,
    warnings = [],
  }: { readonly checks: readonly Finding[]; readonly warnings?: readonly Warning[] },
  servers: readonly ServerFacts[],
  outageBudgetMs: number | null,
  victimWorkloads: readonly string[] = [],
): readonly Proposal[] {
  const proposalsOf = (
    finding: Pick<Proposal, 'source' | 'id' | 'reason'>,
    fix: Fix | undefined,
  ) => {
    const remedy = remedies.find(({ id }) => id === fix?.remedy?.id);
    const second = remedies.find(({ id }) => id === fix?.remedy?.otherwise);
    return (fix?.remedy?.servers ?? []).flatMap(({ workload, container }) => {
      // A Deployment and a StatefulSet may have one name.
      const named = servers.filter(
        (one) => one.workload.name === workload && one.container === container,
      );
      return named.flatMap((server) => {
        const setup = { server, servers, victimWorkloads, outageBudgetMs };
        const [first, next] = [remedy?.write(setup), second?.write(setup)];
        if (!remedy || !first) return [];
        const correction = second && next ? orElse(first, { title: second.title, ...next }) : first;
        const key = [finding.id, remedy.id, server.workload.kind, workload, container].join();
        return [[key, { ...finding, workload, title: remedy.title, correction }] as const];
      });
    });
  };
  const ofCauses = checks
    .filter(isFailure)
    .flatMap(({ cause, explanation, observed, fix }) =>
      cause
        ? proposalsOf({ source: 'cause', id: cause.id, reason: explanation ?? observed }, fix)
        : [],
    );
  const ofWarnings = warnings.flatMap(({ id, message, fix }) =>
    proposalsOf({ source: 'warning', id, reason: message }, fix),
  );
  return [...new Map([...ofCauses, ...ofWarnings]).values()];
}

function orElse(first: Correction, last: Correction): Correction {
  return { ...first, otherwise: first.otherwise ? orElse(first.otherwise, last) : last };
}
