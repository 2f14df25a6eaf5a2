import { randomBytes } from 'node:crypto';
import { checkValues, isPasswordKey } from '../../kube/helm/chart-values.ts';
import { keyOfPath, mapTexts, pathOfKey } from '../../kube/helm/values-tree.ts';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { chartOriginOf, rememberChartOrigin } from '../../kube/manifest-source.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap, fieldAt, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Remark, remarkTexts } from '../../model/remark.ts';
import { firstFew } from '../../model/text/quantity.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { type Chart, type RenderedChart, renderChart } from '../render/chart.ts';
import {
  type DeclaredRelease,
  fileAndLine,
  markerPattern,
  type Problem,
  settingFiles,
  unknownsIn,
} from './declared-release.ts';
import { chooseRelease } from './find-releases.ts';
import { fetchChartOf, sourceOf, withChartFiles } from './release-chart.ts';
import { foldersAbove } from './repository.ts';
import {
  fillUnknownValues,
  gapsIn,
  overridesOf,
  tryGaps,
  type UnknownValue,
} from './unknown-values.ts';

export interface ReleaseOptions {
  readonly site?: string | undefined;
  readonly runHelmfile?: boolean | undefined;
  readonly helmfileEnvironment?: string | undefined;
  /** Whether the release's own namespace takes the place of the given one. */
  readonly isNamespaceFree?: boolean;
  /**
   * Whether this is the set-up to upgrade to, which has other flags and keeps the release's name.
   */
  readonly isNext?: boolean;
  /** With `--only-redis`: what is deployed of the chart's objects and the manifests beside it. */
  readonly keep?: ((objects: readonly KubeObject[]) => readonly KubeObject[]) | undefined;
  /** Whether a password that only production has may be made up. */
  readonly mayMakePassword?: boolean;
}

/** Shared by all renderings, because both sides of an upgrade must agree. */
const standInPassword = randomBytes(16).toString('hex');
const maxListed = 10;

/**
 * Renders the release that the file `chart.path` declares. The other settings of `chart` override it.
 * @throws UsageError with the file, the line and the flag for what only production has; all that
 * `renderChart` throws
 */
