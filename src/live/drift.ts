/** Where the settings in force differ from those that a restart would give. Pure. */

import type { KubeObject } from '../model/kube/kube-object.ts';
import { configBytes } from '../model/server-facts.ts';
import { likelyNumber } from '../source/server/likely.ts';
import { type Server, serversOf } from '../source/server/server.ts';
import type { DataState, LiveServer } from './reading.ts';

/** The settings that bear on a failover or on the data, with the default where all versions agree. */
const defaults: Readonly<Record<string, string | null>> = {
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  appendonly: 'no',
  appendfsync: 'everysec',
  save: null,
  'repl-timeout': '60',
  'repl-backlog-size': null,
  'min-replicas-to-write': '0',
  'min-replicas-max-lag': '10',
  'replica-priority': '100',
  'cluster-node-timeout': '15000',
  'cluster-replica-no-failover': 'no',
  'cluster-require-full-coverage': 'yes',
};

export const comparedSettings: readonly string[] = Object.keys(defaults);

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
    const plain = (text: string) => {
      const bytes = configBytes(text);
      return bytes === null ? text.toLowerCase() : Math.max(floor, bytes);
    };
    // Versions differ in whether save points add up, so only saving or not is compared.
    const isSame =
      name === 'save' ? (inForce === '') === (declared === '') : plain(inForce) === plain(declared);
    return isSame ? [] : { name, inForce, declared };
  });
}

function declaredValue(server: Pick<Server, 'setting'>, name: string): string | null {
  const setting = server.setting(name);
  if (setting.state === 'default') return defaults[name] ?? null;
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
