import { objectName } from '../../kube/manifest-source.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { selects } from '../../source/parts/redis-service.ts';
import { type FoundSetup, withAdvice } from './found.ts';
import { wordsIn } from './signs.ts';

/** One candidate for each set-up in a source, because a run tests one. */
export function splitSetups(found: FoundSetup): FoundSetup[] {
  const objects = found.objects ?? [];
  const setups = separateSetups(objects);
  if (setups.length < 2) return [found];
  // Redis's image starts a server also in a pod that is only there for redis-cli.
  const isClient = (workload: KubeObject) =>
    wordsIn(workload.metadata.name).some((word) => ['client', 'cli', 'debug'].includes(word)) &&
    !objects.some((one) => one.kind === 'Service' && selects(one, workload));
  const wanted = setups.filter(({ workloads }) => !workloads.every(isClient));
  return (wanted.length > 0 ? wanted : setups).map(({ selector, workloads, servers }) => {
    const description = workloads.map(objectName).join(', ');
    const one = { ...found, description, serverCount: servers };
    return selector === null
      ? withAdvice(
          { ...one, objects: workloads },
          'Its pods have no label that the other set-ups in this source lack; give them one, and name it with --selector.',
        )
      : { ...one, settings: { ...found.settings, selector } };
  });
}
