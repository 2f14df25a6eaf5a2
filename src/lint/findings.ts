import { tailorFix } from '../checker/fixes/tailor.ts';
import { ignoredIds, ignoreEntries, ignoreLine } from '../kube/ignore-annotation.ts';
import { objectName } from '../kube/manifest-source.ts';
import { annotationSpot, placeOf } from '../kube/place.ts';
import { declaredSecrets, isUnfilledSecret } from '../kube/resolved/declared-secrets.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import { type KubeObject, sortedByName } from '../model/kube/kube-object.ts';
import { type Place, type Snippet, yaml } from '../model/verdict/fix.ts';
import type { FixTask } from '../patch/written-fix.ts';
import type { Proposal } from '../remedy/remedy.ts';
import { declaredServer } from '../source/parts/declared-servers.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { namespacesIn } from '../source/server/server.ts';
import { unmountedConfigs } from '../source/server/texts.ts';
import type { Source } from '../source/source.ts';
import { clientRules, lintRules, needsBase, serverRules } from './catalogue.ts';
import { clientProblems } from './clients.ts';
import { hiddenVariableNotes } from './hidden-variables.ts';
import { fixWriter } from './own-fix.ts';
import { predecessorsIn } from './predecessors.ts';
import type { LintFinding, LintResult } from './result.ts';
import { bySeverity } from './result.ts';
import type { LintedRelease } from './rule.ts';
import { releaseRules } from './rules/release.ts';
import { unjudgedSupplyNotes } from './rules/supplied-settings.ts';
import { unknownReleaseNotes } from './rules/unknown-directive.ts';
import { severityFor } from './severity.ts';
import { type Subject, subjectsOf } from './subject.ts';

/** What a release has besides its deployed objects. */
type ReleaseRest = Pick<LintedRelease, 'leftOut' | 'namespace'>;

export interface LintContext {
  /** The command that runs these objects. */
  readonly runCommand?: string;
  /** The labels of the servers' pods; only these servers and their Sentinels are linted. */
  readonly selector?: string | null;
  /** The objects of the release that these upgrade. */
  readonly previous?: readonly KubeObject[];
  readonly previousSelector?: string | null;
  /** `previous` is the base of a required check. */
  readonly hasBase?: boolean;
  readonly rest?: ReleaseRest;
  readonly previousRest?: ReleaseRest;
  /** Gets the correction of each finding that is not suppressed, once for each of its servers. */
  readonly onProposal?: (proposal: Proposal) => void;
  /** Gets each finding that has goals, whose snippet is still to be written. */
  readonly onFinding?: (finding: LintFinding, task: FixTask) => void;
  /** The file for an object that is in none of the user's. */
  readonly locate?: (origin: Origin) => Pick<Place, 'file' | 'line'> | null;
}

/** The context in which `source` is compared with the release before. */
export function comparisonContext(source: Source, previous: Source): LintContext {
  const restOf = ({ leftOut, chart }: Source) => ({ leftOut, namespace: chart?.release.namespace });
  return { previous: previous.objects, rest: restOf(source), previousRest: restOf(previous) };
}

/**
 * Applies every rule to every server. `lintWithFixes` also writes the snippets for the set-up.
 * @throws UsageError for an annotation that names no rule
 */
