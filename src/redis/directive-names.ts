import { editDistance } from '../model/text/suggestion.ts';
import { backportedOptions, listedUpTo, versionsByDirective } from './versions.ts';

const newest = Object.entries(listedUpTo).map((version) => version.join(' '));
/** The directives of both families, without short words such as `port`, which other programs have. */
const commonDirectives = [...versionsByDirective]
  .filter(
    ([name, known]) => /^[a-z-]{8,}$/.test(name) && newest.every((one) => known.includes(one)),
  )
  .map(([name]) => name)
  // A common directive's value may be shown, and a module's arguments may hold a secret.
  .filter((name) => name !== 'loadmodule');
const isCommon = new Set(commonDirectives);

export function isCommonDirective(name: string): boolean {
  return isCommon.has(name);
}

/** Whether some version knows the name. */
export function isDirective(name: string): boolean {
  return versionsByDirective.has(name) || backportedOptions.includes(name);
}

/** The common directive that an unknown name is one edit away from. */
export function meantDirective(name: string): string | undefined {
  if (versionsByDirective.has(name)) return undefined;
  return commonDirectives.find(
    (one) =>
      Math.abs(one.length - name.length) <= 1 &&
      // One edit leaves the start or the end as it is.
      (one.slice(0, 3) === name.slice(0, 3) || one.slice(-3) === name.slice(-3)) &&
      editDistance(name.replaceAll('_', '-'), one) <= 1,
  );
}
