/** What edits take away or break, as the files and the running servers show it. */

import { triedClients } from '../../checker/applications/routes.ts';
import { ofKind } from '../../checker/run-index.ts';
import { compareSettings } from '../../expectations/kept-settings.ts';
import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { placeOf } from '../../kube/place.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { isComparison, needsBase, serverRules } from '../../lint/catalogue.ts';
import { lintObjects } from '../../lint/findings.ts';
import { comparisons } from '../../lint/proposals.ts';
import { limitBelowMaxmemoryRule } from '../../lint/rules/capacity.ts';
import { upgradeRules } from '../../lint/rules/upgrade.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Place } from '../../model/verdict/fix.ts';
import { applyEdits } from '../../patch/edits.ts';
import { readGoal } from '../../patch/goals/read-goal.ts';
import { differences, idOf } from '../../patch/side-effects.ts';
import type { Goal } from '../../remedy/goal.ts';
import {
  endsProtection,
  inventoryOf,
  type Safeguard,
  safeguardName,
  safeguardsOf,
} from '../../source/safeguards.ts';
import { allObjects } from '../../source/select/left-out.ts';
import type { Source } from '../../source/source.ts';
import { readEvents } from '../../stored/stored-evidence.ts';
import { failuresOf, hasStarted, type Trial } from '../../trials/trial.ts';
import type { Change } from '../change.ts';
import type { ChangeFinding } from '../result.ts';
import type { CureObjection } from './result.ts';

export interface Sides {
  readonly base: Source;
  readonly head: Source;
  readonly selector: string | null;
}

export function objectionsToFiles(
  sides: Sides,
  findings: readonly ChangeFinding[],
): readonly CureObjection[] {
  const { base, head, selector } = sides;
  const edited = inventoryOf(head, selector);
  const safeguards = safeguardsOf(inventoryOf(base, selector));
  const lost = safeguards.filter((one) => !one.holdsIn(edited));
  // A lost safeguard has its own objection, and data that must be moved needs a migration.
  const errors = findings.filter(
    (one) => one.severity === 'error' && (isComparison(one) || !one.isInBase) && !needsBase(one.id),
  );
  if (lost.length + errors.length === 0) return suppressions(sides);

  // A finding names something as the defect if its own correction takes that away too.
  const { goals, faultyDirectives } = defectsOf(sides);
  const corrected = { ...base, objects: goals.reduce(withGoal, base.objects) };
  const remaining = inventoryOf(corrected, selector);
  const needed = errors.length > 0 ? comparisons(base, corrected, selector) : [];
  const isFaultyDirective = ({ name }: Safeguard): boolean =>
    faultyDirectives.some((directive) => name.endsWith(`/${directive}`));
  return [
    ...suppressions(sides),
    ...lost
      .filter((one) => one.holdsIn(remaining) && !isFaultyDirective(one))
      .map(({ name, text, origin }) => ({
        name,
        message: `the edits take away ${text}`,
        place: placeAt(origin),
      })),
    ...errors
      .filter((one) => !needed.some(({ message }) => message === one.message))
      .map((one) => ({
        name: `${isComparison(one) ? 'rollout' : 'lint'}:${one.id}`,
        message: one.message,
        place: one.fix.place,
      })),
  ];
}

const dataRuleIds = [
  ...upgradeRules.filter((rule) => rule !== limitBelowMaxmemoryRule).map(({ id }) => id),
  ...['claims-left-behind', 'data-folder-changed', 'takeover-overlaps'],
];

export function isAboutOldData({ name }: CureObjection): boolean {
  return dataRuleIds.some((id) => name === `rollout:${id}`);
}

/** Whether the run saw no data server answer, and a container down or restarted in each one's pod. */
export function neverStarted(trial: Trial): boolean {
  if (hasStarted(trial)) return false;
  const events = readEvents(trial.reportDir);
  const ofServers = ofKind(events, 'pod').filter(({ part }) => part === 'redis');
  const pods = [...new Map(ofServers.map(({ pod }) => [pod.uid, pod])).values()];
  return (
    pods.length > 0 &&
    pods.every(({ containers }) =>
      containers.some((one) => one.state !== 'running' || one.restarts > 0),
    ) &&
    ofKind(events, 'view').every(
      ({ view }) => view.kind === 'sentinel' || view.status === 'unreachable',
    )
  );
}

function placeAt({ object, path, line }: Origin): Place {
  return placeOf(object, path, line);
}

