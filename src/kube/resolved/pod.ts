/** Gives each container its variables, arguments and files, as the kubelet would. Pure. */

import { cachedByObject } from '../../model/collections.ts';
import { asList } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { containersIn, type DeclaredContainer } from './containers.ts';
import { filesOf, type MountedFile } from './files.ts';
import { type Mount, mountsOf, unusedMounts } from './mounts.ts';
import { indexOf, type SourceIndex } from './objects.ts';
import { below, type Origin } from './origin.ts';
import { textOf, type Value } from './value.ts';
import { type Environment, environmentOf, expand } from './variables.ts';

/** An entry of `command` or `args`. */
export interface Word {
  readonly value: Value;
  readonly origin: Origin;
}

export interface Container extends DeclaredContainer, Environment {
  /** Without what the image adds where `command` is missing. */
  readonly argv: readonly Word[];
  readonly mounts: readonly Mount[];
  /** By path. */
  readonly files: ReadonlyMap<string, MountedFile>;
  /** The files in the pod's volumes that no container mounts, by `/VOLUME/PATH`. */
  readonly unmounted: ReadonlyMap<string, MountedFile>;
}

const podsIn = cachedByObject((index: SourceIndex) =>
  cachedByObject((workload: KubeObject) =>
    containersIn(workload).map((container) => resolve(index, container)),
  ),
);

/** The containers of a workload's pods, in the order in which they start; none for other objects. */
export function resolvePod(index: SourceIndex, workload: KubeObject): readonly Container[] {
  return podsIn(index)(workload);
}

/** As `resolvePod`, among objects that are deployed together. */
export function containersOf(
  objects: readonly KubeObject[],
  workload: KubeObject,
): readonly Container[] {
  return resolvePod(indexOf(objects), workload);
}

function resolve(index: SourceIndex, container: DeclaredContainer): Container {
  const environment = environmentOf(index, container);
  const mounts = mountsOf(container, (text) => textOf(expand(environment, text, container.origin)));
  const argv = argvOf({ ...container, ...environment });
  const unmounted = filesOf(index, unusedMounts(container));
  return { ...container, ...environment, argv, mounts, unmounted, files: filesOf(index, mounts) };
}

export function argvOf(container: DeclaredContainer & Environment): readonly Word[] {
  return ['command', 'args'].flatMap((field) =>
    asList(container.spec[field]).map((word, at) => {
      const origin = below(container.origin, field, at);
      return { value: expand(container, String(word), origin), origin };
    }),
  );
}
