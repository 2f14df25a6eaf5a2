/** Whether a server may keep its data beyond its pod. What the manifests leave open counts as yes. */

import { isPersistent } from '../../kube/resolved/mounts.ts';
import { dataFolderOf, type Server, settingValue } from './server.ts';
import { takesExtraFlags } from './settings.ts';

export function hasDataVolume(server: Server, folder = dataFolderOf(server)): boolean {
  const { container } = server;
  // A data directory that is not known may be in any volume.
  const folders = folder === null ? container.mounts.map(({ path }) => path) : [folder];
  return folders.some((one) => isPersistent(container, one));
}

const savingCommand = /-cli\b.*[\s"'](save|bgsave|bgrewriteaof|--rdb)\b/i;

/** Whether a signal, a hook or a sidecar asks for a snapshot. */
export function savesOnRequest(server: Server): boolean {
  const onSignal = server.setting('shutdown-on-sigterm');
  return (
    (onSignal.state === 'set' && onSignal.words.some((word) => /\bsave\b/i.test(word ?? 'save'))) ||
    server.inPod.steps.some(({ words }) => savingCommand.test(words.join(' ')))
  );
}

/** Redis takes snapshots unless it is told not to. */
export function mayPersist(server: Server): boolean {
  const save = server.setting('save');
  const hasNoSnapshots = save.state === 'set' && save.words.every((word) => word === '');
  return (
    !hasNoSnapshots ||
    settingValue(server, 'appendonly', 'no')?.toLowerCase() !== 'no' ||
    savesOnRequest(server) ||
    (takesExtraFlags(server.container) && server.container.unknownSources.length > 0)
  );
}
