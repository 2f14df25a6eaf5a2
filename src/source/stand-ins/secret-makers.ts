/** The workloads that create a Secret. */

import { mayWrite, rulesOf } from '../../kube/accounts.ts';
import { isBatch } from '../../kube/object-facts.ts';
import { indexOf, podSpecOf } from '../../kube/resolved/objects.ts';
import { asList, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { secretReferences } from '../login/secret-references.ts';
import { makersOf } from '../select/supporting-workloads.ts';
import { hasWord, podTexts } from '../server/texts.ts';

/** The deployed workloads that create the Secret. */
export function secretMakers(
  objects: readonly KubeObject[],
  reader: KubeObject,
  name: string,
): readonly KubeObject[] {
  const index = indexOf(objects);
  const named = makersOf(index, reader, { kind: 'Secret', name });
  return index.workloads.filter((workload) => {
    if (named.includes(workload)) return true;
    const hasInit = asList(podSpecOf(workload).initContainers).length > 0;
    if (!(hasInit || isBatch(workload)) || !mayWrite(index, workload, ['secrets'])) return false;
    return (
      rulesOf(index, workload).some(({ resourceNames }) => textsIn(resourceNames).includes(name)) ||
      hasWord(podTexts(index, workload).script, name) ||
      (hasInit && secretReferences(workload).some((one) => one.name === name))
    );
  });
}

/** Whether a maker's script names the Secret but omits one of `keys`. A stand-in must not invent that key. */
export function omitsKey(
  objects: readonly KubeObject[],
  maker: KubeObject,
  name: string,
  keys: readonly string[],
): boolean {
  const { script, configuration } = podTexts(indexOf(objects), maker);
  return hasWord(script, name) && !keys.every((key) => hasWord(`${script}\n${configuration}`, key));
}
