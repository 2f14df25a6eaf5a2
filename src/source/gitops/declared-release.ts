import type { ChartSource } from '../../kube/helm/chart-source.ts';
import type { ReleaseActions } from '../../kube/helm/release.ts';
import type { Position } from '../../model/errors.ts';
import type { JsonMap } from '../../model/json-value.ts';
import { type Remark, remarksOfKind } from '../../model/remark.ts';

/** A Helm release as a file of a GitOps repository declares it. */
export interface DeclaredRelease {
  readonly kind: 'HelmRelease' | 'Application' | 'Helmfile';
  /** From the root of the repository. */
  readonly file: string;
  readonly line: number;
  /** What `--release-name` chooses it by; null for a Helmfile that only `helmfile` can read. */
  readonly name: string | null;
  /** Whether its file declares others too. */
  readonly isOneOfSeveral: boolean;
  /** The folder from which a cluster gets it; null if it has none, or is read for none. */
  readonly site: string | null;
  /** How each of its sites gets it, if it is read for none and they differ from that. */
  readonly sites?: readonly DeclaredRelease[];
  /** Only if its file is a patch: whether that has the release's name, or a placeholder. */
  readonly isNamedPatch?: boolean;
  /** Only of a HelmRelease: a key for each way into a site, which its base and its patches share. */
  readonly deployments?: readonly string[];
  /** The name that Helm gets. */
  readonly releaseName: string | null;
  readonly namespace: string | null;
  /** Known even where the chart's source is not. */
  readonly chartName: string | null;
  readonly chartVersion: string | null;
  /** The chart's folder in its Git repository, if it comes from one. */
  readonly chartFolder: string | null;
  /** Null when a problem says why. A chart of this repository is a folder from its root. */
  readonly chart: ChartSource | null;
  readonly isChartLocal: boolean;
  /** Merged. Where a text is not known, it has the marker of one of `unknowns`. */
  readonly values: JsonMap;
  /** The whole numbers that are set as with `--set`, by key: in a values file they become floats. */
  readonly integers: ReadonlyMap<string, number>;
  /** Whether its tool does not check the values against the chart's schema. */
  readonly skipsSchema: boolean;
  /** Only of a HelmRelease. */
  readonly actions?: ReleaseActions;
  readonly unknowns: readonly Unknown[];
  /** The texts that come from Secrets. */
  readonly secrets: readonly string[];
  /** The keys of those, as `--set` names them. */
  readonly secretKeys: readonly string[];
  /** Its values files in this repository, from the root. A later one wins. */
  readonly valuesFiles: readonly string[];
  /** Whether values files inside the chart are left out, because the chart was not at hand. */
  readonly needsChartFiles: boolean;
  /** The files and folders that it reads, from the root. */
  readonly inputs: readonly string[];
  readonly problems: readonly Problem[];
  /** What was assumed, and what is not applied; one line each. */
  readonly remarks: readonly Remark[];
}

/** What keeps a release from being rendered. */
export interface Problem {
  readonly position: Position;
  readonly message: string;
  /** The setting of the plan that supplies what is missing. */
  readonly suppliedBy: 'repo' | 'chartVersion' | 'values' | 'releaseName' | null;
}

/** A text that only production has, such as an encrypted one. */
export interface Unknown {
  readonly position: Position;
  /** Why it is not known, as a clause. */
  readonly why: string;
  /** Its name, if it is a variable of Flux. */
  readonly variable?: string | undefined;
}

/** A word that stays one text through YAML, `--set` and a change of case. */
export function markerOf(index: number): string {
  return `rkcunknown${index}x`;
}

export const markerPattern = /rkcunknown(\d+)x/gi;

/** The unknown texts within `text`. */
export function unknownsIn(text: string, unknowns: readonly Unknown[]): Unknown[] {
  return [...text.matchAll(markerPattern)].flatMap(([, index]) => unknowns[Number(index)] ?? []);
}

export function fileAndLine({ file, line }: Position): string {
  return `${file}:${line}`;
}

/** The files that say how it is rendered: its inputs without its chart. */
export function settingFiles({ inputs, isChartLocal, chart }: DeclaredRelease): string[] {
  return inputs.filter((input) => !isChartLocal || input !== chart?.chart);
}

/** The remarks on what production applies and a run does not, as warnings. */
export function notAppliedWarnings(remarks: readonly Remark[]): string[] {
  return remarksOfKind(remarks, 'not-applied').map((one) => `warning: ${one}`);
}
