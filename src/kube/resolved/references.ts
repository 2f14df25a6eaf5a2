/** Which ConfigMaps and Secrets a container names, and what it makes of them. */
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { DeclaredContainer } from './containers.ts';
import { type Mount, mountsOf } from './mounts.ts';
import { below, type Origin } from './origin.ts';

interface Named {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  readonly optional: boolean;
  /** The field that names the object; for files, the volume. */
  readonly origin: Origin;
}

/** An entry of `env` that takes one key. */
export interface KeyReference extends Named {
  readonly via: 'key';
  readonly variable: string;
  readonly key: string;
}

/** An entry of `envFrom`. */
export interface WholeReference extends Named {
  readonly via: 'whole';
  readonly prefix: string;
}

/** A mounted volume, or one source of a projected volume. */
export interface VolumeReference extends Named {
  readonly via: 'volume';
  readonly mount: Mount;
  /** Empty when every key becomes a file of its name. */
  readonly items: readonly { key: string; path: string; mode: number | null }[];
  readonly defaultMode: number;
  /** Where the default mode is set, or would be. */
  readonly modeOrigin: Origin;
}

export type Reference = KeyReference | WholeReference | VolumeReference;

export function referencesOf(container: DeclaredContainer): readonly Reference[] {
  return [
    ...asList(container.spec.env).flatMap((_, at) => keyReferenceAt(container, at) ?? []),
    ...wholeReferences(container),
    ...mountsOf(container).flatMap(volumeReferences),
  ];
}

/** The keys that a reference names; null when it takes all. */
export function keysOf(reference: Reference): readonly string[] | null {
  if (reference.via === 'key') return [reference.key];
  const keys = reference.via === 'volume' ? reference.items.map(({ key }) => key) : [];
  return keys.length > 0 ? keys : null;
}

/** @param at the position in `env` */
export function keyReferenceAt(
  { spec, origin }: DeclaredContainer,
  at: number,
): KeyReference | null {
  const { name, valueFrom } = asMap(asList(spec.env)[at]);
  const found = namedIn(asMap(valueFrom), 'KeyRef', below(origin, 'env', at, 'valueFrom'));
  if (found === null) return null;
  return { ...found.named, via: 'key', variable: String(name), key: String(found.fields.key) };
}

export function wholeReferences({ spec, origin }: DeclaredContainer): readonly WholeReference[] {
  return asList(spec.envFrom)
    .map(asMap)
    .flatMap((entry, at) => {
      const found = namedIn(entry, 'Ref', below(origin, 'envFrom', at));
      return found ? { ...found.named, via: 'whole', prefix: String(entry.prefix ?? '') } : [];
    });
}

export function volumeReferences(mount: Mount): readonly VolumeReference[] {
  const { source, volume, origin } = mount;
  const { defaultMode, sources } = asMap(volume[source]);
  return (source === 'projected' ? asList(sources).map(asMap) : [volume]).flatMap((entry) => {
    const found = namedIn(entry, '', origin);
    if (found === null) return [];
    const items = asList(found.fields.items)
      .map(asMap)
      .map(({ key, path, mode }) => ({
        key: String(key),
        path: String(path),
        mode: mode == null ? null : Number(mode),
      }));
    return {
      ...found.named,
      origin,
      via: 'volume',
      mount,
      items,
      defaultMode: Number(defaultMode ?? 0o644),
      modeOrigin: below(origin, source, 'defaultMode'),
    };
  });
}

/** Kubernetes names the fields alike: `secret`, `secretRef` and `secretKeyRef`. */
function namedIn(
  parent: JsonMap,
  suffix: string,
  origin: Origin,
): { readonly named: Named; readonly fields: JsonMap } | null {
  const isSecret = parent[`configMap${suffix}`] == null;
  const field = `${isSecret ? 'secret' : 'configMap'}${suffix}`;
  const fields = asMap(parent[field]);
  const name = fields.secretName ?? fields.name;
  if (typeof name !== 'string') return null;
  const kind = isSecret ? 'Secret' : 'ConfigMap';
  const optional = fields.optional === true;
  return { named: { kind, name, optional, origin: below(origin, field) }, fields };
}
