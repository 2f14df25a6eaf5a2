import { join } from 'node:path';

/** Started with this as its first argument, the command becomes one job of another. */
export const jobArgument = '__job';

/** The process's own script may be anybody's, as under the API, so this names the command. */
export function jobCommand(): readonly string[] {
  const folder = import.meta.dirname;
  const cli = import.meta.url.endsWith('.ts') ? ['..', '..', 'cli.ts'] : ['child.cjs'];
  return [join(folder, ...cli), jobArgument];
}
