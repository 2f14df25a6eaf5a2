/** Advice that leaves a server one name, where the Sentinels list it under two. */

import { isName } from '../../../topology/host.ts';
import { type Advice, atSentinelSetting, inScript } from '../../fixes/advice.ts';
import { useHostNames } from '../../fixes/shared-advice.ts';
import type { CauseContext } from '../context.ts';

export function nameInMonitor(name?: string): string {
  return `Give sentinel monitor, and any replicaof, the host name that the master's pod announces${name ? ` (${name})` : ''} in exactly that spelling, and no address that a script looks up`;
}

/** If every server announces a host name, the second name comes from the Sentinels' side. */
export function monitorAnnouncedName({ reported = [], servers = [] }: CauseContext): Advice | null {
  const data = reported.filter(({ role }) => role !== 'sentinel');
  const nameOf = (one?: (typeof data)[number]) => one?.settings['replica-announce-ip'] ?? '';
  if (data.length === 0 || !data.every((one) => nameOf(one) !== '' && isName(nameOf(one))))
    return null;
  const lacksLines = servers.some(
    ({ kind, settings, hidesSettings }) =>
      kind === 'sentinel' && !hidesSettings && !settings['sentinel announce-hostnames'],
  );
  const advice = {
    summary: nameInMonitor(nameOf(data.find(({ role }) => role === 'master'))),
    at: atSentinelSetting('monitor'),
  };
  return lacksLines ? { ...useHostNames, rest: advice.summary } : advice;
}

/** Only the pods of a StatefulSet have host names that others can resolve. */
export function nameByService({ servers = [] }: CauseContext): Advice | null {
  const data = servers.filter(({ kind }) => kind === 'data');
  if (data.length === 0 || data.some(({ podDomain }) => podDomain)) return null;
  return {
    summary:
      'Give each server one name that outlives its pod, such as that of a Service which selects only this server, and use that name both in its replica-announce-ip and in sentinel monitor',
    at: ['setting replica-announce-ip', ...inScript],
    inVictim: true,
  };
}
