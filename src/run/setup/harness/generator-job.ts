import { generatorPort } from '../../../generator/generator-protocol.ts';
import { ownPod } from '../../../kube/own-pods/own-pod.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { asList, asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isAtLeast } from '../../../model/kube/version.ts';
import type { Plan } from '../../../model/plan.ts';
import { generatorPart, partLabel } from '../../../source/parts/part.ts';
import type { Setup } from '../../../source/setup.ts';
import { awayFromLostNodes } from './control-plane.ts';
import { memoryLimitsMib } from './pod-memory.ts';

/** What a generator keeps of the observer's variables. It never talks to Redis. */
const keptVariables: readonly unknown[] = ['RKC_TOKEN', 'RKC_RUN_ID'];

/** The highest backoffLimit. At the limit Kubernetes would end the healthy generators too. */
const noBackoffLimit = 2 ** 31 - 1;

/**
 * The indexed Job of the load generators. Its pod is a copy of the observer's, so it has the same
 * image, program, token, security settings and placement.
 * @param kubernetes the API server's version, such as `v1.34.0`
 */
export function generatorJob(
  {
    applied,
    observerService,
    podPatch = {},
  }: Pick<Setup, 'applied' | 'observerService' | 'podPatch'>,
  plan: Plan,
  count: number,
  kubernetes = '',
): KubeObject {
  const observer = applied.find(
    (object) => object.metadata.name === observerService && podTemplatePath(object) !== null,
  );
  if (!observer) throw new InfrastructureError(`the set-up has no observer ${observerService}`);
  const { metadata, spec } = asMap(valueAt(observer, podTemplatePath(observer) ?? []));
  const name = observerService.replace('observer', 'generator');
  // Without the observer's `app` label, its Service does not select these pods.
  const labels = { ...asMap(asMap(metadata).labels), app: name, [partLabel]: generatorPart };
  const containers = asList(asMap(spec).containers)
    .map(asMap)
    .map((container) => ({
      ...container,
      name: 'generator',
      command: asList(container.command).with(-1, 'generator'),
      env: [
        { name: 'PORT', value: String(generatorPort) },
        ...asList(container.env).filter((variable) => keptVariables.includes(asMap(variable).name)),
      ],
      ports: [{ name: 'http', containerPort: generatorPort }],
      resources: { requests: { cpu: '50m', memory: '64Mi' } },
    }));
  const job = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, namespace: observer.metadata.namespace, labels },
    spec: {
      completionMode: 'Indexed',
      completions: count,
      parallelism: count,
      backoffLimit: noBackoffLimit,
      ...(hasBackoffPerIndex(kubernetes) && { backoffLimitPerIndex: 0 }),
      template: {
        metadata: { labels, annotations: asMap(metadata).annotations },
        spec: {
          ...asMap(spec),
          restartPolicy: 'Never',
          terminationGracePeriodSeconds: 2,
          containers,
        },
      },
    },
  } as KubeObject;
  const placed = awayFromLostNodes([job], plan)[0] ?? job;
  return ownPod(placed, { patch: podPatch, memoryMib: memoryLimitsMib(plan.load, []) });
}

/**
 * Before 1.29 the API server refuses or drops the field, and a failed pod is replaced. That repeats
 * no operation either: a pod sends only what the run tells it to, and the run knows only the first.
 */
function hasBackoffPerIndex(kubernetes: string): boolean {
  return isAtLeast(kubernetes, 29);
}