export async function renderRelease(
  chart: Chart,
  options: ReleaseOptions,
  given: Partial<ProgramSearch> = {},
): Promise<RenderedChart> {
  const search = {
    env: given.env ?? process.env,
    signal: given.signal ?? new AbortController().signal,
  };
  await checkValues(chart);
  const { site, runHelmfile, helmfileEnvironment } = options;
  const chosen = await chooseRelease({ ...chart, site, runHelmfile, helmfileEnvironment }, search);
  refuseProblems(chosen.release, chart, options);
  const source = await sourceOf(chosen, chart);
  const helm = await findOnPath('helm', search.env);
  const fetched =
    chart.fetched ??
    (helm === null ? undefined : await fetchChartOf(chosen, source, { ...search, path: helm }));
  const release = fetched ? await withChartFiles(chosen, fetched, search.signal) : chosen.release;
  refuseProblems(release, chart, options);
  const isOverridden = await overridesOf(chart);
  const namespace = options.isNamespaceFree ? release.namespace : null;
  const isSelector = !options.isNext && chart.releaseName === release.name;
  const name = (isSelector ? null : chart.releaseName) ?? release.releaseName ?? chart.releaseName;
  let built = fetched;
  const render = async (declared: JsonMap) => {
    const set = [...integersOf(release, declared, isOverridden), ...(chart.set ?? [])];
    const { chart: path, repo, chartVersion } = source;
    const own = { path, repo, chartVersion, declared, set, releaseName: name, fetched: built };
    const rendered = await renderChart(
      {
        ...chart,
        ...own,
        skipsSchema: release.skipsSchema,
        namespace: namespace ?? chart.namespace,
      },
      search,
    ).catch((error: unknown) => {
      if (error instanceof Error) {
        error.message = release.secrets.reduce(
          (text, one) => text.replaceAll(one, '******'),
          error.message,
        );
      }
      throw error;
    });
    built = rendered.release.chart;
    return rendered;
  };
  const { values, passwordKeys } = withPasswords(release, isOverridden, options);
  const allGaps = gapsIn(values, release.unknowns);
  const gaps = allGaps.filter(({ path }) => !isOverridden(path));
  const rendered = await render(await withoutGaps(values, gaps, render, options));
  const declaration = { file: chosen.repository.shown(release.file), line: release.line };
  for (const object of rendered.objects) {
    const origin = chartOriginOf(object);
    if (!origin) continue;
    const { kind, secretKeys } = release;
    const valuesFiles = release.valuesFiles.map((file) => chosen.repository.shown(file));
    rememberChartOrigin(object, {
      ...origin,
      declaration: { ...declaration, kind, secretKeys, valuesFiles },
      // The release's values override the chart's, and only the run's own values files override them.
      ...(!chart.values?.length && { valuesFile: () => declaration }),
    });
  }
  const place = `${declaration.file}:${declaration.line}`;
  const kept = options.keep?.(rendered.objects) ?? rendered.objects;
  const files = settingFiles(release).map((file) => chosen.repository.shown(file));
  const replaced = (text: string): Remark => ({ kind: 'replaced', text, files });
  const supplied = allGaps.filter((gap) => !gaps.includes(gap)).map(({ key }) => key);
  const isOwnFolder = [null, ...foldersAbove(release.file)].includes(release.site);
  const forSite = isOwnFolder ? '' : `, for the site ${release.site}`;
  const remarks = [
    `${place}: read as ${release.kind === 'Helmfile' ? 'Helmfile release' : release.kind} ${release.name}${forSite}`,
    ...release.remarks,
    ...release.problems.map((one) => {
      const text = `${fileAndLine(one.position)}: ${one.message}; ${flagOf(one, options)} takes its place`;
      return one.suppliedBy === 'repo' ? text : replaced(text);
    }),
    ...(supplied.length > 0
      ? [replaced(`${place}: the plan supplies ${listed(supplied)}, which only production knows`)]
      : []),
    ...(release.releaseName === null || name === release.releaseName
      ? []
      : [`${place}: release ${release.releaseName} is tested under the name ${name}`]),
    ...(release.chartVersion !== null &&
    chart.chartVersion &&
    chart.chartVersion !== release.chartVersion
      ? [
          `${place}: version ${chart.chartVersion} of the chart is tested, not its ${release.chartVersion}`,
        ]
      : []),
    ...(release.kind === 'Application'
      ? [
          `${place}: Argo CD only renders a chart, so lookup finds nothing there; here it finds objects where Helm installs the release`,
        ]
      : []),
    ...(showsPassword(kept) ? [`stand-in: a random password for ${listed(passwordKeys)}`] : []),
    ...(gaps.length > 0
      ? [
          `${place}: placeholders fill ${listed(gaps.map(({ key }) => key))}; no value that was tried there changed anything that Redis reads`,
        ]
      : []),
  ];
  const passwords = [
    ...rendered.release.passwords,
    ...release.secrets,
    ...(passwordKeys.length > 0 ? [standInPassword] : []),
  ];
  return {
    ...rendered,
    release: {
      ...rendered.release,
      passwords,
      remarks: [...(rendered.release.remarks ?? []), ...remarkTexts(remarks)],
      ...(namespace !== null && { namespace }),
      ...(release.actions && { actions: release.actions }),
    },
    remarks: [...rendered.remarks, ...remarks],
  };
}

function flagOf({ suppliedBy }: Problem, { isNext }: ReleaseOptions): string | null {
  const flags = {
    repo: '--repo',
    chartVersion: isNext ? '--to-chart-version' : '--chart-version',
    values: '--values',
    releaseName: '--release-name',
  };
  return suppliedBy && flags[suppliedBy];
}

