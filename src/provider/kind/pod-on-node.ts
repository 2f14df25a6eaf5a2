import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/**
 * A pod with what identifies its processes on the node: cgroups contain its uid and each
 * container's id.
 */
export interface PodOnNode {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  /**
   * The id of a container, without `containerd://`.
   * @throws InfrastructureError when it does not run
   */
  containerId(name: string): string;
}

type ContainerIds = readonly { readonly name: string; readonly containerID?: string }[];

interface RunningPod {
  readonly spec?: { readonly nodeName?: string };
  readonly status?: {
    readonly initContainerStatuses?: ContainerIds;
    readonly containerStatuses?: ContainerIds;
  };
}

/**
 * Ids become part of scripts, so anything that does not look like a container runtime's id is
 * refused.
 */
const hexId = /^[a-z-]+:\/\/([0-9a-f]{12,64})$/;

/** @throws InfrastructureError for a pod without a node */
export function podOnNode(pod: KubeObject): PodOnNode {
  const { name, uid = '' } = pod.metadata;
  const { spec, status } = pod as RunningPod;
  if (!spec?.nodeName) throw new InfrastructureError(`pod ${name} is on no node`);
  return {
    name,
    uid,
    node: spec.nodeName,
    containerId: (container) => {
      const all = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
      const found = all.find((one) => one.name === container);
      const id = hexId.exec(found?.containerID ?? '')?.[1];
      if (id !== undefined) return id;
      throw new InfrastructureError(
        `container ${container} of pod ${name} does not run: its id is ${found?.containerID || 'unknown'}`,
      );
    },
  };
}
