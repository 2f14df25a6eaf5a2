import { join } from 'node:path';

/** Started with this as its first argument, the bundle becomes the agent of the embedded node. */
export const agentArgument = '__embedded-agent';

/**
 * The arguments that make Node run the agent: with the sources, its own entry file; with the bundle,
 * the stub beside it. The process's own script may be anybody's, as under the API.
 */
export function agentCommand(): readonly string[] {
  const folder = import.meta.dirname;
  return import.meta.url.endsWith('.ts')
    ? [join(folder, 'agent', 'agent-main.ts')]
    : [join(folder, 'child.cjs'), agentArgument];
}
