import { lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

/** Linux gives up on a path after as many links. */
const maxLinks = 40;

/**
 * Confines a path that a repository's file names to that repository. The path need not exist.
 * @param path absolute, or relative to `root`
 * @returns the path from `root` with `/` between its parts (`.` for the root); null when it leads
 * outside, by its text or through a symbolic link, or into `.git`, which may hold credentials
 */
export function confinedPath(root: string, path: string): string | null {
  if (path.includes('\0')) return null;
  const written = pathWithin(resolve(root), resolve(root, path));
  if (written === null) return null;
  const realRoot = realpathSync(root);
  // Callers may open either spelling, and `link/..` is not the same place in both.
  const spellings = isAbsolute(path) ? [path, written] : [`${realRoot}/${path}`, written];
  const stays = spellings.every((spelling) => {
    const target = followLinks(realRoot, spelling);
    return target !== null && pathWithin(realRoot, target) !== null;
  });
  return stays ? written : null;
}

function pathWithin(root: string, path: string): string | null {
  const parts = relative(root, path).split(sep);
  const isGit = parts.some((part) => part.toLowerCase() === '.git');
  return parts[0] === '..' || isGit ? null : parts.join('/') || '.';
}

/** Like realpath, but also for a path or a link whose end is missing. Null for a loop. */
function followLinks(start: string, path: string): string | null {
  let here = isAbsolute(path) ? sep : start;
  const ahead = path.split(sep);
  let links = 0;
  for (let part = ahead.shift(); part !== undefined; part = ahead.shift()) {
    const next = part === '..' ? dirname(here) : join(here, part);
    const target = linkTarget(next);
    if (target === null) {
      here = next;
      continue;
    }
    links += 1;
    if (links > maxLinks) return null;
    if (isAbsolute(target)) here = sep;
    ahead.unshift(...target.split(sep));
  }
  return here;
}

function linkTarget(path: string): string | null {
  try {
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path) : null;
  } catch {
    return null; // what cannot be reached cannot be read through either
  }
}
