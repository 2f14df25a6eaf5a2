import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { serversOf } from '../../source/server/server.ts';
import type { Place } from './nearest.ts';
import { foldersAbove, type Repository } from './repository.ts';
import { stageOf } from './stage.ts';

/** Something that deploys Redis, before it is compared with the rest. Paths start at the root. */
export interface FoundSetup {
  readonly kind: 'manifests' | 'kustomization' | 'chart' | 'release';
  readonly paths: readonly string[];
  /** What a plan needs besides the paths. */
  readonly settings?: Pick<
    PlanValues,
    'values' | 'set' | 'releaseName' | 'selector' | 'site' | 'helmfileEnvironment'
  >;
  /** The site or environment that its settings choose. */
  readonly site?: string;
  /** Whether its values are a test case of the chart, from the `ci/` folder, and no site's. */
  readonly isCi?: boolean;
  /** The values files beside a chart that it does not use, and that production may. */
  readonly unusedValues?: readonly string[];
  /** The `unusedValues` whose names suggest that all environments share them. */
  readonly commonValues?: readonly string[];
  /** What production applies to a release and a run does not. */
  readonly warnings?: readonly string[];
  /** The manifests with the claims and Secrets that a release uses and its chart does not make. */
  readonly besideFiles?: readonly string[];
  /** A description of the candidate's Redis. */
  readonly description: string;
  /** The files and folders that the candidate is made from. */
  readonly inputs: readonly string[];
  /** What the user has to see to before it can run. */
  readonly advice?: string;
  /** What the candidate deploys, where that is known exactly. */
  readonly objects?: readonly KubeObject[];
  /** The number of this set-up's data servers, if `objects` includes other set-ups. */
  readonly serverCount?: number;
  /** Equal for two that deploy the same, where their objects are not known. */
  readonly fingerprint?: string;
  /** Whether the candidate's text leaves a doubt that rendering can resolve. */
  readonly needsRendering?: boolean;
  /** Whether Redis is a part of an application's release. */
  readonly isBundled?: boolean;
  /** Names that may suggest the candidate's stage if its path does not. */
  readonly stageHints?: readonly string[];
  /** Another candidate builds on this candidate, as an overlay does on its base. */
  readonly isPart?: boolean;
}

/** What was found and cannot be offered. */
export interface Refused {
  readonly file: string;
  readonly description: string;
  /** No other way to read the file makes this server testable. */
  readonly isOtherProduct?: true;
}

/** A server that speaks Redis's protocol, and that a run cannot test. */
export interface Unsupported {
  readonly file: string;
  readonly product: 'Dragonfly' | 'KeyDB';
  /** A description of the unsupported workload, release or chart. */
  readonly what: string;
}

export function otherProduct({ file, product, what }: Unsupported): Refused {
  return { file, description: `${product} is not supported (${what})`, isOtherProduct: true };
}

/** The folders around the candidate's first path, the nearest first. */
export function foldersAround(
  repository: Repository,
  { paths: [path = '.'] }: FoundSetup,
): string[] {
  return repository.has(path) || path === '.' ? foldersAbove(path) : [path, ...foldersAbove(path)];
}

export function placeOf(repository: Repository, found: FoundSetup, object: KubeObject): Place {
  const stage = stageOf(repository, found.paths[0] ?? '.');
  return { folders: foldersAround(repository, found), stage, object };
}

export function withAdvice(found: FoundSetup, advice: string): FoundSetup {
  return { ...found, advice: found.advice ? `${found.advice} ${advice}` : advice };
}

export function hasOnlySentinels({ objects = [] }: FoundSetup): boolean {
  const kinds = serversOf(objects).map(({ kind }) => kind);
  return kinds.length > 0 && !kinds.includes('data');
}