/** @throws UsageError for the problems that no setting of `chart` answers */
function refuseProblems(release: DeclaredRelease, chart: Chart, options: ReleaseOptions): void {
  const isSupplied = ({ suppliedBy }: Problem) =>
    suppliedBy === 'values' ? (chart.values ?? []).length > 0 : suppliedBy && chart[suppliedBy];
  const advice = {
    repo:
      release.chartFolder === null
        ? 'URL (https:// or oci://)'
        : 'file://CHECKOUT, a checkout of its Git repository',
    chartVersion: 'VERSION',
    values: 'FILE with what it sets for Redis (an empty file if nothing)',
    releaseName: 'NAME',
  };
  const open = release.problems.filter((one) => !isSupplied(one));
  refuse(
    open.map((one) => ({
      position: one.position,
      message: one.suppliedBy
        ? `${one.message}; give ${flagOf(one, options)} ${advice[one.suppliedBy]}`
        : one.message,
    })),
  );
}

function refuse(all: readonly Pick<Problem, 'position' | 'message'>[], end = ''): void {
  const [first, ...others] = all;
  if (first === undefined) return;
  const lines = others
    .slice(0, maxListed)
    .map((one) => `\n${fileAndLine(one.position)}: ${one.message}`);
  const more = others.length > maxListed ? `\nand ${others.length - maxListed} more` : '';
  throw new UsageError(`${first.message}${lines.join('')}${more}${end}`, {
    position: first.position,
  });
}

/** The assignments that keep whole numbers from becoming floats, which print as `1e+06`. */
function integersOf(
  { integers }: DeclaredRelease,
  values: JsonMap,
  isOverridden: (path: YamlPath) => boolean,
): string[] {
  return [...integers].flatMap(([key, value]) => {
    const path = pathOfKey(key) ?? [];
    return fieldAt(values, path) === value && !isOverridden(path) ? `${key}=${value}` : [];
  });
}

/** Makes up each unknown text whose key or variable says that it is a password. */
function withPasswords(
  { values, unknowns }: DeclaredRelease,
  isOverridden: (path: YamlPath) => boolean,
  { mayMakePassword }: ReleaseOptions,
): { readonly values: JsonMap; readonly passwordKeys: readonly string[] } {
  const passwordKeys = new Set<string>();
  if (!mayMakePassword) return { values, passwordKeys: [] };
  const changed = mapTexts(values, (text, path, isKey) =>
    text.replaceAll(markerPattern, (marker) => {
      const key = keyOfPath(path);
      const { variable = '' } = unknownsIn(marker, unknowns)[0] ?? {};
      const isPassword = isPasswordKey(variable) || (marker === text && isPasswordKey(key));
      if (isKey || !isPassword || isOverridden(path)) return marker;
      passwordKeys.add(key);
      return standInPassword;
    }),
  );
  return { values: asMap(changed), passwordKeys: [...passwordKeys] };
}

function showsPassword(objects: readonly KubeObject[]): boolean {
  const decoded = objects
    .filter(({ kind }) => kind === 'Secret')
    .flatMap(({ data }) => Object.values(asMap(data)))
    .map((text) => Buffer.from(String(text), 'base64').toString());
  return JSON.stringify([objects, decoded]).includes(standInPassword);
}

/** @throws UsageError for the gaps that would change what is deployed */
async function withoutGaps(
  values: JsonMap,
  gaps: readonly UnknownValue[],
  render: (values: JsonMap) => Promise<RenderedChart>,
  { keep }: ReleaseOptions,
): Promise<JsonMap> {
  const refuseGaps = (some: readonly UnknownValue[], end: string) =>
    refuse(
      some.map(({ key, isInKey, unknown: { position, why } }) => ({
        position,
        message: isInKey
          ? `a key in ${key} is not known: ${why}; give --set '${key}=null' to leave that map out`
          : `the value of ${key} is not known: ${why}; give --set '${key}=VALUE'`,
      })),
      end,
    );
  if (keep === undefined) {
    refuseGaps(
      gaps,
      "\nWith --only-redis, a value that does not reach Redis's objects is not needed.",
    );
  }
  if (keep === undefined || gaps.length === 0) return fillUnknownValues(values);
  const tried = await tryGaps(values, gaps, async (some) =>
    keep((await render(some)).objects),
  ).catch((error: unknown) => {
    if (error instanceof UsageError) refuseGaps(gaps, `\nWith placeholders: ${error.message}`);
    throw error;
  });
  refuseGaps(tried.reaching, '');
  return tried.values;
}

const listed = (keys: readonly string[]): string => firstFew(keys, maxListed);
