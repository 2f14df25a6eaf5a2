import type { KubeConnection } from '../../../kube/client/connection.ts';
import { KubeApiError } from '../../../kube/client/errors.ts';
import { getObject, knownResource } from '../../../kube/client/read.ts';
import { ownPod, shippedPod } from '../../../kube/own-pods/own-pod.ts';
import type { PodPatch } from '../../../kube/own-pods/pod-patch.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { asList, asMap, asText, type JsonMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Provider } from '../../provider.ts';
import { dryRunPod } from './dry-run.ts';
import { amendedPatch, fullQuotaError, refusalError } from './refusal.ts';
import {
  assignedIds,
  combined,
  limitVariants,
  unchanged,
  type Variant,
  withoutIds,
} from './variants.ts';

/** A pod that we add, or one of a shipped set-up. */
export type PodOrigin = 'own' | 'shipped';

export interface AdmissionOptions {
  readonly patch: PodPatch;
  /** The size of the planned data set. */
  readonly dataBytes: number;
  /** Null for the user's objects, which are tested as they are. */
  originOf(object: KubeObject): PodOrigin | null;
}

export interface Admission {
  /**
   * The objects, with the pods among them, all of which we add, in a form that the namespace admits.
   * @throws InfrastructureError with admission's words when there is none
   */
  ownPods(objects: readonly KubeObject[], signal: AbortSignal): Promise<readonly KubeObject[]>;
  /** The provider, with an `apply` that does the same for the pods that have an origin. */
  around<P extends Pick<Provider, 'apply'>>(provider: P): P;
}

/** `isAdmitted` is false for a variant that is only the best to go on with. */
type Search =
  | { readonly variant: Variant; readonly isAdmitted: boolean }
  | { readonly refusals: readonly string[] };

/** The other containers get their limits from the plan, before they come here. */
const memoryMib = { reaper: 256, trial: 256 } as const;
/** A patch that meets one rule may bring out the next. */
const maxAmendments = 3;
const withoutOptions: AdmissionOptions = { patch: {}, dataBytes: 0, originOf: () => null };

/**
 * Finds by dry runs the least change with which the namespace admits each pod of ours.
 * @param remark gets one line for each workload that had to change
 */
export function openAdmission(
  connection: KubeConnection,
  namespace: string,
  options: AdmissionOptions = withoutOptions,
  remark: (line: string) => void = () => {},
): Admission {
  // Decided once, because another template in a later apply would restart the pods.
  const decided = new Map<string, Variant>();

  async function namespaceIds(signal: AbortSignal): Promise<readonly Variant[]> {
    try {
      const found = await getObject(connection, '', knownResource('Namespace'), namespace, signal);
      return [assignedIds(found?.metadata.annotations ?? {}) ?? []].flat();
    } catch (error) {
      if (error instanceof KubeApiError) return []; // a Role need not allow it
      throw error;
    }
  }

  async function* variants(signal: AbortSignal): AsyncGenerator<readonly [Variant, Variant]> {
    const limits = limitVariants(options.dataBytes);
    for (const limit of limits) yield [unchanged, limit];
    for (const ids of [...(await namespaceIds(signal)), withoutIds]) {
      for (const limit of limits) yield [ids, limit];
    }
  }

  async function search(
    object: KubeObject,
    finish: (object: KubeObject) => KubeObject,
    signal: AbortSignal,
  ): Promise<Search> {
    const refusals: string[] = [];
    const tried = new Set<string>();
    let fallback: Variant | null = null;
    for await (const [ids, limits] of variants(signal)) {
      const variant = combined(ids, limits);
      const candidate = finish(variant.change(object));
      const text = JSON.stringify(candidate);
      if (tried.has(text)) continue;
      tried.add(text);
      const answer = await dryRunPod(connection, namespace, candidate, signal);
      // The real request will say what is wrong, if anything is.
      if (answer.kind === 'unknown') return { variant: fallback ?? unchanged, isAdmitted: false };
      if (answer.kind === 'refused') {
        refusals.push(answer.words);
        // The quota is asked last, and a controller tries again when there is room.
        if (object.kind !== 'Pod' && answer.words.includes('exceeded quota')) fallback ??= variant;
      } else if (ids === unchanged && object.kind !== 'Pod' && usesOurPrivilege(answer.pod)) {
        fallback ??= variant;
      } else if (ids !== withoutIds || hasUserId(answer.pod)) return { variant, isAdmitted: true };
    }
    return fallback === null ? { refusals } : { variant: fallback, isAdmitted: false };
  }

  async function decide(
    object: KubeObject,
    origin: PodOrigin,
    signal: AbortSignal,
  ): Promise<Variant> {
    const searchWith = (patch: PodPatch) =>
      search(object, (changed) => patched(changed, origin, patch), signal);
    const first = await searchWith(options.patch);
    if ('variant' in first) return first.variant;
    let { patch } = options;
    let { refusals } = first;
    for (let round = 0; round < maxAmendments; round++) {
      patch = amendedPatch(patch, refusals);
      const next = await searchWith(patch);
      if ('variant' in next)
        throw refusalError(object, first.refusals, next.isAdmitted ? patch : null);
      if (next.refusals.join() === refusals.join()) break;
      refusals = next.refusals;
    }
    throw refusalError(object, first.refusals, null);
  }

  async function admitted(
    object: KubeObject,
    origin: PodOrigin | null,
    signal: AbortSignal,
  ): Promise<KubeObject> {
    if (origin === null || podTemplatePath(object) === null) return object;
    const name = `${object.kind} ${object.metadata.name}`;
    const variant = decided.get(name) ?? (await decide(object, origin, signal));
    if (!decided.has(name) && variant.remark !== null) {
      remark(`to be admitted, ${name} runs with ${variant.remark}`);
    }
    decided.set(name, variant);
    return patched(variant.change(object), origin, options.patch);
  }

  return {
    ownPods: (objects, signal) =>
      Promise.all(
        objects.map((object) => admitted(ownPod(object, { patch: {}, memoryMib }), 'own', signal)),
      ),
    around: (provider) => ({
      ...provider,
      async apply(objects: readonly KubeObject[], signal: AbortSignal) {
        const all = objects.map((object) => admitted(object, options.originOf(object), signal));
        const own = objects.filter((object) => options.originOf(object) === 'own');
        await provider.apply(await Promise.all(all), signal).catch((error: unknown) => {
          throw fullQuotaError(error, own) ?? error;
        });
      },
    }),
  };
}

/** The user's patch has the last word. */
function patched(object: KubeObject, origin: PodOrigin, patch: PodPatch): KubeObject {
  return origin === 'own' ? ownPod(object, { patch, memoryMib: {} }) : shippedPod(object, patch);
}

/**
 * OpenShift admits a pod by the constraints of whoever creates it. An administrator's dry run gets
 * `anyuid`, which the workload's controller will not.
 */
function usesOurPrivilege(pod: JsonMap): boolean {
  const constraint = asText(valueAt(pod, ['metadata', 'annotations', 'openshift.io/scc']));
  return constraint !== null && !constraint.startsWith('restricted');
}

function hasUserId(pod: JsonMap): boolean {
  const spec = asMap(pod.spec);
  const has = (part: unknown) => valueAt(part, ['securityContext', 'runAsUser']) !== undefined;
  return has(spec) || asList(spec.containers).every(has);
}
