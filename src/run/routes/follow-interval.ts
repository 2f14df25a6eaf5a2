/** How long an address may take, by its own settings, to lead to a new master. */

import { operatorCycleMs } from '../../expectations/green-within.ts';
import { mayWrite } from '../../kube/accounts.ts';
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { serviceSelector } from '../../kube/pod-selectors.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { resolvePod } from '../../kube/resolved/pod.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { durationMsOf, sectionsOf } from '../../source/routes/proxy-program.ts';
import type { Address } from '../../source/routes/route.ts';
import {
  commandOf,
  namedFiles,
  withoutComments,
  withVariables,
} from '../../source/server/texts.ts';

/** A program whose interval the manifests do not show gets as long as an operator. */
const unknownMs = operatorCycleMs;

/** The sum of the intervals of the address's readiness probe, and of its proxy or labeller. */
export function followIntervalMs(index: SourceIndex, address: Address): number {
  const { service, pod, proxy, behind } = address;
  if (!service) return 0;
  const workloads = proxy ? [proxy] : behind.map(({ workload }) => workload);
  const readyMs = asMap(service.spec).publishNotReadyAddresses ? 0 : readinessMs(workloads);
  if (proxy) return readyMs + proxyMs(index, proxy);
  return pod === null ? readyMs + labellerMs(index, service, workloads) : readyMs;
}

function readinessMs(workloads: readonly KubeObject[]): number {
  const seconds = workloads
    .flatMap((one) => containersIn(one))
    .flatMap(({ spec }) => (spec.readinessProbe ? [asMap(spec.readinessProbe)] : []))
    .map((probe) => (Number(probe.periodSeconds) || 10) * (Number(probe.successThreshold) || 1));
  return 1000 * Math.max(0, ...seconds);
}

/** HAProxy's defaults are `inter 2s rise 2 fall 3`. A proxy without checks follows something else. */
function proxyMs(index: SourceIndex, proxy: KubeObject): number {
  const sections = resolvePod(index, proxy).flatMap(sectionsOf);
  const all = sections.flatMap(({ lines }) => {
    const defaults = lines.flatMap(({ words }) => (words[0] === 'default-server' ? words : []));
    return lines
      .filter(({ words }) => words[0] === 'server' || words[0] === 'server-template')
      .map(({ words }) => [...defaults, ...words])
      .filter((words) => words.includes('check'))
      .map((words) => {
        const value = (name: string, fallback: string): string =>
          (words.includes(name) && words[words.lastIndexOf(name) + 1]) || fallback;
        const inter = value('inter', '2s');
        const riseMs = durationMsOf(value('downinter', inter)) * Number(value('rise', '2'));
        return Math.max(riseMs, durationMsOf(inter) * Number(value('fall', '3')));
      });
  });
  return Math.max(0, ...all) || unknownMs;
}

/** The longest pause in the scripts that name the Service or the label by which it selects. */
function labellerMs(
  index: SourceIndex,
  service: KubeObject,
  servers: readonly KubeObject[],
): number {
  const selector = serviceSelector(service);
  const runtimeLabels = Object.entries(asMap(asMap(service.spec).selector))
    .filter(([key, value]) =>
      servers.every(
        (one) => asMap(valueAt(one, ['spec', 'template', 'metadata', 'labels']))[key] !== value,
      ),
    )
    .map(([key]) => key);
  if (selector && runtimeLabels.length === 0) return 0;
  if (servers.some(operatorOwner)) return unknownMs;
  const writers = index.workloads.filter((one) =>
    mayWrite(index, one, ['pods', 'services', 'endpoints', 'endpointslices']),
  );
  if (writers.length === 0) return 0;
  if (writers.some(({ kind }) => kind === 'CronJob')) return unknownMs;
  const seconds = writers
    .map((one) => resolvePod(index, one))
    .flatMap((pod) =>
      pod.map((one) => {
        const texts = [commandOf(one), ...namedFiles(one, [one]).map(({ text }) => text)];
        return withVariables(withoutComments(texts.join('\n')), one);
      }),
    )
    .filter((script) =>
      (selector ? runtimeLabels : [service.metadata.name]).some((name) => script.includes(name)),
    )
    .flatMap((script) => [...script.matchAll(/\bsleep[ (]+["']?([^\s"';)]+)/g)])
    .map(([, pause = '']) => Number(pause.replace(/s$/, '')));
  return Math.min(unknownMs, 1000 * Math.max(0, ...seconds)) || unknownMs;
}
