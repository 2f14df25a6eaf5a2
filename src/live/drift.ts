/** Where the settings in force differ from those that a restart would give. Pure. */

import type { DirectiveName } from '../model/directives.ts';
import { defaultWord, directiveValue } from '../model/directives.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { likelyNumber } from '../source/server/likely.ts';
import { type Server, serversOf } from '../source/server/server.ts';
import type { DataState, LiveServer } from './reading.ts';

/** The settings that bear on a failover or on the data. */
export const comparedSettings: readonly DirectiveName[] = [
  'maxmemory',
  'maxmemory-policy',
  'appendonly',
  'appendfsync',
  'save',
  'repl-timeout',
  'repl-backlog-size',
  'min-replicas-to-write',
  'min-replicas-max-lag',
  'replica-priority',
  'cluster-node-timeout',
  'cluster-replica-no-failover',
  'cluster-require-full-coverage',
];

/** Redis raises a smaller backlog to this size. */
const minBacklogBytes = 16 * 1024;

export interface Drift {
  readonly name: string;
  readonly inForce: string;
  readonly declared: string;
}

/** A setting that the manifests hide, or that the server does not tell, is no difference. */
export function driftOf(
  server: Pick<Server, 'setting'>,
  settings: Readonly<Record<string, string>>,
): readonly Drift[] {
  return comparedSettings.flatMap((name) => {
    const [inForce, declared] = [settings[name], declaredValue(server, name)];
    if (inForce === undefined || declared === null) return [];
    const floor = name === 'repl-backlog-size' ? minBacklogBytes : 0;
    // Versions differ in whether save points add up, so only saving or not is compared.
    const [now, restarted] = [inForce, declared].map((text) => {
      const value = directiveValue(name, text);
      return typeof value === 'number' ? Math.max(floor, value) : value;
    });
    const isSame = now === restarted;
    return isSame ? [] : { name, inForce, declared };
  });
}

function declaredValue(server: Pick<Server, 'setting'>, name: string): string | null {
  const setting = server.setting(name);
  if (setting.state === 'default') return defaultWord(name);
  return setting.state === 'set' && !setting.words.includes(null) ? setting.words.join(' ') : null;
}

/** INFO shows that `min-replicas-to-write` is in force, but only CONFIG GET tells its number. */
export function hasUnreadFence({ second, settings }: DataState): boolean {
  return second.has('min_slaves_good_slaves') && settings['min-replicas-to-write'] === undefined;
}

export function withDeclaredFence(objects: readonly KubeObject[], live: LiveServer): LiveServer {
  if (!live.state || !hasUnreadFence(live.state)) return live;
  const server = serversOf(objects).find(
    ({ workload, kind, container }) =>
      workload === live.workload && kind === 'data' && container.name === live.container,
  );
  const count = server && likelyNumber(server, 'min-replicas-to-write');
  return typeof count === 'number' && count > 0 ? { ...live, declaredFence: count } : live;
}
