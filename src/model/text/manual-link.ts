import { toolRepository } from '../repository.ts';
import { isRunRule } from '../setting-rules.ts';

/** The tag v1 follows the releases, and ids are stable, so a link in a stored report stays valid. */
const manual = `https://github.com/${toolRepository}/blob/v1/docs`;

const pages = { cause: 'causes.md', warning: 'warnings.md', 'lint rule': 'lint.md' } as const;

/** The address of an id's heading in the manual. */
export function manualLink(kind: keyof typeof pages, id: string): string {
  const page = pages[kind === 'warning' && isRunRule(id) ? 'lint rule' : kind];
  // The id may come from a stored report, so it must not be able to end a Markdown link.
  return `${manual}/${page}#${id.replaceAll(/[^a-z0-9-]/g, '')}`;
}
