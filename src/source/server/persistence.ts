/** What a server keeps of its data, and whether its owner wants it kept. */

import { isPersistent, mountAt } from '../../kube/resolved/mounts.ts';
import { directiveValue, type Persistence, persistenceWith } from '../../model/directives.ts';
import { hasTrait } from '../../redis/versions.ts';
import { nodesConfOf } from './mistakes.ts';
import { dataFolderOf, type Server, settingValue } from './server.ts';
import { takesExtraFlags } from './settings.ts';
import { imageVersionOf } from './version.ts';

export interface DeclaredPersistence extends Persistence {
  /** A signal, a hook or a sidecar asks for a snapshot. */
  readonly savesOnRequest: boolean;
  /** As `acrossCrash`, but null where hidden flags may turn persistence on. A lone server needs it. */
  readonly savesByItself: boolean | null;
  /** After a planned stop, the data folder has data to load; null when that is not known. */
  readonly acrossStop: boolean | null;
  /** A line turns persistence on, as opposed to the default snapshots. */
  readonly isAskedFor: boolean;
}

const savingCommand = /-cli\b.*[\s"'](save|bgsave|bgrewriteaof|--rdb)\b/i;

export function persistenceOf(server: Server): DeclaredPersistence {
  const { container, inPod } = server;
  const own = persistenceWith(settingValue(server, 'appendonly'), takesSnapshots(server));
  const onSignal = server.setting('shutdown-on-sigterm');
  const savesOnRequest =
    (onSignal.state === 'set' && onSignal.words.some((word) => /\bsave\b/i.test(word ?? 'save'))) ||
    inPod.steps.some(({ words }) => savingCommand.test(words.join(' ')));
  const mayGetFlags = takesExtraFlags(container) && container.unknownSources.length > 0;
  const savesByItself = own.acrossCrash || (mayGetFlags ? null : own.acrossCrash);
  return {
    ...own,
    savesOnRequest,
    savesByItself,
    acrossStop: savesOnRequest || savesByItself,
    isAskedFor: own.appendOnly === true || settingValue(server, 'save') === true,
  };
}

function takesSnapshots(server: Server): boolean | null {
  const save = server.setting('save');
  // A `--save` without a value ends the rules, as `--save ""` does.
  if (save.state === 'set') return save.words.length > 0 && directiveValue('save', save.words[0]);
  if (save.state === 'hidden') return null;
  const newest = imageVersionOf(server)?.newest;
  // Before 6.2, any argument ends the default rules (redis/redis#5629).
  return !(
    newest &&
    !hasTrait({ family: 'redis', version: newest.join('.') }, 'keeps-default-saves') &&
    Number(server.launch?.words.length) > 1 &&
    server.settings.get('save').state === 'default'
  );
}

/** Whether the data folder may outlive the pod. */
export function hasDataVolume(server: Server, folder = dataFolderOf(server)): boolean {
  const { container } = server;
  // A data directory that is not known may be in any volume.
  const folders = folder === null ? container.mounts.map(({ path }) => path) : [folder];
  return folders.some((one) => isPersistent(container, one));
}

/** Whether the data may outlive the pod. What the manifests leave open counts as yes. */
export function mayOutlivePod(server: Server): boolean {
  return hasDataVolume(server) && persistenceOf(server).acrossStop !== false;
}

/** The policy of a server that may evict any key. Without maxmemory it evicts none. */
export function evictionPolicy(server: Server): string | null {
  const policy = settingValue(server, 'maxmemory-policy');
  return settingValue(server, 'maxmemory') && policy?.startsWith('allkeys-') ? policy : null;
}

/** Whether it may evict any key, and nodes.conf explains why its data folder is on a volume. */
export function isCacheWithNodesConf(server: Server): boolean {
  const [ofData, ofNodesConf] = [dataFolderOf(server), nodesConfOf(server)].map((path) =>
    path === null ? undefined : mountAt(server.container, path)?.name,
  );
  return ofData !== undefined && ofData === ofNodesConf && evictionPolicy(server) !== null;
}

/** Whether anything suggests that its owner wants to keep the data. */
export function mayKeepData(server: Server): boolean {
  const name = 'maxmemory-policy';
  return (
    persistenceOf(server).acrossStop !== false ||
    (hasDataVolume(server) && !isCacheWithNodesConf(server)) ||
    (server.setting(name).state === 'set' && settingValue(server, name) === 'noeviction')
  );
}
