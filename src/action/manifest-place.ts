import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { refusedChange } from '../expectations/refused-change.ts';
import { kustomizeOriginOf, positionOf } from '../kube/manifest-source.ts';
import { podTemplatePath } from '../kube/pod-template.ts';
import type { ProbePlan } from '../model/application/probes/probe.ts';
import type { Position } from '../model/errors.ts';
import { asMap, asText, fieldAt, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { serviceSelects } from '../model/kube/label-selector.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { applicationChecks, type Subject } from '../model/verdict/subject.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { probeError } from '../plan/probes.ts';
import { readNdjson } from '../platform/ndjson/reader.ts';
import { loadManifests } from '../source/render/manifests.ts';

/** Where a finding belongs in the user's files; null when that is not known. */
export type PlaceOf = (finding: Finding) => Position | null;

const workloads: ReadonlySet<string> = new Set(['StatefulSet', 'Deployment', 'DaemonSet']);

/**
 * Leads from each finding to what it is about, so that a pull request shows the annotation beside
 * the lines that it changed. For Redis that is the workload of the server that was hit, or without
 * a fault the first StatefulSet. An object that a chart made has no place.
 */
export async function placesIn(plan: Plan, { faults }: Pick<Report, 'faults'>): Promise<PlaceOf> {
  const objects = await objectsOf(plan);
  const made = objects.filter(({ kind }) => workloads.has(kind));
  const before = plan.faults.toManifests ? await objectsAt(plan.setup.manifests) : [];
  return ({ id, faultId, subjects = [], client, cause }) => {
    if (cause?.id === 'change-refused') return refusedPosition(refusalOf(plan), before, objects);
    if (subjects.length > 0 || client !== undefined || applicationChecks.includes(id)) {
      return subjectPosition(subjects[0], plan, objects);
    }
    const fault = faults.find((one) => one.id === faultId) ?? faults[0];
    return positionInFile(
      fault === undefined
        ? made.find(({ kind }) => kind === 'StatefulSet')
        : ownerOf(fault.target.pod, made),
    );
  };
}

/** The places of the application's findings alone, which do not depend on one run's faults. */
export async function subjectPlacesIn(plan: Plan): Promise<PlaceOf> {
  const objects = await objectsOf(plan);
  return ({ subjects }) => subjectPosition(subjects?.[0], plan, objects);
}

/** In an upgrade, the new manifests count. */
function objectsOf(plan: Plan): Promise<readonly KubeObject[]> {
  return objectsAt(plan.faults.toManifests ?? plan.setup.manifests);
}

async function objectsAt(path: string | null): Promise<readonly KubeObject[]> {
  // The run has read the same files before. If they are gone by now, the annotations have no place.
  return path === null ? [] : await loadManifests(path).catch(() => []);
}

/** The API server's own words, which only the run's events hold as a field. */
function refusalOf({ reportDir }: Plan): string {
  let message = '';
  try {
    readNdjson(join(reportDir, 'events.ndjson'), (event) => {
      const { kind, refusal } = asMap(event);
      if (kind === 'rollout') message ||= asText(refusal) ?? '';
    });
  } catch {
    // An annotation without a place is better than none.
  }
  return message;
}

/** The API server does not say which of a StatefulSet's immutable fields has changed. */
const immutableFields = ['volumeClaimTemplates', 'selector', 'serviceName', 'podManagementPolicy'];

/** The changed value in the field that a refusal names, or else the object that it names. */
function refusedPosition(
  message: string,
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): Position | null {
  const refused = refusedChange(message);
  if (refused === null) return null;
  const [old, next] = [before, after].map((all) => named(`${refused.kind}/${refused.name}`, all));
  const field = /: (spec(?:\.\w+|\[\d+\])*|data|roleRef)[: ]/.exec(message)?.[1] ?? '';
  const paths =
    field === 'spec' && refused.kind === 'StatefulSet'
      ? immutableFields.map((name) => ['spec', name])
      : [(field.match(/\w+/g) ?? []).map((step) => (/^\d+$/.test(step) ? Number(step) : step))];
  const changed = old && field ? paths.flatMap((path) => changedPaths(old, next, path)) : [];
  return positionInFile(next, changed[0]);
}

/** The deepest paths from `path` on at which `next` differs. */
function changedPaths(old: unknown, next: unknown, path: YamlPath): readonly YamlPath[] {
  const value = fieldAt(next, path);
  if (isDeepStrictEqual(fieldAt(old, path), value)) return [];
  const steps = Array.isArray(value) ? [...value.keys()] : Object.keys(asMap(value));
  const inner = steps.flatMap((step) => changedPaths(old, next, [...path, step]));
  return inner.length > 0 ? inner : [path];
}

/** A channel or a consumer group has none, because Redis does not say whose it is. */
function subjectPosition(
  subject: Subject | undefined,
  { probes }: Plan,
  objects: readonly KubeObject[],
): Position | null {
  switch (subject?.kind) {
    case 'workload':
    case 'worker':
      return positionInFile(named(subject.name, objects));
    case 'page':
      return positionInFile(behind(subject.name, objects));
    case 'probe': {
      const probe = probes?.find(({ name }) => name === subject.name);
      return probe ? probePosition(probe, objects) : null;
    }
    default:
      return null;
  }
}

/** Its line in the plan, or for a probe from an input the workload that takes its tries. */
function probePosition(probe: ProbePlan, objects: readonly KubeObject[]): Position | null {
  const { target } = probe;
  const { position } = probeError(probe, 'it did not pass');
  if (position || target.kind === 'image') return position ?? null;
  return positionInFile(
    target.kind === 'url' ? behind(target.service, objects) : named(target.workload, objects),
  );
}

/** @param name `KIND/NAME`, in any case */
function named(name: string, objects: readonly KubeObject[]): KubeObject | undefined {
  return objects.find(
    ({ kind, metadata }) => `${kind}/${metadata.name}`.toLowerCase() === name.toLowerCase(),
  );
}

/**
 * The only workload that a Service selects, or else that Service.
 * @param address the Service's name, which a domain, a port or a path may follow
 */
function behind(address: string, objects: readonly KubeObject[]): KubeObject | undefined {
  const service = named(`Service/${address.split(/[.:/]/)[0]}`, objects);
  if (service === undefined) return undefined;
  const selected = objects.filter((object) => {
    const path = podTemplatePath(object);
    return path && serviceSelects(service, asMap(valueAt(object, [...path, 'metadata', 'labels'])));
  });
  return selected.length === 1 ? selected[0] : service;
}

function positionInFile(object: KubeObject | undefined, path: YamlPath = []): Position | null {
  const { file, line = 1 } = (object && kustomizeOriginOf(object)?.lineOf(path)) ?? {};
  if (file !== undefined) return { file, line, column: 1 };
  const position = object === undefined ? null : positionOf(object, path);
  return position !== null && existsSync(position.file) ? position : null;
}

/** The workload with the longest name that the pod's name begins with. */
function ownerOf(pod: string, made: readonly KubeObject[]): KubeObject | undefined {
  return made
    .filter(({ metadata }) => pod.startsWith(`${metadata.name}-`))
    .toSorted((a, b) => b.metadata.name.length - a.metadata.name.length)[0];
}
