/** The files that a container gets from ConfigMaps and Secrets. */
import { type Mount, pathInMount } from './mounts.ts';
import { type Entry, entriesOf, type SourceIndex } from './objects.ts';
import type { Origin } from './origin.ts';
import { type VolumeReference, volumeReferences } from './references.ts';

export interface MountedFile extends Entry {
  readonly mode: number;
  /** Where the mode is set, or would be. */
  readonly modeOrigin: Origin;
}

/** By path. */
export function filesOf(
  index: SourceIndex,
  mounts: readonly Mount[],
): ReadonlyMap<string, MountedFile> {
  return new Map(mounts.flatMap(volumeReferences).flatMap((source) => filesFrom(index, source)));
}

/** The files of one ConfigMap or Secret, each with its path. */
export function filesFrom(
  index: SourceIndex,
  { kind, name, origin, mount, items, defaultMode, modeOrigin }: VolumeReference,
): readonly (readonly [string, MountedFile])[] {
  const entries = entriesOf(index.find(origin.object, kind, name));
  const chosen =
    items.length > 0 ? items : [...entries.keys()].map((key) => ({ key, path: key, mode: null }));
  return chosen.flatMap(({ key, path, mode }) => {
    const [entry, mounted] = [entries.get(key), pathInMount(mount, path)];
    return entry && mounted ? [[mounted, { ...entry, mode: mode ?? defaultMode, modeOrigin }]] : [];
  });
}
