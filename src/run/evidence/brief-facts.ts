/** What brief.md takes from the user's files and command line. */

import { objectName } from '../../kube/manifest-source.ts';
import { podLabelsOf } from '../../kube/object-facts.ts';
import { placeOf } from '../../kube/place.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { below, type Origin } from '../../kube/resolved/origin.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hasLabels, matchesSelector, serviceLabels } from '../../model/kube/label-selector.ts';
import { hasUpgrade, isShipped, type Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import { hasRedactionMark } from '../../model/text/hidden-values.ts';
import { quantity } from '../../model/text/quantity.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { withOwnPathsIn } from '../../patch/draft-paths.ts';
import { planField, planFieldIds } from '../../plan/fields.ts';
import { flagWords } from '../../plan/format.ts';
import type { PlanFieldId } from '../../plan/plan-values.ts';
import { isOutside } from '../../platform/files.ts';
import { exceptOwnWords } from '../../redact/own-words.ts';
import type { Redact } from '../../redact/redact.ts';
import { oneServer } from '../../remedy/workload.ts';
import type { BriefFacts } from '../../report/brief.ts';
import { replayConditions, replayOf } from '../../report/replay.ts';
import { probeFields } from '../../source/server/probe-facts.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import { traceStart } from '../../source/server/trace.ts';
import type { Setup } from '../../source/setup.ts';
import { objectsAfter } from '../../source/upgrade/rollout.ts';
import type { RunOptions } from '../run-options.ts';

export interface BriefInput extends Pick<RunOptions, 'invocation' | 'patchLint'> {
  readonly setup: Setup;
  readonly redact: Redact;
}

export function briefFacts(
  report: Report,
  { setup, redact, invocation, patchLint }: BriefInput,
): BriefFacts {
  const first = setup.unmapped ?? setup.objects;
  const objects =
    setup.upgrade && report.faults.length > 0 ? objectsAfter(first, setup.upgrade) : first;
  const servers = serversOf(objects);
  const open = report.checks.filter(
    ({ verdict, expectedRed }) => verdict !== 'pass' && !expectedRed,
  );
  const said = JSON.stringify(open.map((one) => [one.observed, one.diagnostics, one.subjects]));
  const ofServers = servers.map(({ workload }) => workload);
  const named = objects.filter(
    (one) => isWorkload(one) && !ofServers.includes(one) && said.includes(one.metadata.name),
  );
  const workloads = [...new Set([...named, ...ofServers])];
  const containers = workloads.flatMap((workload) => containersOf(objects, workload));
  const attached = objects.filter((one) => workloads.some((workload) => selects(one, workload)));
  const ofKind = (wanted: string): Part[] =>
    attached
      .filter(({ kind }) => kind === wanted)
      .map((object) => [objectName(object), { object, path: [] }]);
  // A faulty Service may select no template, so the failure's own words decide.
  const mentioned = new Set(said.match(/\b[A-Z]\w+ [a-z\d](?:[a-z\d.-]*[a-z\d])?/g));
  const parts = [
    ...objects
      .filter((object) => mentioned.has(objectName(object)))
      .map((object): Part => [objectName(object), { object, path: [] }]),
    ...containers.flatMap((container) => startOf(container, servers)),
    ...ofKind('NetworkPolicy'),
    ...containers.flatMap(probesOf),
    ...ofKind('Service'),
  ];
  const places = parts
    .map(([what, { object, path, line }]) => ({ what, place: placeOf(object, path, line) }))
    .filter(({ place }) => place.file ?? place.template);
  const podsOf = (wanted: Server['kind'], noun: string): string[] => {
    const count = servers.reduce(
      (sum, { kind, replicas }) => sum + (kind === wanted ? (replicas ?? 0) : 0),
      0,
    );
    return count > 0 ? [`at least ${quantity(count, noun)}`] : [];
  };
  return withOwnPathsIn({
    places: [...new Map(places.map((one) => [JSON.stringify(one), one])).values()],
    lint: (
      patchLint?.briefFindings(objects, report.plan.setup.selector, report.faults.length > 0) ?? []
    ).map((one) => ({
      ...one,
      message: exceptOwnWords(redact)(one.message),
    })),
    keep: [
      'the plan',
      // The advice itself may be to run fewer.
      ...(open.some(({ fix }) => fix?.remedy?.id === oneServer.id) ? [] : podsOf('data', 'server')),
      ...podsOf('sentinel', 'Sentinel'),
      'the persistence, and every probe, policy, password, argument, claim and client',
    ],
    command: judgeCommand(report.plan, invocation),
  });
}

type Part = readonly [what: string, origin: Origin];

/** A container, with the mounted scripts and configuration files that its start reads. */
function startOf(container: Container, servers: readonly Server[]): readonly Part[] {
  const { steps, text } = traceStart(container);
  const own = servers.filter((server) => server.container === container);
  const read = [
    ...steps.map(({ origin }) => origin),
    ...own.flatMap(({ settings }) => settings.sources),
  ];
  const files = [...container.files].filter(
    ([path, { origin }]) =>
      origin.object.kind === 'ConfigMap' &&
      (text.includes(path) ||
        read.some((one) => one.object === origin.object && one.path.at(-1) === origin.path.at(-1))),
  );
  return [
    [`container ${container.name}`, container.origin],
    ...files.map(([, { key, origin }]): Part => [key, origin]),
  ];
}

/** Probes stand together, so the first one leads to the others. */
function probesOf({ name, spec, origin }: Container): readonly Part[] {
  const field = Object.keys(spec).find((key) => probeFields.includes(key));
  return field ? [[`probes of ${name}`, below(origin, field)]] : [];
}

function selects(object: KubeObject, workload: KubeObject): boolean {
  const labels = podLabelsOf(workload);
  if (object.kind === 'NetworkPolicy')
    return matchesSelector(asMap(object.spec).podSelector ?? {}, labels);
  const wanted = object.kind === 'Service' ? asMap(serviceLabels(object)) : {};
  return Object.keys(wanted).length > 0 && hasLabels(labels, wanted);
}

/**
 * The user's own command line where it is known, or else the report's plan. A run that `fix` would
 * refuse is simply made again.
 * @param plan with its secrets hidden
 */
export function judgeCommand(plan: Plan, invocation: RunOptions['invocation']): string {
  const own = invocation && wordsOf(invocation, plan);
  const conditions = replayConditions(plan);
  if (!(own && invocation.judge) && !suitsFix(plan))
    return [replayOf(plan).command, ...conditions].join(' # ');
  const [verb, base] = invocation?.judge ?? ['fix', 'HEAD'];
  const words = own ?? [`${plan.reportDir}/plan.yaml`, '--report-dir', `${plan.reportDir}-fix`];
  const needsFlag = verb === 'fix' && plan.setup.render && !words.includes('--run-render');
  const flags = ['--base', base, ...(needsFlag ? ['--run-render'] : [])];
  const command = ['redis-k8s-chaos', verb, ...words, ...flags].map(shellWord).join(' ');
  if (!own) return [command, ...conditions].join(' # ');
  return command.includes('=***') || hasRedactionMark(own)
    ? `${command} # after putting the hidden values back`
    : command;
}

function suitsFix(plan: Plan): boolean {
  const { setup, faults, assert } = plan;
  const paths = [setup.manifests?.split('\n'), setup.chart, setup.values].flatMap(
    (one) => one ?? [],
  );
  const hasFiles = !setup.existing && !isShipped(setup) && !paths.some(isOutside);
  return hasFiles && !hasUpgrade(plan) && !faults.assertOnly && !assert.mustFail?.length;
}

/** The report's plan has these with their secrets hidden. */
const mayBeSecret: readonly PlanFieldId[] = ['set', 'setString', 'probes'];

/** Null if no command line says the same. */
function wordsOf(
  { planPath, flags }: NonNullable<RunOptions['invocation']>,
  plan: Plan,
): readonly string[] | null {
  const words = planFieldIds
    .filter((id) => id !== 'keep' && flags[id] !== undefined)
    .map((id) =>
      flagWords(id, mayBeSecret.includes(id) ? (planField(id).of(plan) ?? []) : flags[id]),
    );
  return planPath === '-' || words.includes(null)
    ? null
    : [planPath, ...words].flatMap((one) => one ?? []);
}
