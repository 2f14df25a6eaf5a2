import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { withoutInputs } from '../../platform/program-error.ts';
import type { KubeTarget } from '../client/connection.ts';
import { runLabel } from '../labels.ts';
import { withoutRepeatedVariables } from '../repeated-variables.ts';
import { chartPath, type FetchedChart } from './chart-source.ts';
import { type ChartValues, givenValues, suggestsSecret, valueArguments } from './chart-values.ts';
import { type Helm, type HelmResult, runHelm, withoutCluster } from './helm-program.ts';
import {
  refusedSchemas,
  schemaFlags,
  skipSchemasFlag,
  withoutRefusedSchemas,
} from './schema-references.ts';

/** Helm, bound to one namespace of one cluster. */
export interface ClusterHelm extends Helm {
  /** As `3.22`. */
  readonly version: string;
  readonly flags: readonly string[];
}

/** Helm's own default for each hook, s. */
const hookTimeoutSeconds = 300;
/** Keeps the program's deadline within what a timer can hold, s. */
const maxTimeoutSeconds = 86_400;

/** How long each hook may take, and the wait for readiness. A release can only lengthen it. */
export function timeoutSeconds({ actions }: Release, command: 'install' | 'upgrade'): number {
  const declared = Math.ceil((actions?.[command].timeoutMs ?? 0) / 1000);
  return Math.min(Math.max(hookTimeoutSeconds, declared), maxTimeoutSeconds);
}

/** Null when helm is not on PATH. */
export async function helmFor(
  { kubeconfig, context }: KubeTarget,
  namespace: string,
  signal: AbortSignal,
): Promise<ClusterHelm | null> {
  const path = await findOnPath('helm', process.env);
  if (path === null) return null;
  const helm = { path, signal, env: withoutCluster(process.env) };
  const { stdout } = await runHelm(helm, ['version', '--short']);
  const flags = [
    `--namespace=${namespace}`,
    ...(kubeconfig === null ? [] : [`--kubeconfig=${kubeconfig}`]),
    ...(context === null ? [] : [`--kube-context=${context}`]),
  ];
  return { ...helm, version: /\d+\.\d+/.exec(stdout)?.[0] ?? '0.0', flags };
}

/** Whether it has `--dry-run=server` and `--labels`, which came with 3.13. */
export function canInstall({ version }: ClusterHelm): boolean {
  return version.localeCompare('3.13', 'en', { numeric: true }) >= 0;
}

/**
 * What `helm install` or `helm upgrade` would create now, hooks included: `lookup`, `.Capabilities`
 * and `.Release` are the cluster's. Changes nothing.
 */
export async function renderOnCluster(
  helm: ClusterHelm,
  command: 'install' | 'upgrade',
  release: Release,
): Promise<HelmResult> {
  const flags = [
    ...helm.flags,
    '--dry-run=server',
    '--output=json',
    // Given no values, Helm would reuse the release's, which are those of `runRelease`.
    ...(command === 'upgrade' ? ['--reset-values'] : []),
  ];
  const { stdout, ...failure } = await runOnChart(helm, command, release, flags);
  if (failure.error !== null) return { stdout: '', ...failure };
  try {
    const { manifest = '', hooks } = JSON.parse(stdout) as {
      readonly manifest?: string;
      readonly hooks?: readonly { readonly manifest: string }[] | null;
    };
    const texts = [manifest, ...(hooks ?? []).map((hook) => hook.manifest)];
    return { stdout: texts.join('\n---\n'), error: null };
  } catch {
    // The parser's message would quote the output, which has Secrets.
    throw new InfrastructureError(`helm ${command} --output=json did not print JSON`);
  }
}

/**
 * Has Helm install or upgrade the release with exactly these objects, and run the hooks among them.
 * They travel as a chart of the same name and version. A post-renderer would not do: Helm 3 gives
 * it no hooks, so they would lack the run's label and images, and a second rendering would generate
 * other passwords.
 * @returns Helm's message when it fails, otherwise null
 */
