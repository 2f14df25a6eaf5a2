/** A pod's containers as its template declares them, without the objects that they name. */
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { podTemplatePath } from '../pod-template.ts';
import { below, type Origin } from './origin.ts';

export interface DeclaredContainer {
  readonly name: string;
  /** A `sidecar` is listed among the init containers, and keeps running beside the main ones. */
  readonly role: 'init' | 'sidecar' | 'main';
  readonly spec: JsonMap;
  readonly origin: Origin;
  /** The spec of its pod. */
  readonly pod: JsonMap;
  readonly podOrigin: Origin;
}

/** In the order in which they start; none for an object that creates no pods. */
export function containersIn(workload: KubeObject): DeclaredContainer[] {
  const template = podTemplatePath(workload);
  if (template === null) return [];
  const path = [...template, 'spec'];
  const pod = asMap(valueAt(workload, path));
  const podOrigin = { object: workload, path };
  return ['initContainers', 'containers'].flatMap((list) =>
    asList(pod[list])
      .map(asMap)
      .map((spec, index) => ({
        name: String(spec.name),
        role: list === 'containers' ? 'main' : isNativeSidecar(spec) ? 'sidecar' : 'init',
        spec,
        origin: below(podOrigin, list, index),
        pod,
        podOrigin,
      })),
  );
}

export function isNativeSidecar(initContainer: JsonMap): boolean {
  return initContainer.restartPolicy === 'Always';
}

/** Whether the container runs for as long as its pod does. */
export function keepsRunning({ role }: DeclaredContainer): boolean {
  return role !== 'init';
}
