/** What overlays, Flux and Argo CD do to a plan's manifests or local chart on the way into a cluster. */

import { posix, relative, resolve } from 'node:path';
import { leavesOf } from '../../kube/helm/values-tree.ts';
import { kustomizationNames, withoutHash } from '../../kube/kustomize/words.ts';
import { withSourceOf } from '../../kube/manifest-source.ts';
import { asList, asMap, fieldAt, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import type { Remark } from '../../model/remark.ts';
import { sourcesOf } from './argo-application.ts';
import { routesOf, withBuiltApplier } from './flux/deployed.ts';
import { Layout, namespaceOn } from './flux/layout.ts';
import { patchesOf } from './flux/patches.ts';
import { isSwitchedOff, Substitution } from './flux/variables.ts';
import { namedFiles } from './named-files.ts';
import { Reading } from './reading.ts';
import { type Declaration, foldersAbove, nameOf, Repository } from './repository.ts';

export interface Deployers {
  /** What they change, and a run does not. A release has its own remarks. */
  readonly remarks: readonly Remark[];
  /** Each way by which the set-up reaches a cluster, with the file that has it. */
  readonly ways: readonly { readonly file: string; readonly key: string }[];
}

type Given = Partial<Pick<Plan['setup'], 'manifests' | 'chart' | 'values' | 'site'>>;

/** Where each path lies in its repository, and the routes from there into the site. */
function located(paths: readonly string[], site: string | undefined) {
  const repositories = new Map<string, Repository>();
  return paths.flatMap((path) => {
    // A glob stands for its folder.
    const plain = path.replace(/[^/]*([*?[{]|!\().*/, '') || '.';
    const own = Repository.around(plain);
    const repository = repositories.get(own.root) ?? own;
    repositories.set(own.root, repository);
    const inside = repository.inside('.', resolve(plain));
    if (inside === null || !repository.has(inside)) return [];
    const kustomization = kustomizationNames.map((name) => posix.join(inside, name));
    const file = kustomization.find((one) => repository.has(one)) ?? inside;
    const layout = Layout.of(repository);
    const routes = layout.routesOf(file, site ? repository.fromRoot(site, file) : null);
    return [{ path, repository, inside, file, layout, routes }];
  });
}

/** Objects of several namespaces belong together if Flux or an overlay moves them all into one. */
export function inDeployedNamespace(
  objects: readonly KubeObject[],
  paths: string,
  site: string | undefined,
): readonly KubeObject[] {
  if (new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? [])).size < 2) return objects;
  const targets = located(paths.split('\n'), site).flatMap(({ routes }) =>
    routes.map((route) => namespaceOn(route, null)),
  );
  const [namespace, ...others] = new Set(targets);
  if (!namespace || others.length > 0) return objects;
  return objects.map((one) =>
    one.metadata.namespace === undefined
      ? one
      : withSourceOf({ ...one, metadata: { ...one.metadata, namespace } }, one),
  );
}

/** The fields that say from which revision the objects come, and where they end up. */
function endsOf({ value }: Declaration): unknown[] {
  const { spec = value } = value;
  const { template, sourceRef, targetNamespace, kubeConfig, destination } = asMap(spec);
  const { namespace, namePrefix, nameSuffix } = asMap(spec);
  const target = destination ?? fieldAt(template, ['spec', 'destination']);
  return [sourceRef, targetNamespace, kubeConfig, target, namespace, namePrefix, nameSuffix];
}

export function deployersOf(given: Given, objects: readonly KubeObject[]): Deployers {
  const paths = [...(given.manifests?.split('\n') ?? []), ...(given.chart ? [given.chart] : [])];
  const found = located(paths, given.site).flatMap((one): Deployers[] => {
    const { path, repository, inside, file, layout, routes } = one;
    const isChart = path === given.chart;
    const isRelease = isChart && isReleaseFile(path);
    const owners = routes.flatMap(({ overlays, applier }) => [...overlays, applier ?? []].flat());
    const folders = [
      inside,
      ...routes.flatMap(({ overlays }) => overlays.map(({ file }) => posix.dirname(file))),
    ];
    const values = (given.values ?? []).flatMap(
      (one) => repository.inside('.', resolve(one)) ?? [],
    );
    const sources = argoSources(repository, folders, values);
    const argo = new Reading(repository, null);
    if (!isRelease) noteArgo(argo, sources, values);
    const sites = isChart ? [] : layout.sitesOf(file);
    const readings = sites.map((site) =>
      readAppliers(new Reading(repository, null, site), file, objects),
    );
    const way = (owner: Declaration, ...more: unknown[]) => ({
      file: relative('.', repository.shown(owner.file)),
      // The given kustomization is built, so a run tests its fields.
      key: JSON.stringify([owner.file, nameOf(owner), owner.file !== file && endsOf(owner), more]),
    });
    return [
      {
        remarks: [argo, ...readings].flatMap(({ remarks }) => remarks),
        ways: [
          ...owners.map((one) => way(one)),
          ...sources.map(({ owner, folder, value }) =>
            way(owner, folder, value.repoURL, value.targetRevision),
          ),
        ],
      },
    ];
  });
  return {
    remarks: found.flatMap(({ remarks }) => remarks),
    ways: found.flatMap(({ ways }) => ways),
  };
}

/** A source of an Application, or of the template of an ApplicationSet. */
interface ArgoSource {
  readonly owner: Declaration;
  readonly value: JsonMap;
  readonly folder: string;
  /** For each entry of `helm.valueFiles`, the files that it may stand for. */
  readonly valueFiles: readonly (readonly string[])[];
}

const parameter = /\{\{.*?\}\}/g;

/** The sources that deploy one of these folders. If some have the plan's values, the others are other sites. */
function argoSources(
  repository: Repository,
  folders: readonly string[],
  values: readonly string[],
): ArgoSource[] {
  const owners = ['Application', 'ApplicationSet'].flatMap((kind) =>
    [...repository.byName(kind, 'argoproj.io').values()].flat(),
  );
  const all = owners.flatMap((owner) => {
    const { template, generators } = asMap(owner.value.spec);
    const application = template ? { ...owner, value: asMap(template) } : owner;
    return sourcesOf(application).flatMap(({ value }) =>
      [...new Set(folders)]
        .filter(
          (folder) =>
            typeof value.path === 'string' &&
            mayBe(repository.fromRoot(value.path, owner.file) ?? '', folder, generators),
        )
        .map((folder) => {
          const valueFiles = asList(asMap(value.helm).valueFiles).map((entry) => {
            const pattern = String(entry).replaceAll(parameter, '*');
            // A path from the root begins with a slash, or with the name of another source.
            const fromRoot = pattern.replace(/^(\$[\w-]+)?\//, '');
            const inside = repository.inside(fromRoot === pattern ? folder : '.', fromRoot);
            return inside === null ? [] : repository.matching(inside);
          });
          return { owner, value, folder, valueFiles };
        }),
    );
  });
  const own = all.filter(({ valueFiles }) =>
    valueFiles.flat().some((file) => values.includes(file)),
  );
  return own.length > 0 ? own : all;
}

/** Whether a source's path may be this folder, with the parameters that the generators can give. */
function mayBe(path: string, folder: string, generators: unknown): boolean {
  const pattern = path.split(parameter).map(RegExp.escape).join('(.+)');
  const [whole, ...parameters] = new RegExp(`^${pattern}$`).exec(folder) ?? [];
  if (whole === undefined || parameters.length === 0) return whole !== undefined;
  return leavesOf(generators).some(
    ([at, leaf]) =>
      // The parameters of a file generator are in its files.
      at.includes('files') ||
      parameters.includes(String(leaf)) ||
      (at.includes('directories') &&
        [folder, ...foldersAbove(folder)].some((one) => posix.matchesGlob(one, String(leaf)))),
  );
}

function noteArgo(
  reading: Reading,
  sources: readonly ArgoSource[],
  values: readonly string[],
): void {
  const { repository } = reading;
  for (const { owner, value, folder, valueFiles } of sources) {
    const { valueFiles: _, releaseName, ...helm } = asMap(value.helm);
    // A pattern that stands for one of the plan's files stands for other sites' too.
    const lacking = valueFiles
      .filter((files) => !files.some((file) => values.includes(file)))
      .flat();
    const overrides = repository.matching(posix.join(folder, '.argocd-source*.yaml'));
    const settings = [value.kustomize, value.plugin, ...Object.values(helm)].filter(Boolean);
    const files = [
      ...lacking.filter((file) => file !== posix.join(folder, 'values.yaml')),
      ...overrides,
    ];
    if (settings.length + files.length === 0) continue;
    const { generators } = asMap(owner.value.spec);
    const ofGenerators = leavesOf(generators).flatMap(([at, leaf]) =>
      at.includes('files') && at.at(-1) === 'path'
        ? repository.matching(repository.inside('.', String(leaf)) ?? '')
        : [],
    );
    const named = namedFiles(repository, owner.file, settings);
    reading.differs(
      owner.at([]),
      `${[...(settings.length > 0 ? [`the settings of this ${owner.value.kind}`] : []), ...files].join(', ')}: not applied, so the tested objects may differ from yours`,
      [owner.file, ...files, ...(settings.length > 0 ? [...ofGenerators, ...named] : [])],
    );
  }
}

function readAppliers(reading: Reading, file: string, objects: readonly KubeObject[]): Reading {
  const { repository } = reading;
  for (const route of routesOf(reading, file)) {
    const { applier } = withBuiltApplier(reading, route);
    // The overlays outside the given folder count too: they are what this cluster gets.
    const overlays = route.overlays.filter((one) => one.file !== file);
    for (const object of objects) {
      // An overlay names a generated object without its hash.
      const metadata = { ...object.metadata, name: withoutHash(object.metadata.name) };
      const declaration = {
        file,
        value: { ...object, metadata },
        at: () => ({ file, line: 1, column: 1 }),
      };
      for (const { owner, field } of patchesOf(repository, { overlays, applier }, declaration))
        reading.notApplied(owner, field, `this patch of ${object.kind} ${metadata.name}`);
    }
    const text = JSON.stringify(objects);
    for (const owner of [...overlays, applier ?? []].flat()) {
      const prefix = owner === applier ? ['spec'] : [];
      for (const field of ['images', 'replicas'].map((name) => [...prefix, name])) {
        const names = asList(fieldAt(owner.value, field)).map((one) => String(asMap(one).name));
        if (names.some((name) => text.includes(`"${name}`)))
          reading.notApplied(owner, field, field.join('.'));
      }
    }
    if (applier === null) continue;
    const variables = new Reading(repository, null, reading.site);
    const substitution = new Substitution(variables, [route]);
    const at = () => applier.at(['spec', 'postBuild']);
    const isChanged = (one: KubeObject) =>
      !isSwitchedOff({ ...one }) &&
      leavesOf(one).some(
        ([, leaf]) => `${leaf}`.includes('${') && substitution.text(`${leaf}`, at) !== leaf,
      );
    if (objects.some(isChanged)) {
      const words =
        'these variables are not substituted in manifests, so the tested objects may differ from yours';
      reading.differs(at(), words, variables.inputs);
    }
  }
  return reading;
}
