/** Applies the rules for clients to each address of a release's apps, deployed in a run or not. */
import { objectName } from '../kube/manifest-source.ts';
import type { SourceIndex } from '../kube/resolved/objects.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Address, Client, Route, Routing } from '../source/routes/route.ts';
import { hasPods, routingOf } from '../source/routes/routing.ts';
import type { LintedRelease, ReleaseProblem, ReleaseRule } from './rule.ts';
import type { Subject } from './subject.ts';

/** One address with its route. */
export interface Target extends Route<Subject>, Address<Subject> {
  readonly client: Client<Subject>;
  readonly release: LintedRelease;
  readonly index: SourceIndex;
}

/** The workloads that have pods and run no server. */
export function appsOf({ servers }: LintedRelease, index: SourceIndex): readonly KubeObject[] {
  return index.workloads.filter(
    (one) => hasPods(one) && !servers.some(({ workload }) => workload === one),
  );
}

const routings = new WeakMap<LintedRelease, Routing<Subject>>();

/** A release is compared with one other at most, so all rules share one result. */
export function routingIn(
  release: LintedRelease,
  previous: LintedRelease | null = null,
): Routing<Subject> {
  const routing =
    routings.get(release) ?? routingOf(release, previous ? routingIn(previous) : undefined);
  routings.set(release, routing);
  return routing;
}

export interface ClientProblem extends ReleaseProblem {
  /** Ends the message with what Redis offers. The mistake stays the same when this changes. */
  readonly hint?: string;
  /** Too weak a sign in a release that may be working, so only a change that brings it counts. */
  readonly onlyIfNew?: true;
  /** A release that runs in production disproves the error, so only a change that brings it fails. */
  readonly errorIfNew?: true;
}

export interface ClientRule extends Omit<ReleaseRule, 'of' | 'check'> {
  readonly of: 'client';
  /** The rule that reports the same mistake when a change to Redis causes it. */
  readonly comparedBy?: string;
  check(target: Target): ClientProblem | null;
}

interface ClientRuleProblem extends ReleaseProblem {
  readonly rule: ClientRule;
  readonly workload: KubeObject;
  readonly isNew?: boolean;
}

/** The problems of a release's clients. Problems that `previous` lacks come first. */
export function clientProblems(
  rules: readonly ClientRule[],
  release: LintedRelease,
  previous: LintedRelease | null,
): ClientRuleProblem[] {
  const problemsIn = (one: LintedRelease, before: LintedRelease | null = null) =>
    targetsIn(one, before).flatMap((target) =>
      rules.flatMap((rule) => {
        const problem = rule.check(target);
        if (problem === null) return [];
        const { workload } = target.client;
        // The name of a Job often holds a version.
        const owner = workload.kind === 'Job' ? target.container.name : objectName(workload);
        return { ...problem, rule, workload, key: `${owner} ${problem.message}` };
      }),
    );
  const problems = problemsIn(release, previous);
  const known = Map.groupBy(
    previous && problems.length > 0 ? problemsIn(previous) : [],
    ({ key }) => key,
  );
  return problems
    .filter(({ key, onlyIfNew }) => !onlyIfNew || (previous !== null && !known.has(key)))
    .map(({ key, hint = '', onlyIfNew: _, errorIfNew, ...problem }): ClientRuleProblem => {
      const isNew = !known
        .get(key)
        ?.some(({ severity }) => [problem.severity, 'error'].includes(severity));
      const severity = errorIfNew && !(previous && isNew) ? 'warning' : problem.severity;
      return { ...problem, severity, message: problem.message + hint, ...(previous && { isNew }) };
    })
    .sort((a, b) => Number(b.isNew === true) - Number(a.isNew === true));
}

function targetsIn(release: LintedRelease, previous: LintedRelease | null): readonly Target[] {
  const { index, clients } = routingIn(release, previous);
  return clients.flatMap((client) =>
    client.routes.flatMap((route) =>
      route.addresses
        .filter(({ port }) => !Number.isNaN(port))
        .map((address) => ({ ...route, ...address, client, release, index })),
    ),
  );
}
