import { asMap, changeAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { podTemplatePath } from './pod-template.ts';

/**
 * The labels and annotations by which service meshes and injectors are told to leave a pod alone.
 */
const labels = {
  'sidecar.istio.io/inject': 'false',
  'kuma.io/sidecar-injection': 'disabled',
} as const;
const annotations = {
  'linkerd.io/inject': 'disabled',
  'consul.hashicorp.com/connect-inject': 'false',
} as const;
/** Where a pod patch lets the proxy in after all, our program starts only once that is ready. */
const awaitProxy = {
  'proxy.istio.io/config': '{"holdApplicationUntilProxyStarts":true}',
  'config.linkerd.io/proxy-await': 'enabled',
} as const;

/**
 * Keeps proxies out of our own pods. A proxy would distort the measurements, and a pod that lives
 * for seconds would have to wait for it.
 */
export function withoutSidecars(object: KubeObject): KubeObject {
  const path = podTemplatePath(object);
  if (path === null) return object;
  return changeAt(object, [...path, 'metadata'], (metadata) => ({
    ...asMap(metadata),
    labels: { ...asMap(asMap(metadata).labels), ...labels },
    annotations: { ...asMap(asMap(metadata).annotations), ...annotations, ...awaitProxy },
  })) as KubeObject;
}
