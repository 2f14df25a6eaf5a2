import { mapImages } from '../../kube/images.ts';
import type { Fault } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { rollingRestart, withRestartAnnotation } from './rolling-restart.ts';

/**
 * Rolls every Redis pod to another image, as an upgrade does. For a while servers of two versions
 * replicate from each other, in the order in which the StatefulSet replaces them. It is not undone,
 * because an older server cannot read what a newer one wrote: a second one rolls the pods again on
 * the image that they have.
 */
export const imageUpgrade: Fault = {
  ...rollingRestart,
  name: 'image-upgrade',
  irreversible: true,
  rollsTo: 'to-images',
  victimWas: 'upgraded',
  summary: 'Rolls every Redis pod to another image (--to-image), as an upgrade does',
  unmetRequirement(given) {
    const { workloads, toImages } = given;
    if (toImages.length === 0) {
      return 'needs the image to upgrade the servers to: --to-image redis:8.0=redis:8.2';
    }
    mapImages(workloads, toImages); // throws when no image matches
    return rollingRestart.unmetRequirement?.(given) ?? null;
  },
  choose: (choice) => everyServer(choice, 'image-upgrade'),
  async inject({ provider, workloads, toImages, faultId, signal }) {
    const upgraded = mapImages(workloads, toImages).objects;
    await provider.apply(
      upgraded.map((workload) => withRestartAnnotation(workload, faultId)),
      signal,
    );
    return [];
  },
};
