import { isDeepStrictEqual } from 'node:util';
import { findFault } from '../../fault/catalogue.ts';
import { parseImageName } from '../../kube/image-name.ts';
import { mappedImage } from '../../kube/images.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { podOf } from '../parts/redis-service.ts';
import { nameOf } from './rollout.ts';

/** The image of a container that runs a data server or a Sentinel, as the manifests name it. */
export interface ServerImage {
  /** By `nameOf`. */
  readonly workload: string;
  readonly role: 'server' | 'sentinel';
  readonly image: string;
}

/** A fault gives a server another image. */
export interface ImageChange {
  readonly workload: string;
  readonly from: string;
  readonly to: string;
  /** The two images after `--image`. */
  readonly running: readonly [string, string];
  /** The flag, up to its `=`, that replaces the new image. */
  readonly flag: string;
}

/** @param ports the servers' ports by container, as in `Setup` */
export function serverImages(
  workloads: readonly KubeObject[],
  ports: ReadonlyMap<string, number>,
  role: ServerImage['role'],
): readonly ServerImage[] {
  return workloads.flatMap((workload) =>
    asList(asMap(podOf(workload).spec).containers)
      .map(asMap)
      .filter(({ name }) => ports.has(`${workload.metadata.name}/${name}`))
      .map(({ image }) => ({ workload: nameOf(workload), role, image: String(image) })),
  );
}

/** The changes of `--to-image`, if the plan has a fault that applies them. */
export function changesByToImages(
  { setup, faults }: Plan,
  servers: readonly ServerImage[],
): readonly ImageChange[] {
  if (!stepsOf(faults).some(({ fault }) => findFault(fault).rollsTo === 'to-images')) return [];
  return servers.flatMap(({ workload, role, image }): ImageChange[] => {
    const from = mappedImage(setup.images, image);
    const to = mappedImage(faults.toImages ?? [], from);
    if (role !== 'server' || isSameImage(from, to)) return [];
    return [{ workload, from, to, running: [from, to], flag: `--to-image ${from}` }];
  });
}

/** The changes from one set-up to the next. */
export function changesBetween(
  { setup }: Plan,
  before: readonly ServerImage[],
  after: readonly ServerImage[],
): readonly ImageChange[] {
  return after.flatMap(({ workload, role, image: to }): ImageChange[] => {
    const from = before.find((one) => one.workload === workload && one.role === role)?.image;
    if (from === undefined || isSameImage(from, to)) return [];
    const running = [mappedImage(setup.images, from), mappedImage(setup.images, to)] as const;
    return [{ workload, from, to, running, flag: `--image ${to}` }];
  });
}

function isSameImage(one: string, other: string): boolean {
  return isDeepStrictEqual(parseImageName(one), parseImageName(other));
}