export function lintObjects(given: readonly KubeObject[], context: LintContext = {}): LintResult {
  const { runCommand = 'redis-k8s-chaos run', selector = null, locate } = context;
  // Many rules name the first object that fits.
  const [objects, previous] = [sortedByName(given), sortedByName(context.previous ?? [])];
  const { previousSelector = selector, rest, previousRest } = context;
  const ignored = new Map(objects.map((object) => [object, ignoredRules(object)]));
  const read = (all: readonly KubeObject[], labels: string | null) =>
    labels === null ? subjectsOf(all) : selectedSubjects(all, labels);
  const subjects = read(withFillers(objects, rest), selector);
  const oldSubjects = read(withFillers(previous, previousRest), previousSelector);
  const release = { ...rest, objects, servers: subjects };
  const oldRelease = { ...previousRest, objects: previous, servers: oldSubjects };
  const predecessors = predecessorsIn(release, oldRelease);
  const fixFor = fixWriter(subjects);
  const namespaceOf = namespacesIn(objects);
  const isSpread = new Set(subjects.map(({ workload }) => namespaceOf(workload))).size > 1;
  const located = (object: KubeObject) => isSpread && { namespace: namespaceOf(object) };
  const { onProposal, onFinding } = context;
  const proposalsAt = new Map<KubeObject, Map<string, Proposal[]>>();
  const findings: LintFinding[] = [];
  const suppressed: LintFinding[] = [];
  // Servers share pods and ConfigMaps, and one place needs one finding.
  const reported = new Map<KubeObject, Set<string>>();
  for (const server of subjects) {
    for (const rule of serverRules) {
      if (!context.hasBase && needsBase(rule.id)) continue;
      const { id, of, check } = rule;
      const problem =
        of === 'both' || of === server.kind
          ? check(server, predecessors.get(server), rest?.leftOut)
          : null;
      if (problem === null) continue;
      const { origin, message, confirm = rule.confirm } = problem;
      const { object, path, line } = origin;
      const isIgnored = [object, server.workload].some((one) => ignored.get(one)?.includes(id));
      const { fix, proposal } = fixFor(rule, problem, server);
      const severity = severityFor(rule.severity, server, predecessors.get(server));
      if (proposal && !isIgnored) onProposal?.({ ...proposal, isError: severity === 'error' });
      const key = [id, ...path, line, isIgnored].join();
      const byKey = proposalsAt.get(object) ?? new Map<string, Proposal[]>();
      const [isReported, proposals = []] = [byKey.has(key), byKey.get(key)];
      proposalsAt.set(object, byKey.set(key, proposals));
      if (proposal) proposals.push(proposal);
      if (isReported) continue;
      // A finding about a whole command points at the command's key, as a run and `fix` do.
      const isCommand = path === server.container.argv[0]?.origin.path && !line;
      const at = isCommand ? placeOf(object, path.slice(0, -1)) : placeOf(object, path, line);
      const place = { ...at, ...locate?.(origin) };
      const old = predecessors.get(server);
      const isOld =
        problem.isOld ?? (rule.isAdvisory && old && check(old, undefined, previousRest?.leftOut));
      const finding = {
        id,
        severity,
        ...located(object),
        message,
        fix: { ...fix, place },
        confirm: `${runCommand} ${confirm}`,
        ...(context.hasBase && isOld && { isNew: false }),
        ...(context.hasBase && old && problem.isOld === false && { isNew: true }),
      };
      if (proposal?.correction.goals?.length)
        onFinding?.(finding, { fix: finding.fix, proposals, hasOwnSnippet: 'snippet' in problem });
      (isIgnored ? suppressed : findings).push(finding);
    }
  }
  for (const { id, fix, confirm, check } of previous.length > 0 ? releaseRules : []) {
    if (!context.hasBase && needsBase(id)) continue;
    for (const { origin, severity, message, file, summary = fix.summary } of check(
      release,
      oldRelease,
      predecessors,
    )) {
      const { object, path } = origin;
      const keys = reported.get(object) ?? new Set();
      if (keys.has(message)) continue;
      reported.set(object, keys.add(message));
      const place = file
        ? { object: objectName(object), ...file }
        : { ...placeOf(object, path), ...locate?.(origin) };
      const snippet = suppression(object, id);
      const finding = {
        id,
        severity,
        ...located(object),
        message,
        fix: { ...tailorFix({ ...fix, summary }, null, null).fix, snippet, place },
        confirm,
      };
      (ignoredRules(object).includes(id) ? suppressed : findings).push(finding);
    }
  }
  const ofClients = clientProblems(clientRules, release, previous.length > 0 ? oldRelease : null);
  for (const { rule, workload, origin, summary = rule.fix.summary, ...problem } of ofClients) {
    const { id, fix, confirm, comparedBy } = rule;
    const { object, path, line } = origin;
    const isNamed = [...findings, ...suppressed].some(
      (one) =>
        one.id === comparedBy &&
        one.severity === 'error' &&
        one.fix.place.object === objectName(workload),
    );
    const isIgnored = [object, workload].some((one) => ignoredRules(one).includes(id));
    const key = [problem.message, isIgnored].join();
    const keys = reported.get(object) ?? new Set();
    if (isNamed || keys.has(key)) continue;
    reported.set(object, keys.add(key));
    const place = { ...placeOf(object, path, line), ...locate?.(origin) };
    const snippet = suppression(object, id);
    const finding = {
      id,
      ...located(object),
      ...problem,
      fix: { ...tailorFix({ ...fix, summary }, null, null).fix, snippet, place },
      confirm,
    };
    (isIgnored ? suppressed : findings).push(finding);
  }
  const notes = [
    ...new Set([...subjects.flatMap(hiddenVariableNotes), ...subjects.flatMap(unmountedNotes)]),
    ...new Set(subjects.flatMap(unjudgedSupplyNotes)),
    ...new Set(subjects.flatMap(unknownReleaseNotes)),
  ];
  return {
    servers: subjects.map(({ workload, container, kind, settings }) => ({
      workload: `${workload.kind} ${workload.metadata.name}`,
      ...located(workload),
      container: container.name,
      kind,
      settingsHidden: settings.isOpaque,
    })),
    findings: findings.sort(errorsFirst),
    suppressed: suppressed.sort(errorsFirst),
    ...(notes.length > 0 && { notes }),
  };
}

