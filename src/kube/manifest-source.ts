import { type Position, UsageError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Place } from '../model/verdict/fix.ts';
import type { YamlDocument, YamlPath } from '../model/yaml/document.ts';
import type { FetchedChart } from './helm/chart-source.ts';
import type { ChartValues } from './helm/chart-values.ts';

export interface ManifestDocument extends YamlDocument {
  /** What an error begins with to name the Helm template of the document; empty without one. */
  templateNote?(): string;
}

interface Source {
  readonly document: ManifestDocument;
  /** Where the object is within its document: `['items', 2]` in a List. */
  readonly prefix: YamlPath;
  readonly chart?: ChartOrigin;
  readonly kustomization?: KustomizeOrigin;
}

/** Other contents for some of a chart's values, by the names that `--set` takes. Null removes one. */
export type ValueChanges = Readonly<Record<string, string | number | boolean | null>>;

type FileAndLine = Pick<Place, 'file' | 'line'>;

/** Where a GitOps release has its values. */
export interface ReleaseDeclaration {
  readonly kind: string;
  readonly file: string;
  readonly line: number;
  /** A later one wins. */
  readonly valuesFiles: readonly string[];
  /** The values that come from Secrets, as `--set` names them. */
  readonly secretKeys: readonly string[];
}

/** What rendered an object of a chart. */
export interface ChartOrigin {
  readonly release: {
    readonly name: string;
    /** The chart as the user named it. */
    readonly given: string;
    readonly chart: FetchedChart;
    readonly values: ChartValues;
  };
  readonly declaration?: ReleaseDeclaration;
  /** As Helm names it: `redis/templates/config.yaml`. */
  readonly template: string;
  /** Its path, unless it is in an archive or was downloaded. */
  readonly templateFile: string | null;
  /** The line of that file which wrote a line of Helm's output; null unless that is sure. */
  templateLine(renderedLine: number): number | null;
  /** The object's document in Helm's output. */
  readonly output: readonly string[];
  /** The chart's values, by the names that `--set` takes. */
  readonly values: ReadonlyMap<string, unknown>;
  /** The user's file that sets a value, or else the one in which to set it; null without any. */
  valuesFile(name: string | null): FileAndLine | null;
  /** The chart's objects with other values; null when Helm refuses those. */
  renderWith(changes: ValueChanges): Promise<readonly KubeObject[] | null>;
}

/** What the user wrote for an object that kustomize built. */
export interface KustomizeOrigin {
  /** The folder that was built. */
  readonly folder: string;
  /** Only that folder's kustomization where no local file has the field, as for a remote base. */
  lineOf(path: YamlPath, textLine?: number): FileAndLine | null;
  /** The name in the generator's entry; null for an object that no generator declares. */
  generatorName(): string | null;
}

/** Stored next to the objects and not in them, because nothing of ours must be applied. */
const sources = new WeakMap<KubeObject, Source>();

export function rememberSource(object: KubeObject, source: Source): void {
  sources.set(object, source);
}

export function rememberChartOrigin(object: KubeObject, chart: ChartOrigin): void {
  const source = sources.get(object);
  if (source) sources.set(object, { ...source, chart });
}

export function chartOriginOf(object: KubeObject): ChartOrigin | null {
  return sources.get(object)?.chart ?? null;
}

export function rememberKustomizeOrigin(object: KubeObject, kustomization: KustomizeOrigin): void {
  const source = sources.get(object);
  if (source) sources.set(object, { ...source, kustomization });
}

export function kustomizeOriginOf(object: KubeObject): KustomizeOrigin | null {
  return sources.get(object)?.kustomization ?? null;
}

/** Gives a changed copy of an object the position of its original. */
export function withSourceOf<T extends KubeObject>(copy: T, original: KubeObject): T {
  const source = sources.get(original);
  if (source) sources.set(copy, source);
  return copy;
}

/**
 * The position of `path` in the user's files, or of its nearest existing parent; null for an object
 * that was not loaded from a file. `textLine`, from 0, names a line within a `|` block.
 */
export function positionOf(
  object: KubeObject,
  path: YamlPath = [],
  textLine?: number,
): Position | null {
  const source = sources.get(object);
  return source ? source.document.positionOf([...source.prefix, ...path], textLine) : null;
}

/** Like positionOf, for the last key itself. */
function positionOfKey(object: KubeObject, path: YamlPath): Position | null {
  const source = sources.get(object);
  return source ? source.document.positionOfKey([...source.prefix, ...path]) : null;
}

/** The name of an object in messages: `StatefulSet redis-cluster`. */
export function objectName(object: KubeObject): string {
  return `${object.kind} ${object.metadata.name}`;
}

/** A UsageError that starts with the position and names the object. */
export function objectError(
  object: KubeObject,
  path: YamlPath,
  message: string,
  at: 'value' | 'key' = 'value',
): UsageError {
  const position = at === 'key' ? positionOfKey(object, path) : positionOf(object, path);
  const note = sources.get(object)?.document.templateNote?.() ?? '';
  return new UsageError(`${note}${objectName(object)}: ${message}`, position ? { position } : {});
}

/** `file:line:column`, for a message that mentions a second position. */
export function formatPosition(position: Position | null): string {
  return position ? `${position.file}:${position.line}:${position.column}` : 'a generated object';
}
