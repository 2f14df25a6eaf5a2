import { toolRepository } from '../repository.ts';

/** The tag v1 follows the releases, and ids are stable, so a link in a stored report stays valid. */
const release = `https://github.com/${toolRepository}/blob/v1`;

const pages = { cause: 'causes.md', warning: 'warnings.md', 'lint rule': 'lint.md' } as const;

/** The address of an id's heading in the manual. */
export function manualLink(kind: keyof typeof pages, id: string): string {
  // The id may come from a stored report, so it must not be able to end a Markdown link.
  return `${release}/docs/${pages[kind]}#${id.replaceAll(/[^a-z0-9-]/g, '')}`;
}

export const replacementHint =
  'the command fix offers the hardened set-up under your own names, as a replacement';
