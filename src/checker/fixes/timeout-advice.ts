import type { WorkloadConnections } from '../../model/application/connections.ts';
import { clientLibraries, tunedOptions } from '../../model/client/catalogue.ts';
import type { ClientMode, ClientName } from '../../model/client/library.ts';
import { optionCode } from '../../model/client/option-code.ts';
import type { Advice } from './advice.ts';

/** A workload with the libraries that its connections name. Servers before 7.2 know of none. */
export interface LibraryUser extends Pick<WorkloadConnections, 'workload'> {
  readonly libraries?: readonly ClientName[];
}

const anyLibrary = "its library's tuned options (docs/clients.md)";

/**
 * The advice for a client that waits for a dead server. It names no timeout of its own, because a
 * plausible one can do harm: ioredis's `commandTimeout` crashes Socket.IO and frees no subscriber.
 * @param client whose options to change, as in `each Redis client behind the probe`
 * @param more a further clause
 */
export function timeoutAdvice(client: string, more?: string): Advice {
  const summary = `Give ${client} ${anyLibrary}, so that it leaves a dead server for the current master`;
  return { summary: more ? `${summary}; ${more}` : summary, at: [], tunes: true };
}

/** Adds the client library and its options to a `timeoutAdvice` whose workloads share a library. */
export function forLibraryInUse(
  advice: Advice,
  users: readonly LibraryUser[],
  mode: ClientMode,
): Advice {
  if (!advice.tunes) return advice;
  const [name, ...others] = new Set(
    users
      .filter(({ workload }) => !advice.workload || workload.endsWith(`/${advice.workload}`))
      .flatMap(({ libraries = [] }): readonly (ClientName | null)[] =>
        libraries.length > 0 ? libraries : [null],
      ),
  );
  const options = name && others.length === 0 && tunedOptions(name, mode);
  if (!options) return advice;
  const { version } = clientLibraries[name];
  return {
    ...advice,
    summary: advice.summary.replace(anyLibrary, `the options of --client ${name}:tuned`),
    snippet: optionCode({ name, version, mode }, options),
  };
}
