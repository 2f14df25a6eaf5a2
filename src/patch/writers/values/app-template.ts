/** bjw-s's app-template is generic: its values describe the objects, and no default names them. */

import { mountAt } from '../../../kube/resolved/mounts.ts';
import { asMap, isMap } from '../../../model/json-value.ts';
import type { Goal } from '../../../remedy/goal.ts';
import type { Server } from '../../../source/server/server.ts';
import type { ObjectEdit } from '../../edits.ts';
import { type FieldChange, fieldChanges, guessAssignment } from './edit-guesses.ts';
import { type ChartNames, type Guess, leaves, type ValuePath } from './names.ts';

/** None for values of another shape. */
export function appTemplateGuesses(
  names: ChartNames,
  goal: Goal,
  server: Server,
  edits: readonly ObjectEdit[],
): readonly Guess[] {
  const { labels, container } = server;
  const id = String(
    labels['app.kubernetes.io/controller'] ?? labels['app.kubernetes.io/component'],
  );
  const controller = ['controllers', id];
  if (!isMap(names.at(...controller, 'containers'))) return [];
  switch (goal.kind) {
    case 'stateful-set': {
      const hasStrategy = names.at(...controller, 'strategy') === 'Recreate';
      return [
        leaves(controller, {
          type: 'statefulset',
          // The chart has a default for `replicas` only in a Deployment.
          ...(server.replicas === 1 && { replicas: 1 }),
          ...(hasStrategy && { strategy: 'RollingUpdate' }),
        }),
      ];
    }
    case 'budget': {
      const { apiVersion, kind } = goal.object;
      const matchLabels = Object.fromEntries(
        Object.entries(goal.server.labels).map(([key, value]) => [
          key,
          value === labels['app.kubernetes.io/instance'] && /\/(instance|name)$/.test(key)
            ? '{{ .Release.Name }}'
            : value,
        ]),
      );
      const spec = { maxUnavailable: 1, selector: { matchLabels } };
      return [
        leaves([...controller, 'podDisruptionBudget'], { maxUnavailable: 1 }),
        leaves(['rawResources', `${id}-budget`], { apiVersion, kind, spec: { spec } }),
      ];
    }
    case 'claim': {
      const old = mountAt(container, goal.folder);
      const volume = ['persistence', old?.name ?? goal.name];
      const mounts = [{ path: goal.folder }];
      const mounted = { advancedMounts: { [id]: { [container.name]: mounts } } };
      if (goal.size === null) return [leaves(['persistence', goal.name], mounted)];
      if (old ? old.source !== 'emptyDir' : names.at(...volume)) return [];
      const claim = { accessMode: 'ReadWriteOnce', size: goal.size };
      if (server.replicas === 1)
        return [leaves(volume, { type: 'persistentVolumeClaim', ...claim, ...(!old && mounted) })];
      const path = [...controller, 'statefulset', 'volumeClaimTemplates'];
      const value = [
        names.at(...path) ?? [],
        { name: volume[1], ...claim, globalMounts: mounts },
      ].flat();
      return [[...(old ? leaves(volume, { enabled: false }) : []), { path, value }]];
    }
    default: {
      const name = ('container' in goal && goal.container) || container.name;
      return [fieldChanges(edits).flatMap((change) => fieldGuess(names, controller, name, change))];
    }
  }
}

function fieldGuess(
  names: ChartNames,
  controller: ValuePath,
  container: string,
  change: FieldChange,
): Guess {
  const { of, field, after } = change;
  const at = (...keys: ValuePath) => {
    const path = [...controller, ...keys];
    return guessAssignment(names, { path, value: names.at(...path) }, change);
  };
  if (of === 'pod') return at('pod', field);
  if (field.endsWith('Probe')) {
    const probe = ['containers', container, 'probes', field.replace('Probe', '')];
    if (names.at(...controller, ...probe, 'custom')) return at(...probe, 'spec');
    return leaves([...controller, ...probe], { enabled: true, custom: true, spec: after });
  }
  if (of === 'container') return at('containers', container, field);
  if (field === 'strategy') return leaves([...controller, field], asMap(after).type);
  if (field === 'podManagementPolicy') return at('statefulset', field);
  return field === 'replicas' ? at(field) : [];
}