/** The corrections of the base's lint findings, and the directives that are themselves a mistake. */
function defectsOf({ base, selector }: Sides): {
  readonly goals: readonly Goal[];
  readonly faultyDirectives: readonly string[];
} {
  const goals: Goal[] = [];
  try {
    const { findings } = lintObjects(base.objects, {
      selector,
      onProposal: ({ correction }) => goals.push(...(correction.goals ?? [])),
    });
    const faultyDirectives = serverRules
      .filter((rule) => findings.some(({ id }) => id === rule.id))
      .flatMap(({ faultyDirective }) => faultyDirective ?? []);
    return { goals, faultyDirectives };
  } catch (error) {
    // A wrong annotation in the base must not block its repair.
    if (error instanceof UsageError) return { goals: [], faultyDirectives: [] };
    throw error;
  }
}

function withGoal(objects: readonly KubeObject[], goal: Goal): readonly KubeObject[] {
  return applyEdits(objects, readGoal(goal, objects).edits ?? []);
}

/** An entry excuses only its own object, so a copy on another object is new. */
function suppressions({ base, head }: Sides): readonly CureObjection[] {
  const entriesOf = (source: Source) =>
    allObjects(source).flatMap((object) =>
      ignoreEntries(object).map(({ id, reason }) => ({
        id,
        object,
        key: [idOf(object), id, reason].join(),
      })),
    );
  const old = new Set(entriesOf(base).map(({ key }) => key));
  return entriesOf(head)
    .filter(({ key }) => !old.has(key))
    .map(({ id, object }) => ({
      name: `suppression:${id}`,
      message: `the edits suppress or waive ${id} on ${objectName(object)}`,
      place: placeOf(object, ['metadata']),
    }));
}

/** Scripts and operators hide from the files what the servers then report. */
export function objectionsToRun(before: Trial, after: Trial): readonly CureObjection[] {
  const { kept } = compareSettings({
    base: before.servers,
    upgraded: before.servers,
    fresh: after.servers,
  });
  const fewer = [...Map.groupBy(before.servers, ({ workload }) => workload)].filter(
    ([name, old]) => after.servers.filter(({ workload }) => workload === name).length < old.length,
  );
  const deadServices = ({ report }: Trial) =>
    report.warnings?.find(({ id }) => id === 'service-without-listener');
  const dead = deadServices(after);
  return [
    ...kept
      .filter(({ name, freshValue }) => endsProtection(name, freshValue))
      .map(({ server: { workload }, name }) => ({
        name: safeguardName(workload, name),
        message: `with the edits, the servers of ${workload} run without ${name}`,
      })),
    ...fewer.map(([workload]) => ({
      name: `replica:${workload}`,
      message: `with the edits, ${workload} runs fewer servers or Sentinels`,
    })),
    ...(dead && dead.message !== deadServices(before)?.message
      ? [{ name: `warning:${dead.id}`, message: dead.message }]
      : []),
    ...unjudgedClients(before, after),
  ];
}

/** A client's lost route is not cured by an address that the run can no longer judge. */
function unjudgedClients(before: Trial, after: Trial): readonly CureObjection[] {
  const failed = failuresOf(before).flatMap(({ id, subjects = [] }) =>
    id === 'routes-kept' ? subjects : [],
  );
  if (failed.length === 0) return [];
  const clients = triedClients(readEvents(after.reportDir)) ?? [];
  // A hidden password alone says nothing about where the address leads.
  const isModeAssumed = (name: string): boolean =>
    clients.some(
      ({ workload, routes }) =>
        workload === name && routes.some(({ isMasterAssumed }) => isMasterAssumed),
    );
  return (after.report.notJudged ?? [])
    .filter(
      ({ check, subject }) =>
        check === 'routes-kept' && failed.some(({ name }) => name === subject.name),
    )
    .filter(({ type }) => type !== 'route-policy')
    .filter(({ type, subject }) => type !== 'route-login' || isModeAssumed(subject.name))
    .map(({ subject: { name }, reason }) => ({
      name: `unjudged:${name}`,
      message: `${name} failed in the base, and is not judged with the edits: ${reason}`,
    }));
}

/** Whether the edits at most add lines of comment, so that a pass could only be luck. */
export function changesNothing({ base, head }: Sides, { renderings, from }: Change): boolean {
  if ('needsHelm' in from && from.needsHelm) return false;
  // Without a change of the set-up, its objects differ only in what a chart draws anew.
  const compared = ({ objects, leftOut = [] }: Source) => ({
    objects: renderings ? objects : [],
    leftOut,
  });
  return differences(compared(base), compared(head)).every(({ before, after }) => {
    if (typeof before !== 'string' || typeof after !== 'string') return false;
    const old = new Set(before.split('\n'));
    const lines = after.split('\n').filter((line) => old.has(line) || !/^\s*#(?!!)/.test(line));
    return lines.join('\n') === before;
  });
}
