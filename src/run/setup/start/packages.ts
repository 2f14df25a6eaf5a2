import type { ProviderName } from '../../../model/plan.ts';

/**
 * Where packages come from. If one of these cannot be reached, the network is at fault, whatever
 * crashes.
 */
const registries =
  /\b(?:pypi\.org|files\.pythonhosted\.org|registry\.npmjs\.org|registry\.yarnpkg\.com|deb\.debian\.org|archive\.ubuntu\.com|dl-cdn\.alpinelinux\.org|proxy\.golang\.org)\b|\(from versions: none\)/;
/** What an image of a language brings along, and the local program that stands for it does not. */
const broughtAlong = [
  /ModuleNotFoundError: No module named '[^']+'/,
  /Cannot find (?:module|package) '[^./'][^']*'/,
  /\b(?:pip3?|npm|npx|yarn|pnpm|apk|gunicorn|uvicorn|flask)\b: (?:command )?not found/,
];

/**
 * Why a crash says nothing about the set-up, according to the program's last lines: a package was
 * missing. Null where the set-up may be at fault.
 */
export function missingPackage(lines: readonly string[], provider: ProviderName): string | null {
  const offline = lines.findLast((line) => registries.test(line));
  if (offline !== undefined) {
    return `it installs packages when it starts, and cannot download them: ${offline.trim()}; use an image that has them, or give the pods access to the network`;
  }
  if (provider !== 'embedded') return null;
  const line = lines.findLast((text) => broughtAlong.some((lacks) => lacks.test(text)));
  return line === undefined
    ? null
    : `${line.trim()}: the embedded provider runs this machine's own programs and packages instead of the image; install the package here (Debian: apt-get install python3-flask python3-redis), or run with --provider kind`;
}
