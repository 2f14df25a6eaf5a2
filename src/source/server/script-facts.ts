/** What a remedy must know before it adds commands to a server's start. */
import { fieldAt } from '../../model/json-value.ts';
import type { ScriptFacts } from '../../model/server-facts.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { repairCommands } from './management.ts';
import { asksPeers, isConfigReadOnly } from './mistakes.ts';
import type { Server } from './server.ts';

export function scriptFacts(server: Server): ScriptFacts {
  const { container, inPod, launch } = server;
  return {
    asksPeers: asksPeers(server),
    meetsPeers: repairCommands.meet.test(inPod.text),
    isConfigReadOnly: isConfigReadOnly(server),
    isInBackground: launch?.end === '&' || server.sharesContainer,
    hasPodHostName: !container.pod.hostNetwork && !container.pod.setHostnameAsFQDN,
    isKnownByIp: server.kind === 'data' && isKnownByIp(server),
    monitor: monitorOf(server),
  };
}

function isKnownByIp(server: Server): boolean {
  const setting = server.setting('replica-announce-ip');
  if (setting.state === 'default') return true;
  // A variable among the flags hides every setting, but the scripts would have to name this one.
  if (setting.state === 'hidden') return setting.origin === null && server.beforeStart.isComplete;
  const { object, path, line = 0 } = setting.origin;
  const text = String(fieldAt(object, path)).split('\n')[line] ?? '';
  return setting.isPodAddress || /announce-ip\W+hostname -i\b/.test(text);
}

function monitorOf({ settings }: Server): ScriptFacts['monitor'] {
  const [only, another] = settings.directives.filter(({ name }) => name === 'sentinel monitor');
  if (only?.words.length !== 4 || another) return null;
  const isShown = (word: string | null) =>
    word === null || plainWord(word) !== null || /^\$(\w+|\{\w+\})$/.test(word);
  return only.words.every(isShown) ? only.words : null;
}