export async function runRelease(
  helm: ClusterHelm,
  command: 'install' | 'upgrade',
  release: Release,
  { objects, runId }: { readonly objects: readonly KubeObject[]; readonly runId: string },
  flags: readonly string[] = [],
): Promise<string | null> {
  const { name, chart } = release;
  const seconds = timeoutSeconds(release, command);
  await using folder = privateFolder();
  const write = (file: string, text: string) => writeFile(join(folder.path, file), text);
  await mkdir(join(folder.path, 'templates'));
  const metadata = { apiVersion: 'v2', name: chart.name, version: chart.version };
  await write('Chart.yaml', JSON.stringify({ ...metadata, appVersion: chart.appVersion ?? '' }));
  for (const index of objects.keys()) {
    const file = `templates/${String(index).padStart(5, '0')}.yaml`;
    await write(file, `{{ index .Values.objects ${index} }}\n`);
  }
  // As values on standard input they are not taken for templates again, and a run that is killed
  // leaves no Secret on disk.
  const texts = objects.map((object) => JSON.stringify(withoutRepeatedVariables(object)));
  const args = [
    ...[command, name, folder.path, ...helm.flags, `--timeout=${seconds}s`, ...flags],
    '--values=-',
    // With the label, the release's own Secrets are removed like everything else of the run.
    `--labels=${runLabel}=${runId}`,
    // Helm 4 applies on the server, where an earlier fault of ours may own a field.
    ...(command === 'upgrade' && !helm.version.startsWith('3.') ? ['--force-conflicts'] : []),
  ];
  const deadlineMs = (flags.includes('--wait') ? 4 : 3) * seconds * 1000;
  return (await runHelm(helm, args, deadlineMs, JSON.stringify({ objects: texts }))).error;
}

/** How a Flux HelmRelease has Helm install or upgrade it. */
export interface ReleaseAction {
  readonly timeoutMs: number | null;
  /** Whether the post hooks start only when the objects are ready. */
  readonly waits: boolean;
  /** Whether that wait includes the end of Jobs. */
  readonly waitsForJobs: boolean;
}

export type ReleaseActions = Readonly<Record<'install' | 'upgrade', ReleaseAction>>;

/** A chart with all that is needed to render it again. */
export interface Release {
  readonly name: string;
  /** The chart as the user named it. */
  readonly given: string;
  readonly chart: FetchedChart;
  readonly values: ChartValues;
  /** The passwords among the values. */
  readonly passwords: readonly string[];
  /** The namespace that a GitOps release declares, if it was rendered for that one. */
  readonly namespace?: string;
  /** Only of a HelmRelease. */
  readonly actions?: ReleaseActions;
  /** How a GitOps release was read, and what of it is not applied; one line each. */
  readonly remarks?: readonly string[];
  /** The plan's `setup.dropFields`. */
  readonly dropFields?: readonly string[];
  /** Only when a part of its objects is used: the flags that tell Helm about the cluster. */
  readonly partial?: {
    readonly flags: readonly string[];
    /** Whether they name APIs that the cluster lacks. Only `helm template` can be told of those. */
    readonly assumesApis?: boolean;
  };
}

/**
 * Runs `helm COMMAND RELEASE CHART` with the values, and without the schemas that Helm refuses to
 * load. Its message repeats none of the values.
 */
export async function runOnChart(
  helm: Helm,
  command: string,
  { name, chart, values }: Pick<Release, 'name' | 'chart' | 'values'>,
  flags: readonly string[],
): Promise<HelmResult> {
  await using folder = privateFolder();
  const path = await chartPath(chart, folder.path);
  const args = [
    ...[command, name, path, ...flags, ...(await schemaFlags(path))],
    ...(await valueArguments(values, folder.path)),
  ];
  const checked = await runHelm(helm, args);
  const skippedSchemas = refusedSchemas(checked.error ?? '');
  const { stdout, error } =
    skippedSchemas.length === 0 ? checked : await runHelm(helm, [...args, skipSchemasFlag]);
  if (error === null) return { stdout, error, skippedSchemas };
  const defaults = typeof chart.content === 'string' ? [join(chart.content, 'values.yaml')] : [];
  const all = { ...values, values: [...defaults, ...(values.values ?? [])] };
  // A chart's own message names its choices, so a plain word or a short value stays.
  const isPlain = (key: string, line: string) =>
    !suggestsSecret(key) && /^\W*([A-Z]?[a-z]*|.{0,5})\W*$/.test(line);
  const lines = (await givenValues(all)).flatMap(({ key, value }) =>
    value.split('\n').filter((line) => !isPlain(key, line) && !/^(true|false)$/.test(line)),
  );
  const shown = withoutInputs(withoutRefusedSchemas(error), { values: lines });
  return { stdout, error: shown, rawError: error };
}
