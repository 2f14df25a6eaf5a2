/** The rules about settings, applied to what the running servers report. */

import { ignoreEntries } from '../kube/ignore-annotation.ts';
import { operatorOwner } from '../kube/owned-workloads.ts';
import { placeOf } from '../kube/place.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import {
  isRaceRule,
  isRunRule,
  isSettingRule,
  type ReportedSettings,
} from '../model/setting-rules.ts';
import type { ProposedFinding } from '../remedy/remedy.ts';
import type { Setting } from '../source/server/settings.ts';
import { serverRules } from './catalogue.ts';
import { fixWriter } from './own-fix.ts';
import { originOf } from './rule.ts';
import { severityFor } from './severity.ts';
import { type Subject, subjectsOf } from './subject.ts';

/** CONFIG GET cannot tell these defaults from the same values set on purpose. */
const defaults: Readonly<Record<string, readonly string[]>> = {
  save: ['3600 1 300 100 60 10000', '900 1 300 10 60 10000'],
  requirepass: [''],
  masterauth: [''],
  aclfile: [''],
};

/**
 * The findings that lint does not give or a run does not show, and that no annotation suppresses.
 * Lint never sees an operator's workloads, so all rules apply to those.
 * @param alsoLinted the rules whose findings are wanted even if lint gives them too
 */
export function lintSettings(
  objects: readonly KubeObject[],
  reports: readonly ReportedSettings[],
  alsoLinted: readonly string[] = [],
): readonly (ProposedFinding & { readonly isLinted?: true })[] {
  const subjects = subjectsOf(objects, dataContainers(objects, reports));
  const fixFor = fixWriter(subjects);
  const sentinels = subjects.filter(
    (one) => one.kind === 'sentinel' && reportsOf(one, reports).length > 0,
  );
  return subjects.flatMap((declared) => {
    const isOwned = operatorOwner(declared.workload) !== undefined;
    const own = inOrder(reportsOf(declared, reports));
    const [first, ...others] = own.map((report) => ({
      report,
      running: asRunning(declared, report, reports, sentinels),
    }));
    if (!first && !isOwned) return [];
    const decisive = first ?? { report: undefined, running: declared };
    return serverRules.flatMap((rule) => {
      const { id, of, check } = rule;
      const applies = of === 'both' || of === declared.kind;
      if (!(isOwned || isRunRule(id)) || !applies || rule.isAdvisory) return [];
      // The servers confirm what lint only infers, and a run repeats every error that they confirm.
      const isLinted =
        !isOwned &&
        isSettingRule(id) &&
        !declared.settings.isInferred &&
        check(declared) !== null &&
        severityFor(rule.severity, declared) !== 'error';
      if (isLinted && !alsoLinted.includes(id)) return [];
      // The reported roles say nothing of how a server starts, so they may only disprove these.
      if ((isRaceRule(id) || !isRunRule(id)) && check(declared) === null) return [];
      const further = isSettingRule(id) ? others.filter(({ running }) => running.changesRole) : [];
      const { report, running } =
        [decisive, ...further].find((one) => check(one.running) !== null) ?? decisive;
      const asked = new Set<string>();
      const problem = check({
        ...running,
        setting(name) {
          asked.add(name);
          return running.setting(name);
        },
      });
      if (problem === null) return [];
      const { object, path, line } = problem.origin;
      if ([object, declared.workload].some((one) => ignores(one, id))) return [];
      // The master that a Sentinel reports is an address of this run.
      const setting = (name: string) =>
        (name === 'sentinel monitor' ? declared : running).setting(name);
      const server = isSettingRule(id) ? { ...running, setting } : declared;
      const { fix, proposal } = fixFor(rule, problem, server);
      const evidence = [...asked].flatMap((name) => {
        const words = report?.settings[name];
        return words ? `${report?.pod} reports ${name} ${words.join(' ') || '""'}` : [];
      });
      const place = placeOf(object, path, line);
      return {
        id,
        message: problem.message,
        evidence,
        fix: { ...fix, place },
        proposal: isOwned ? null : proposal,
        ...(isLinted && { isLinted }),
      };
    });
  });
}

/** The run knows which containers are servers, also where the manifests do not show it. */
function dataContainers(
  objects: readonly KubeObject[],
  reports: readonly ReportedSettings[],
): ReadonlyMap<KubeObject, string> {
  const names = new Map(
    reports.filter(({ role }) => role !== 'sentinel').map((one) => [one.workload, one.container]),
  );
  return new Map(
    objects.flatMap((object) => {
      const container = names.get(object.metadata.name);
      return container === undefined ? [] : [[object, container] as const];
    }),
  );
}

function reportsOf(server: Subject, reports: readonly ReportedSettings[]): ReportedSettings[] {
  return reports.filter(
    ({ workload, container, role }) =>
      workload === server.workload.metadata.name &&
      container === server.container.name &&
      (role === 'sentinel') === (server.kind === 'sentinel'),
  );
}

/** A workload's deciding report first: from a master, or the Sentinel that notices a failure first. */
function inOrder(reports: readonly ReportedSettings[]): readonly ReportedSettings[] {
  const rank = ({ role, settings }: ReportedSettings): number =>
    role === 'master' ? -1 : Number(settings['sentinel down-after-milliseconds']?.[1] ?? 0);
  return reports.toSorted((a, b) => rank(a) - rank(b));
}

/** The server with the reported settings and roles in place of the declared ones. */
function asRunning(
  declared: Subject,
  report: ReportedSettings,
  reports: readonly ReportedSettings[],
  sentinels: Subject[],
): Subject {
  const isCluster = report.settings['cluster-enabled']?.[0] === 'yes';
  const isReplicated = reports.some(({ role }) => role === 'replica');
  const hasReplicas = !isCluster && isReplicated;
  const isBarred = report.role === 'replica' && report.settings['replica-priority']?.[0] === '0';
  const changesRole =
    declared.kind === 'data' && isReplicated && (isCluster || (sentinels.length > 0 && !isBarred));
  const set = (name: string, words: readonly string[]): Setting => {
    const known = declared.setting(name);
    const origin = (known.state === 'hidden' && known.origin) || originOf(declared, name);
    return { state: 'set', name, words, origin, isVerbatim: false, isPodAddress: false };
  };
  return {
    ...declared,
    isCluster,
    ...(changesRole && { changesRole: report.pod }),
    sentinels: declared.kind === 'data' ? sentinels : [],
    setting(name) {
      if (name === 'replicaof' && hasReplicas) {
        return report.role === 'replica' && !changesRole
          ? set(name, [])
          : { state: 'hidden', origin: originOf(declared, name) };
      }
      const words = report.settings[name];
      if (words === undefined) return declared.setting(name);
      return defaults[name]?.includes(words.join(' ')) ? { state: 'default' } : set(name, words);
    },
  };
}

/** An id that names no rule is for `lint` to refuse; it must not end a run. */
function ignores(object: KubeObject, id: string): boolean {
  return ignoreEntries(object).some((entry) => entry.id === id);
}
