import { basename } from 'node:path';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { pathKind, readTextOrNull } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { runProcess } from '../../platform/process.ts';
import { eachOnce, parseManifests } from '../manifest-text.ts';
import { validateManifests } from '../validate.ts';
import { byHooks } from './chart-hooks.ts';
import type { ProgramSearch } from './kustomize-program.ts';

/** What a chart sees as `.Capabilities`. Without it, helm assumes the version it was built with. */
export interface Capabilities {
  readonly kubeVersion: string | null;
  /** Why the version is not known. */
  readonly unknown?: string;
  /** APIs besides helm's built-in list: `GROUP/VERSION` or `GROUP/VERSION/KIND`. */
  readonly apiVersions?: readonly string[];
}

/** A user's Helm chart, from the plan. */
interface Chart {
  /** A folder or a packed `.tgz`. */
  readonly path: string;
  readonly values: readonly string[];
  /** `KEY=VALUE`, as for Helm's `--set`. */
  readonly set: readonly string[];
  readonly namespace: string;
  /** By default the name of the chart's folder or file. */
  readonly releaseName?: string | undefined;
  readonly capabilities?: Capabilities | undefined;
}

interface RenderedChart {
  readonly objects: readonly KubeObject[];
  /** How the result differs from an installation, one line each. */
  readonly remarks: readonly string[];
}

const renderTimeoutMs = 180_000;

/**
 * Renders a chart with helm from PATH, as `helm install NAME CHART` would apply it: custom resource
 * definitions, hooks before the installation, the objects, and the hooks after it. The positions of
 * its objects refer to the rendered text, which the helm command shows.
 * @throws UsageError (exit 64) with helm's message and the values file that it names;
 * InfrastructureError when helm is not on PATH or does not end
 */
export async function renderChart(
  chart: Chart,
  search: Partial<ProgramSearch> = {},
): Promise<RenderedChart> {
  const { env = process.env, signal = new AbortController().signal } = search;
  if (/^[a-z+]+:\/\//.test(chart.path)) {
    throw new UsageError(
      `chart ${chart.path}: URLs are not supported; fetch it with \`helm pull --untar\` and pass the folder`,
    );
  }
  await refuseMissing(chart);
  const helm = await findOnPath('helm', env);
  const name = chart.releaseName ?? releaseName(chart.path);
  const { kubeVersion, unknown, apiVersions = [] } = chart.capabilities ?? {};
  const args = [
    ...['template', name, chart.path, '--namespace', chart.namespace, '--include-crds'],
    ...(kubeVersion ? ['--kube-version', kubeVersion] : []),
    ...apiVersions.flatMap((api) => ['--api-versions', api]),
    ...chart.values.flatMap((file) => ['--values', file]),
    ...chart.set.flatMap((pair) => ['--set', pair]),
  ];
  if (helm === null) {
    throw new InfrastructureError(
      `chart ${chart.path}: helm is not on PATH; install it (https://helm.sh/docs/intro/install), or render the chart elsewhere (helm template ${name} ${chart.path} > all.yaml) and give --manifests all.yaml`,
    );
  }
  const { exitCode, stdout, stderr } = await runProcess(helm, args, {
    timeoutMs: renderTimeoutMs,
    signal,
    env,
  });
  // A value may be a password, so what was set is not repeated.
  const shown = `helm template ${name} ${chart.path}`;
  if (exitCode !== 0) throw await chartError(shown, stderr.toString('utf8'), chart);
  const parsed = parseManifests(stdout.toString('utf8'), shown);
  const { objects, remarks } = byHooks(parsed);
  if (objects.length === 0) {
    throw new UsageError(`chart ${chart.path}: there is no Kubernetes object in what it renders`);
  }
  const once = eachOnce(objects);
  validateManifests(once);
  const assumed = `chart ${chart.path} is rendered for helm's default Kubernetes version: ${unknown}`;
  return { objects: once, remarks: unknown === undefined ? remarks : [...remarks, assumed] };
}

/**
 * The name of the chart's folder or file, which most people use for their release. It becomes part
 * of most objects' names.
 */
export function releaseName(path: string): string {
  const base = basename(path.replace(/\/+$/, '')).replace(/(-\d+\.\d+\.\d+\S*)?\.tgz$/, '');
  const name = base.toLowerCase().replaceAll(/[^a-z0-9-]+/g, '-');
  return name.replaceAll(/^-+|-+$/g, '').slice(0, 40) || 'redis';
}

async function refuseMissing({ path, values }: Chart): Promise<void> {
  if ((await pathKind(path)) === 'missing') {
    throw new UsageError(`chart ${path}: there is no such folder or file`);
  }
  for (const file of values) {
    if ((await pathKind(file)) !== 'file') {
      throw new UsageError(`values ${file}: there is no such file`);
    }
  }
}

/** An error with helm's message, and the values file if it is about one. */
async function chartError(shown: string, stderr: string, { values }: Chart): Promise<UsageError> {
  const words = stderr
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^(WARNING|walk\.go|coalesce\.go)/.test(line))
    .join(' ')
    .replace(/^Error: /, '')
    .replaceAll(/Use --debug flag to render out invalid YAML/g, '')
    .trim();
  const message = `${shown}: ${words || 'failed without a message'}`;
  const file = values.find((one) => words.includes(one));
  if (file === undefined || (await readTextOrNull(file)) === null) return new UsageError(message);
  const line = Number(/line (\d+)/.exec(words)?.[1] ?? 1);
  return new UsageError(message, { position: { file, line: Math.max(1, line), column: 1 } });
}
