import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { linesIn } from '../server/likely.ts';
import { type Server, serversOf } from '../server/server.ts';

/** CONFIG GET does not report these, so `settings-applied` cannot compare them. */
const unreported = ['user', 'rename-command', 'loadmodule'];

/** A note for each `unreported` directive that changes in the servers' files. Values are not quoted. */
export function unreadSettings(
  head: readonly KubeObject[],
  base: readonly KubeObject[],
): readonly string[] {
  const [next, old] = [serversOf(head), serversOf(base)];
  return unreported
    .filter((name) => !isDeepStrictEqual(linesOf(next, name), linesOf(old, name)))
    .map(
      (name) =>
        `whether the changed ${name} lines reach the running servers, because CONFIG GET does not report them`,
    );
}

/** Without passwords and their hashes, which a chart may draw anew. */
function linesOf(servers: readonly Server[], name: string): ReadonlySet<string> {
  const lines = servers
    .flatMap(({ containers }) => containers.flatMap(({ files }) => [...files.values()]))
    .flatMap((file) => linesIn(file, name));
  return new Set(
    lines.map(({ words }) => words.filter((one) => !/^[>#]/.test(one ?? '')).join(' ')),
  );
}
