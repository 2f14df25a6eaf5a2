/** Redis in a form that no plan can name, each with the flags or the step that would work. */
import { posix } from 'node:path';
import { typeOfKind } from '../../kube/api-schema.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { withoutComments } from '../../source/server/texts.ts';
import { serverProgram } from '../../source/server/trace.ts';
import { asArgument } from '../given-paths.ts';
import { templateFile } from '../repository-files.ts';
import type { Charts } from './charts.ts';
import { otherProduct, type Refused } from './found.ts';
import { type HelmInstall, scriptInstalls, terraformInstalls } from './helm-installs.ts';
import { isPlainTemplate, isUnrenderedTemplate } from './manifests.ts';
import { pathFrom, type Repository, valuesFile } from './repository.ts';
import {
  chartNameOf,
  isOperatorResource,
  isServerImage,
  redisChart,
  redisInValues,
  redisWord,
} from './signs.ts';
import { unsupportedProduct } from './unsupported.ts';

const generators: readonly (readonly [file: RegExp, name: string, command: string])[] = [
  [/\.(jsonnet|libsonnet)$/i, 'Jsonnet', 'jsonnet or tk show'],
  [/\.cue$/i, 'CUE', 'cue export'],
  [/\.dhall$/i, 'Dhall', 'dhall-to-yaml'],
  [/\.pkl$/i, 'Pkl', 'pkl eval'],
  [/\.j2$/i, 'Jinja', "Ansible's template module"],
  [/\.tf$/i, 'Terraform', 'kubectl get -o yaml'],
  [/\.(ts|js|py|go)$/i, 'A Pulumi or cdk8s program', 'renderYamlToDirectory or cdk8s synth'],
];
const composeFile = /(^|\/)(docker-)?compose[^/]*\.ya?ml(\.j2)?$/i;
const serverField =
  /\b(image|kind|chart|chart_ref|remoteChart)["']? *[:=] *(?:[\w.]+\()?["']?([\w./:@-]+)/gi;
const chartFlags = '--chart NAME --repo URL --chart-version VERSION --values';
const renderedFlags = 'and run: redis-k8s-chaos init --manifests FILE';
const templateStep = `a template outside a chart is not read; render it, ${renderedFlags}`;

/** What scripts and generators deploy. */
export function findUnread(repository: Repository, charts: Charts): Refused[] {
  return repository.files.flatMap((file) => {
    if (composeFile.test(file) || /\.json$/i.test(file)) return [];
    // A command in a chart's README or helpers is an example.
    if (/\.(gotmpl|tpl)$/i.test(file) && charts.owns(file)) return [];
    const text = repository.text(file);
    const isTerraform = /\.tf$/i.test(file);
    const read = isTerraform ? terraformInstalls : scriptInstalls;
    const form = isTerraform ? "Terraform's helm_release" : 'its helm command';
    const installs = (/helm[ _]/.test(text) ? read(text) : []).filter(({ chart, repo }) => {
      return repo || !pathsFor(file, chart).some((path) => charts.folders.has(path));
    });
    const ofInstalls = installs.flatMap((one) => installStep(repository, file, form, one) ?? []);
    const steps: string[] = [];
    const generator = generators.find(([pattern]) => pattern.test(file));
    if (generator && ofInstalls.length === 0 && namesServer(text)) {
      const [, name, command] = generator;
      steps.push(`${name} is not read; save its manifests with ${command}, ${renderedFlags}`);
    }
    if (hasRedisApplicationSet(file, text)) {
      steps.push(
        'an ApplicationSet is not read; save one of its Applications with argocd appset generate -o yaml, and run init again',
      );
    }
    if (isUnreadTemplate(repository, charts, file)) steps.push(templateStep);
    const distinct = new Map(ofInstalls.map((one) => [one.description, one]));
    return [...distinct.values(), ...steps.map((description) => ({ file, description }))];
  });
}

/** An ApplicationSet's generators may get the chart's name from anywhere, so any mention counts. */
function hasRedisApplicationSet(file: string, text: string): boolean {
  return text
    .split(/^---/m)
    .some((one) => /^kind: *["']?ApplicationSet\b/m.test(one) && redisWord.test(`${file} ${one}`));
}

function isUnreadTemplate(repository: Repository, charts: Charts, file: string): boolean {
  if (!isUnrenderedTemplate(repository, file) || charts.owns(file)) return false;
  const text = repository.text(file);
  return /^kind:/m.test(text) && namesServer(text) && !isPlainTemplate(repository, file);
}

/** The values of a Redis chart, in files that no reader has used. They may be production's Redis. */
export function findLoneValues(repository: Repository, files: readonly string[]): Refused[] {
  return files.flatMap((file) => {
    if (!valuesFile.test(file) || file.startsWith('.')) return [];
    const names = file.split(/\/|[._-]?values[._-]?|\./);
    const isOfRedis =
      names.some((name) => redisChart.test(name)) ||
      (redisWord.test(repository.text(file)) && redisInValues(repository.map(file)));
    const description = `these values name no chart; run: redis-k8s-chaos init ${chartFlags} ${shellWord(asArgument(file))}`;
    return isOfRedis ? { file, description } : [];
  });
}

/** Weaker signs, which are common beside a set-up and so matter only where none was found. */
export function findTraces(repository: Repository, charts: Charts): Refused[] {
  return repository.files.flatMap((file) => {
    if (!/\.ya?ml$/i.test(file) || charts.owns(file) || file.startsWith('.')) return [];
    const description = traceIn(repository, file);
    return description === null ? [] : { file, description };
  });
}

/**
 * The files in which something starts a server that no reader has seen, whatever their format.
 * @param needsPod beside a set-up, a server outside Kubernetes is a developer's or a test's
 */
export function findOtherServers(
  repository: Repository,
  files: readonly string[],
  needsPod: boolean,
): Refused[] {
  const startsServer = (text: string): boolean =>
    (!needsPod || /\bcontainers\b/.test(text)) &&
    (namesServer(text) || text.split(/[^\w.-]+/).some((word) => serverProgram.test(word)));
  const description = `it seems to start a server, but its format is not read; save its manifests, ${renderedFlags}`;
  return files.flatMap((file) => {
    const text = repository.text(file);
    if (!redisWord.test(text) || !startsServer(withoutComments(text))) return [];
    if (templateFile.test(file) && !isUnrenderedTemplate(repository, file)) return [];
    // A hidden file without a pod configures a tool, such as a CI job's services.
    if (file.startsWith('.') && !text.includes('containers')) return [];
    const objects =
      /\.(ya?ml|json)$/i.test(file) || isPlainTemplate(repository, file)
        ? repository.objects(file)
        : null;
    const isUnread = (one: KubeObject): boolean =>
      typeOfKind(one.apiVersion, one.kind) === null &&
      !isWorkload(one) &&
      !isOperatorResource(one) &&
      startsServer(JSON.stringify(one));
    return (objects?.some(isUnread) ?? !repository.errors.has(file)) ? { file, description } : [];
  });
}

function traceIn(repository: Repository, file: string): string | null {
  const text = repository.text(file);
  if (composeFile.test(file)) {
    const images = [...text.matchAll(/(?:^ *|[{,] ?)image: *["']?([^\s"',]+)/gm)].map(
      ([, image = '']) => image.replaceAll(/\$\{\w+(?::?-)?([^{}]*)\}/g, '$1'),
    );
    return images.some((image) => isServerImage(image) || unsupportedProduct(image))
      ? `Compose is not read, because only Kubernetes set-ups are tested; write manifests, as with kompose convert, ${renderedFlags}`
      : null;
  }
  if (valuesFile.test(file) || !namesServer(text)) return null;
  if (/\b(chart_ref|remoteChart):/.test(text)) {
    return `Ansible and Skaffold are not read; run: redis-k8s-chaos init ${chartFlags} FILE`;
  }
  return /^kind:/m.test(text) && /\{\{|#@/.test(text) && repository.objects(file) === null
    ? templateStep
    : null;
}

function namesServer(text: string): boolean {
  return [...text.matchAll(serverField)].some(([, field = '', value = '']) => {
    if (/kind/i.test(field)) return /^(Redis|Valkey)(Cluster|Failover|Replication)?$/.test(value);
    return /image/i.test(field) ? isServerImage(value) : redisChart.test(chartNameOf(value));
  });
}

/** A script may be run in its own folder or in the root, and may name either by a variable. */
function pathsFor(file: string, reference: string): string[] {
  const path = reference.replace(/^\p{Co}[^/]*\//u, '');
  return [posix.dirname(file), '.'].flatMap((folder) => pathFrom(folder, path) ?? []);
}

/** Null for a release without Redis. */
export function installStep(
  repository: Repository,
  file: string,
  form: string,
  install: HelmInstall,
): Refused | null {
  const name = chartNameOf(install.chart);
  const product = unsupportedProduct(`${install.repo}/${install.chart}`);
  if (product !== null) return otherProduct({ file, product, what: form });
  const files = install.valuesFiles.map((one) =>
    pathsFor(file, one).find((path) => repository.has(path)),
  );
  const isBundled = files.some((one) => one && redisInValues(repository.map(one)));
  if (!redisChart.test(name) && !isBundled) return null;
  const rest = install.hasOtherValues
    ? 'put the values that it sets into a further --values file, without secrets, and '
    : '';
  const description = `${form} is not read; ${rest}run: redis-k8s-chaos init ${flagsOf(install, files)}`;
  return { file, description };
}

/** A word in capitals stands for what the text does not tell. */
function flagsOf(
  { chart, repo, version, releaseName }: HelmInstall,
  files: readonly (string | undefined)[],
): string {
  const flag = (name: string, text: string | undefined, placeholder: string) => {
    if (text === undefined) return [];
    // A URL's login and query may be secrets.
    const shown = text.replace(/:\/\/.*@/s, '://').replace(/[?#].*/s, '');
    const isLiteral = /^[\w~^<>=][\w~^<>=*+:./ -]*$/.test(shown);
    return `--${name} ${isLiteral ? shellWord(shown) : placeholder}`;
  };
  const isRegistry = repo?.startsWith('oci://');
  const name = repo === undefined ? chart : posix.basename(chart);
  return [
    flag('chart', isRegistry ? `${repo?.replace(/\/$/, '')}/${chart}` : name, 'CHART'),
    flag('repo', isRegistry ? undefined : repo, 'URL'),
    flag('chart-version', version, 'VERSION'),
    files.map((one) => `--values ${one === undefined ? 'FILE' : shellWord(asArgument(one))}`),
    flag('release-name', releaseName, 'NAME'),
  ]
    .flat()
    .join(' ');
}
