/** The names of the masters that the Sentinels monitor, and where a client spells them out. */

import type { SourceIndex } from '../../kube/resolved/objects.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { hasWord, podTexts } from '../select/pod-texts.ts';
import type { Server } from '../server/server.ts';
import { withVariables } from '../server/texts.ts';
import { settingsOf } from './settings.ts';

/** Each of these directives begins with the name of a monitored master. */
const ofMaster =
  /\bsentinel["']?\s+(?:monitor|down-after-milliseconds|failover-timeout|parallel-syncs)\s+["']?([^\s"']+)/gi;

/** From `sentinel monitor`, or else as the pods' scripts and files write them. */
export function monitoredNames(index: SourceIndex, servers: readonly Server[]): readonly string[] {
  return servers
    .filter(({ kind }) => kind === 'sentinel')
    .flatMap((sentinel) => {
      const monitor = sentinel.setting('sentinel monitor');
      if (monitor.state === 'set' && monitor.words[0])
        return sentinel.settings.directives.flatMap(({ name, words }) =>
          name === 'sentinel monitor' ? (words[0] ?? '') : [],
        );
      const text = podTexts(index, sentinel.workload).configuration;
      return [...text.matchAll(ofMaster)].map(([, name = '']) =>
        withVariables(name, sentinel.container),
      );
    });
}

/** How many of a container's settings have the name as a word, whatever they are called. */
export function mentionCount(index: SourceIndex, container: Container, name: string): number {
  return settingsOf(index, container, /./).filter(
    ({ value }) => name !== '' && hasWord(value ?? '', name),
  ).length;
}
