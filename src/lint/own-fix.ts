import { tailorFix } from '../checker/fixes/tailor.ts';
import { groupByEach } from '../model/collections.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { Fix } from '../model/verdict/fix.ts';
import { withCautions } from '../remedy/cautions.ts';
import type { OwnSetup, Proposal } from '../remedy/remedy.ts';
import { isAutoscaler, isResourceCap, serverFacts } from '../source/server-facts.ts';
import { type LintRule, type Problem, wordsOf } from './rule.ts';
import type { Subject } from './subject.ts';

export interface OwnFix {
  /** The snippet is still the example, unless the problem has its own. */
  readonly fix: Fix;
  readonly proposal: Proposal | null;
}

/** Returns what writes a rule's fix for one of these servers. */
export function fixWriter(
  subjects: readonly Subject[],
): (rule: LintRule, problem: Problem, server: Subject) => OwnFix {
  const setupOf = setupReader(subjects);
  return ({ id, fix: general }, problem, subject) => {
    const {
      remedy = general.remedy ?? null,
      summary = general.summary,
      snippet,
      message: reason,
    } = problem;
    const setup = setupOf(subject);
    const own =
      typeof problem.correction === 'function'
        ? setup && problem.correction(setup)
        : problem.correction;
    const correction = own ?? (setup && remedy?.write(setup)) ?? null;
    const [workload, title] = [subject.workload.metadata.name, remedy?.title ?? general.summary];
    const { fix, withheld } = tailorFix({ ...general, summary, remedy }, setup, correction);
    if (withheld) return { fix, proposal: null };
    const ownText = snippet && { snippet: withCautions(snippet, correction ? [correction] : []) };
    return {
      fix: snippet === undefined ? fix : { summary: fix.summary, ...ownText },
      proposal: correction && {
        source: 'lint',
        id,
        reason,
        workload,
        container: subject.container.name,
        title,
        correction,
      },
    };
  };
}

/** Returns a cached look-up of the facts about a server and its related servers. */
function setupReader(subjects: readonly Subject[]): (server: Subject) => OwnSetup | null {
  const namespaces = [...new Set(subjects.map(({ namespace }) => namespace))];
  const limits = new Map(
    namespaces.map((one) => [
      one,
      one.objects.filter((it) => isResourceCap(it) || isAutoscaler(it)),
    ]),
  );
  const known = new Map<Subject, ServerFacts | null>();
  const factsOf = (server: Subject) => {
    if (!known.has(server))
      known.set(
        server,
        serverFacts(server, [
          ...new Set([server, ...server.watched].flatMap(({ selectedBy }) => selectedBy)),
          ...(limits.get(server.namespace) ?? []),
        ]),
      );
    return known.get(server) ?? null;
  };
  const followers = Map.groupBy(subjects, followedName);
  const namesOf = ({ workload, selectedBy }: Subject) =>
    [workload, ...selectedBy].map(({ metadata }) => metadata.name);
  const byName = groupByEach(subjects, namesOf);
  /** The Sentinels behind the same Service, which may belong to other workloads. */
  const peersOf = ({ selectedBy }: Subject) =>
    selectedBy
      .filter(({ kind }) => kind === 'Service')
      .flatMap((service) =>
        (byName.get(service.metadata.name) ?? []).filter(
          (one) => one.kind === 'sentinel' && one.selectedBy.includes(service),
        ),
      );
  return (subject) => {
    const server = factsOf(subject);
    if (server === null) return null;
    const isNear = ({ namespace }: Subject) => namespace === subject.namespace;
    const followed = byName.get(followedName(subject) ?? '') ?? [];
    const masters = [subject, ...followed.filter(isNear)];
    const related = new Set([
      ...masters,
      ...masters.flatMap(({ sentinels }) => sentinels).flatMap((one) => [one, ...one.watched]),
      ...subject.watched.flatMap((one) => [one, ...one.sentinels]),
      ...[...masters, ...subject.watched]
        .flatMap(namesOf)
        .flatMap((name) => followers.get(name) ?? [])
        .filter(isNear)
        .flatMap((one) => [one, ...one.sentinels]),
      ...subject.sentinels.flatMap(peersOf),
    ]);
    // The subject may be a copy with the settings that its server reported.
    const others = [...related].filter(
      ({ kind, container }) => container !== subject.container || kind !== subject.kind,
    );
    const servers = [server, ...others.flatMap((one) => factsOf(one) ?? [])];
    return { server, servers, victimWorkloads: [], outageBudgetMs: null };
  };
}

/** The workload or Service in a server's `replicaof`. */
function followedName(server: Subject): string | undefined {
  return wordsOf(server, 'replicaof')[0]?.split('.')[0]?.replace(/-\d+$/, '');
}
