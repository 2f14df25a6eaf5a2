/** Which volume holds a path of a container. */
import { posix } from 'node:path';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import { containersIn, type DeclaredContainer } from './containers.ts';
import { below, type Origin } from './origin.ts';

export interface Mount {
  /** The volume's name. */
  readonly name: string;
  /** Absolute, and without a slash at the end. */
  readonly path: string;
  /** The mounted part of the volume, or empty. An unknown `$(NAME)` of `subPathExpr` stays. */
  readonly subPath: string;
  /** Whether `subPath` has such a variable, which may differ from pod to pod. */
  readonly hasVariable: boolean;
  readonly readOnly: boolean;
  /** The entry of `volumeMounts`. */
  readonly entry: Origin;
  /** `emptyDir`, `configMap`, …; a claim template counts as `persistentVolumeClaim`. */
  readonly source: string;
  /** The entry of `volumes`, or the claim template. */
  readonly volume: JsonMap;
  readonly origin: Origin;
}

interface Mounting {
  readonly mounts: readonly Mount[];
}

/** The kubelet mounts these read-only, whatever the mount says. */
const projections = ['configMap', 'secret', 'projected', 'downwardAPI'];
/** Volume sources that are recreated with each pod (core/v1 VolumeSource). */
const perPod = ['emptyDir', 'ephemeral', ...projections];

/** @param expand replaces the known variables of a `subPathExpr` */
export function mountsOf(
  container: DeclaredContainer,
  expand: (text: string) => string = (text) => text,
): readonly Mount[] {
  return asList(container.spec.volumeMounts)
    .map(asMap)
    .map(({ name, mountPath, subPath, subPathExpr, readOnly }, at) => {
      const volume = volumeNamed(container, name);
      const expanded = expand(String(subPathExpr ?? ''));
      return {
        name: String(name),
        path: posix.resolve('/', String(mountPath)),
        subPath: subPath ? String(subPath) : expanded,
        hasVariable: !subPath && expanded.includes('$('),
        readOnly: readOnly === true || projections.includes(volume.source),
        entry: below(container.origin, 'volumeMounts', at),
        ...volume,
      };
    });
}

/** The pod's volumes that no container mounts, each as if it were mounted at `/NAME`. */
export function unusedMounts(container: DeclaredContainer): readonly Mount[] {
  const used = containersIn(container.podOrigin.object).flatMap((one) => mountsOf(one));
  const volumeMounts = asList(container.pod.volumes)
    .map(asMap)
    .filter(({ name }) => !used.some((mount) => mount.name === name))
    .map(({ name }) => ({ name, mountPath: name }));
  return mountsOf({ ...container, spec: { volumeMounts } });
}

function volumeNamed(
  { pod, podOrigin }: DeclaredContainer,
  name: unknown,
): Pick<Mount, 'source' | 'volume' | 'origin'> {
  const { object } = podOrigin;
  const templates = asList(asMap(object.spec).volumeClaimTemplates).map(asMap);
  const volumes = asList(pod.volumes).map(asMap);
  const claim = templates.findIndex(({ metadata }) => asMap(metadata).name === name);
  const at = volumes.findIndex((volume) => volume.name === name);
  const volume = volumes[at];
  // A claim template wins over a volume of the same name.
  if (claim >= 0 || volume === undefined) {
    const origin = { object, path: ['spec', 'volumeClaimTemplates', claim] };
    return { source: 'persistentVolumeClaim', volume: templates[claim] ?? {}, origin };
  }
  const source = Object.keys(volume).find((key) => key !== 'name') ?? 'emptyDir';
  return { source, volume, origin: below(podOrigin, 'volumes', at) };
}

/** The claim that a mount's volume names; null for a claim template and for any other volume. */
export function claimOf({ volume }: Mount): string | null {
  return asText(asMap(volume.persistentVolumeClaim).claimName);
}

/** The innermost volume that holds a path; null when the path is in the container itself. */
export function mountAt({ mounts }: Mounting, path: string): Mount | null {
  const [innermost = null] = mounts
    .filter((mount) => `${path}/`.startsWith(posix.join(mount.path, '/')))
    .toSorted((a, b) => b.path.length - a.path.length);
  return innermost;
}

/** Whether what a container writes at a path outlives its pod. */
export function isPersistent(container: Mounting, path: string): boolean {
  const mount = mountAt(container, path);
  return mount !== null && !perPod.includes(mount.source);
}

/** A path below a mount, from the root of its volume. */
export function pathInVolume(mount: Mount, path: string): string {
  return posix.resolve('/', mount.subPath, posix.relative(mount.path, path));
}

/** Where a mount shows a path of its volume; null when the path is outside the mounted part. */
export function pathInMount(mount: Mount, inVolume: string): string | null {
  const inner = posix.relative(posix.resolve('/', mount.subPath), posix.resolve('/', inVolume));
  return /^\.\.(\/|$)/.test(inner) ? null : posix.resolve(mount.path, inner);
}

/** The paths at which another container of the pod sees a file of `owner`. */
export function samePathsIn(other: Mounting, owner: Mounting, path: string): readonly string[] {
  const own = mountAt(owner, path);
  if (own === null) return other === owner ? [path] : [];
  return other.mounts
    .filter(({ name }) => name === own.name)
    .flatMap((mount) => pathInMount(mount, pathInVolume(own, path)) ?? []);
}
