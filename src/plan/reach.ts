/** What each field of a plan can get at beyond the test. The guard against forks follows from this. */

import { isMap } from '../model/json-value.ts';

export type ReachKind =
  | 'nothing'
  /** It chooses what a pod of the test runs or requests. */
  | 'container'
  | 'program'
  | 'variable'
  | 'host'
  /** One path, which is read or written. */
  | 'file'
  /** A path or a glob on each line. */
  | 'files'
  /** Helm's `KEY=FILE,KEY=FILE`. */
  | 'set-file'
  /** A path, or the name of a chart to download. */
  | 'chart'
  /** The URL of a chart or of its repository. */
  | 'download';

export interface Use {
  readonly kind: ReachKind;
  readonly text: string;
}

/** A function decides by the value's text in a plan file. A list declares for its items. */
export type Reach = ReachKind | ((text: string) => readonly Use[]) | PartsReach;
export type PartsReach = { readonly [key: string]: Reach };

/** Only the parts of a value that match reach anything. */
export function matching(pattern: RegExp, kind: ReachKind): Reach {
  return (value) => [...value.matchAll(RegExp(pattern, 'g'))].map(([text]) => ({ kind, text }));
}

/** In `NAME=NAME`, a path stands for a program of this machine. */
export const imageReach = matching(/=\.{0,2}\//, 'program');

/** A chart or its repository. Helm starts a plugin for a scheme that it does not know. */
export function chartReach(text: string): readonly Use[] {
  if (/^(https?|oci):\/\//.test(text)) return [{ kind: 'download', text }];
  const path = text.replace(/^file:\/\//, '');
  return [{ kind: path.includes('://') ? 'program' : 'chart', text: path }];
}

/** @param value as a plan file has it */
export function usesOf(reach: Reach, value: unknown): readonly Use[] {
  if (Array.isArray(value)) return value.flatMap((item) => usesOf(reach, item));
  if (typeof reach === 'string') return [{ kind: reach, text: String(value) }];
  if (typeof reach === 'function') return reach(String(value));
  // A map's short form may stand for any of its keys, and an undeclared key counts as the worst.
  return isMap(value)
    ? Object.entries(value).flatMap(([key, part]) => usesOf(reach[key] ?? 'program', part))
    : Object.values(reach).flatMap((part) => usesOf(part, value));
}
