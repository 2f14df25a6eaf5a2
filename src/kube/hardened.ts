/** Recognises a copy of a hardened set-up, and words what a move to one takes. */
import type { Container } from './resolved/pod.ts';

/** With these words, the start script of a hardened set-up refuses the claim of another set-up. */
const refusal = 'install on new claims, and copy the data in';

export function isHardened({ container }: { readonly container: Container }): boolean {
  return [...container.files.values()].some(({ text }) => text.includes(refusal));
}

export const needsNewClaims =
  "The hardened set-up needs new claims, and production's data does not follow by itself";
