import { fixFrom, tailored } from '../checker/fixes/tailor.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { Fix } from '../model/verdict/fix.ts';
import { isRemedy, type OwnSetup, type Proposal } from '../remedy/remedy.ts';
import { isResourceCap, serverFacts } from '../source/server-facts.ts';
import { type LintRule, type Problem, wordsOf } from './rule.ts';
import type { Subject } from './subject.ts';

/** Returns what writes a rule's fix for one of these servers, as the report of a run does. */
export function fixWriter(
  subjects: readonly Subject[],
  onProposal?: (proposal: Proposal) => void,
): (rule: LintRule, problem: Problem, server: Subject) => Omit<Fix, 'place'> {
  const setupOf = setupReader(subjects);
  return ({ id, fix }, problem, subject) => {
    const { snippet = fix.snippet, message: reason } = problem;
    const setup = setupOf(subject);
    const remedy = isRemedy(snippet) ? snippet : null;
    const own =
      typeof problem.correction === 'function'
        ? setup && problem.correction(setup)
        : problem.correction;
    const correction = own ?? (onProposal && setup && remedy?.write(setup));
    if (correction) {
      const [workload, title] = [subject.workload.metadata.name, remedy?.title ?? fix.summary];
      onProposal?.({ source: 'lint', id, reason, workload, title, correction });
    }
    if (own) return fixFrom(fix.summary, own);
    // A plain snippet of a problem has the set-up's own names already.
    return tailored(
      { ...fix, snippet: snippet ?? null },
      problem.snippet && !remedy ? null : setup,
    );
  };
}

/** Returns what gives the facts of a server and of those that belong with it. */
function setupReader(subjects: readonly Subject[]): (server: Subject) => OwnSetup | null {
  const namespaces = [...new Set(subjects.map(({ namespace }) => namespace))];
  const caps = new Map(namespaces.map((one) => [one, one.objects.filter(isResourceCap)]));
  const known = new Map<Subject, ServerFacts | null>();
  const factsOf = (server: Subject) => {
    if (!known.has(server))
      known.set(
        server,
        serverFacts(server, [...server.selectedBy, ...(caps.get(server.namespace) ?? [])]),
      );
    return known.get(server) ?? null;
  };
  const followers = Map.groupBy(subjects, followedName);
  const namesOf = ({ workload, selectedBy }: Subject) =>
    [workload, ...selectedBy].map(({ metadata }) => metadata.name);
  const byName = Map.groupBy(
    subjects.flatMap((subject) => namesOf(subject).map((name) => ({ name, subject }))),
    ({ name }) => name,
  );
  /** The Sentinels behind the same Service, which may belong to other workloads. */
  const peersOf = ({ selectedBy }: Subject) =>
    selectedBy
      .filter(({ kind }) => kind === 'Service')
      .flatMap((service) =>
        (byName.get(service.metadata.name) ?? [])
          .map(({ subject }) => subject)
          .filter((one) => one.kind === 'sentinel' && one.selectedBy.includes(service)),
      );
  return (subject) => {
    const server = factsOf(subject);
    if (server === null) return null;
    const isNear = ({ namespace }: Subject) => namespace === subject.namespace;
    const followed = byName.get(followedName(subject) ?? '')?.map((one) => one.subject) ?? [];
    const masters = [subject, ...followed.filter(isNear)];
    const related = new Set([
      ...masters,
      ...masters.flatMap(({ sentinels }) => sentinels).flatMap((one) => [one, ...one.watched]),
      ...subject.watched.flatMap((one) => [one, ...one.sentinels]),
      ...masters
        .flatMap(namesOf)
        .flatMap((name) => followers.get(name) ?? [])
        .filter(isNear)
        .flatMap((one) => [one, ...one.sentinels]),
      ...subject.sentinels.flatMap(peersOf),
    ]);
    // The subject may be a copy with the settings that its server reported.
    const others = [...related].filter(({ container }) => container !== subject.container);
    const servers = [server, ...others.flatMap((one) => factsOf(one) ?? [])];
    return { server, servers, victimWorkloads: [], outageBudgetMs: null };
  };
}

/** The workload or Service in a server's `replicaof`. */
function followedName(server: Subject): string | undefined {
  return wordsOf(server, 'replicaof')[0]?.split('.')[0]?.replace(/-\d+$/, '');
}