/** Adds what fills a deployed Secret in production, so that no rule takes that Secret for empty. */
function withFillers(objects: readonly KubeObject[], rest?: ReleaseRest): readonly KubeObject[] {
  const secrets = objects.filter(({ kind }) => kind === 'Secret');
  const fillers = declaredSecrets(rest?.leftOut ?? []).filter((filler) =>
    secrets.some((secret) => isUnfilledSecret(secret, [filler])),
  );
  return fillers.length === 0 ? objects : [...objects, ...fillers.map(({ source }) => source)];
}

function unmountedNotes({ workload, containers }: Subject): readonly string[] {
  return [...unmountedConfigs(containers)].map(
    ([path, { key, origin }]) =>
      `${objectName(workload)}: no container mounts volume ${path.split('/')[0]}, so the settings in ${key} of ${objectName(origin.object)} have no effect`,
  );
}

/** The servers that a run with this selector would test. */
function selectedSubjects(objects: readonly KubeObject[], selector: string): readonly Subject[] {
  const { redis, sentinels } = serverWorkloads(objects, selector);
  const containers = new Map(
    redis.flatMap((workload) => {
      const server = declaredServer(objects, workload, true);
      return server === null ? [] : [[workload, server.name] as const];
    }),
  );
  if (redis.length === 0) return [];
  return subjectsOf(objects, containers).filter(({ kind, workload }) =>
    (kind === 'data' ? redis : sentinels).includes(workload),
  );
}

function suppression(object: KubeObject, id: string): Snippet {
  const { where, keys } = annotationSpot(object);
  return yaml(
    `# in ${where}, to suppress this rule`,
    `${keys[0]}:`,
    '  annotations:',
    `    ${ignoreLine([...ignoreEntries(object), { id, reason: null }])}`,
  );
}

const ruleIds = lintRules.map(({ id }) => id);

export function ignoredRules(object: KubeObject): readonly string[] {
  return ignoredIds(object, ruleIds);
}

function errorsFirst(a: LintFinding, b: LintFinding): number {
  return bySeverity(a, b) || byPlace(a, b);
}

function byPlace({ fix: { place: a } }: LintFinding, { fix: { place: b } }: LintFinding): number {
  if (a.file === b.file) return (a.line ?? 0) - (b.line ?? 0);
  return (a.file ?? '') < (b.file ?? '') ? -1 : 1;
}
