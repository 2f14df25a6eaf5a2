/** Changes of the next release that the API server refuses, and what recreating the object costs. */

import { objectName } from '../../kube/manifest-source.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { refusedUpdates } from '../../source/upgrade/refused-updates.ts';
import { knownNamespace } from '../predecessors.ts';
import type { LintedRelease, ReleaseProblem } from '../rule.ts';
import { hardenedMove, movesToHardened } from './stranded-data.ts';

export function refusedChanges(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const before = Map.groupBy(previous.objects, objectName);
  const whole = allObjects(release);
  return release.objects.flatMap((object) => {
    const to = knownNamespace(object, release);
    const old = before
      .get(objectName(object))
      ?.find((one) => to === null || (knownNamespace(one, previous) ?? to) === to);
    if (old === undefined) return [];
    const isSame = knownNamespace(old, previous) === to;
    return refusedUpdates(old, object, whole).map(({ message, path, isCertain, unless }) => {
      // A removed field has no line to point to.
      const field = path.join('.');
      const within = message.startsWith(field) ? '' : ` (${field} differs)`;
      const exception = unless ?? (isCertain ? null : 'the value in the cluster stays the same');
      const doubts = [
        ...(exception ? [` unless ${exception}`] : []),
        ...(isSame ? [] : [' if the namespace is the same']),
        ...(object.kind === 'Job' ? [' while the old Job exists'] : []),
      ];
      return {
        origin: { object, path },
        ...adviceOnRefusal(object, release, previous),
        severity: doubts.length > 0 ? 'warning' : 'error',
        message: `${message}${within}, so the API server refuses this update${doubts.join(', and')}`,
      };
    });
  });
}

/** What recreating the object does to the data depends on its kind. */
function adviceOnRefusal(
  object: KubeObject,
  release: LintedRelease,
  previous: LintedRelease,
): Pick<ReleaseProblem, 'summary'> {
  if (movesToHardened(object, release, previous)) return { summary: hardenedMove };
  const how = recreation(
    object,
    release.servers.some(({ workload }) => workload === object),
  );
  return { summary: `Keep the old value; ${how}` };
}

function recreation({ kind }: KubeObject, runsServer: boolean): string {
  if (kind === 'PersistentVolumeClaim' || kind === 'PersistentVolume')
    return 'deleting this object can delete its data, so for another value create one with a new name, and copy the data';
  if (kind === 'StatefulSet')
    return 'if you recreate it yourself with kubectl delete --cascade=orphan, which keeps its pods and claims as they are, suppress this rule';
  const loss = runsServer
    ? ', which stops all its pods and loses the data that no claim holds'
    : '';
  return `if you recreate the object yourself${loss}, suppress this rule`;
}
