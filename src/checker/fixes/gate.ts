/** Whether a fix fits the set-up. Only evidence against a fix withholds it, never a lack of evidence. */

import { defaultWord } from '../../model/directives.ts';
import type { ServerSettings } from '../../model/event/settings.ts';
import { allowsNoEviction, type ServerFacts } from '../../model/server-facts.ts';
import { type Fix, noFix, type Withheld } from '../../model/verdict/fix.ts';
import { isBefore } from '../../redis/versions.ts';
import { directiveName, ownValue } from '../../remedy/directives.ts';
import { versionForGoal, versionForSnippet } from '../../remedy/needed-version.ts';
import type { Correction } from '../../remedy/remedy.ts';
import type { GeneralFix } from './advice.ts';

/** What a run saw, beside the manifests. Lint has none of it. */
export interface RunFacts {
  readonly reported?: readonly ServerSettings[];
  /** No Sentinel named a master that answers. */
  readonly areSentinelsLost?: boolean;
}

export interface Candidate extends RunFacts {
  readonly general: GeneralFix;
  readonly server: ServerFacts | undefined;
  readonly correction: Correction | null;
}

/** Null for a fix that may be printed. */
export function whyWithheld(candidate: Candidate): Withheld | null {
  return (
    unmet(candidate) ??
    inForce(candidate) ??
    brokenPart(candidate) ??
    tooNew(candidate) ??
    dependent(candidate)
  );
}

/** What is printed in place of a withheld fix. */
export function withheldFix({ rest }: GeneralFix, withheld: Withheld): Fix {
  const { condition, reason } = withheld;
  return condition === 'in-force' && rest ? { summary: `${rest}; ${reason}` } : noFix(withheld);
}

export function isNoFix({ withheld }: Fix): boolean {
  return withheld !== undefined;
}

function unmet({ general: { precondition }, server, reported }: Candidate): Withheld | null {
  if (typeof precondition !== 'function' || !server) return null;
  const reason = precondition(
    server,
    reportsOf(server, reported).map(({ settings }) => settings),
  );
  return reason === null ? null : { condition: 'in-force', reason };
}

/** What the pods of this server reported. */
function reportsOf(
  { kind, workload }: ServerFacts,
  reported: readonly ServerSettings[] = [],
): readonly ServerSettings[] {
  return reported
    .filter((one) => one.workload === workload.name)
    .filter(({ role }) => (role === 'sentinel') === (kind === 'sentinel'));
}

function hasLine({ settings }: ServerSettings, line: string): boolean {
  return Object.entries(settings).some((words) => words.join(' ') === line);
}

function inForce({ correction, reported, server }: Candidate): Withheld | null {
  const { goals = [], inForce: own, lines: given = [], caveat } = correction ?? {};
  if (goals.length === 0) {
    // A script or a file that lint cannot read may override the manifests.
    const switches = given.filter(isSwitch);
    const isRefuted = (pod: ServerSettings) =>
      switches.some((line) => directiveName(line) in pod.settings && !hasLine(pod, line));
    if (!own || (server && reportsOf(server, reported).some(isRefuted))) return null;
    return { condition: 'in-force', reason: `the manifests have ${own} already` };
  }
  // A caveat may ask for more than the goals.
  if (caveat) return null;
  const lines = goals.flatMap((goal) => {
    if (goal.kind !== 'setting') return [];
    const [line, pods] = [`${goal.name} ${goal.value}`, reportsOf(goal.server, reported)];
    return pods.length > 0 && pods.every((pod) => hasLine(pod, line)) ? line : [];
  });
  const reason = `the servers run with ${[...new Set(lines)].join(' and ')} already`;
  return lines.length === goals.length ? { condition: 'in-force', reason } : null;
}

export interface Difference {
  readonly text: string;
  /** The pods' value is neither the default nor in the files, so a line in those would not win. */
  readonly isOverridden: boolean;
}

/** Says which pods lack a value of the correction that the files or another pod have; else null. */
export function differenceBehind({
  correction,
  reported,
  server,
}: Omit<Candidate, 'general'>): Difference | null {
  if (!server) return null;
  const pods = reportsOf(server, reported);
  const written = correction?.goals?.length ? [] : (correction?.lines ?? []);
  const wanted = (correction?.goals ?? []).flatMap((goal) =>
    goal.kind === 'setting' && goal.server === server ? `${goal.name} ${goal.value}` : [],
  );
  // A server reports a switch as it is written, and a size or a name in its own way.
  for (const line of [...written, ...wanted].filter(isSwitch)) {
    const name = directiveName(line);
    const lacking = pods.filter((pod) => name in pod.settings && !hasLine(pod, line));
    const having = pods.find((pod) => hasLine(pod, line));
    const holder = written.includes(line) ? 'the manifests have' : having && `${having.pod} has`;
    if (!lacking[0] || !holder) continue;
    const who = `${lacking.map(({ pod }) => pod).join(', ')} ${lacking.length === 1 ? 'runs' : 'run'}`;
    const value = lacking[0].settings[name];
    return {
      text: `${who} with ${name} ${value}, although ${holder} ${line}`,
      isOverridden: value !== defaultWord(name, server.kind) && value !== ownValue(server, name),
    };
  }
  return null;
}

function isSwitch(line: string): boolean {
  return line.endsWith(' yes') || line.endsWith(' no');
}

const lostSentinels =
  'the usual one asks the Sentinels, which name no master that answers, so correct that first';

function brokenPart({ general, areSentinelsLost }: Candidate): Withheld | null {
  return general.remedy?.asksSentinels && areSentinelsLost
    ? { condition: 'broken-part', reason: lostSentinels }
    : null;
}

function tooNew({ general, server, correction }: Candidate): Withheld | null {
  const goals = correction?.goals ?? [];
  const isShown = goals.length === 0 && (!correction || correction.showsExample);
  const example = isShown ? (general.remedy?.example ?? general.snippet) : null;
  const needs = [
    ...goals.map(
      (goal) => ['server' in goal ? goal.server : server, versionForGoal(goal)] as const,
    ),
    ...(example ? [[server, versionForSnippet(example)] as const] : []),
  ];
  const refused = needs.flatMap(([user, needed]) => {
    const pinned = user?.newestVersion;
    const isOlder = needed && pinned?.family === 'redis' && isBefore(pinned.version, needed);
    return isOlder ? { has: pinned.version, needed } : [];
  });
  const [most] = refused.toSorted((a, b) => Number(b.needed) - Number(a.needed));
  if (!most) return null;
  const reason = `the usual one needs Redis ${most.needed}, and the image has ${most.has}, so move to a newer image first`;
  return { condition: 'version', reason };
}

/** A lower count of pods must suit the budget and the autoscaler that count those pods. */
function dependent({ correction }: Candidate): Withheld | null {
  const goals = correction?.goals ?? [];
  for (const goal of goals) {
    if (goal.kind !== 'field' || goal.of !== 'workload' || goal.path[0] !== 'replicas') continue;
    const [{ replicas, budgets = [], autoscaler }, count] = [goal.server, Number(goal.value)];
    if (count >= Number(replicas)) continue;
    const blocking = budgets.find(
      ({ name, minAvailable }) =>
        allowsNoEviction(minAvailable, count) &&
        !goals.some((one) => one.kind === 'value' && one.object.name === name),
    );
    const problem = autoscaler
      ? `HorizontalPodAutoscaler ${autoscaler} would undo`
      : blocking && `makes PodDisruptionBudget ${blocking.name} block every drain`;
    if (problem)
      return {
        condition: 'dependent',
        reason: `the usual one is replicas: ${count}, which ${problem}`,
      };
  }
  return null;
}
