import type { ProviderName } from '../../../model/plan.ts';
import { providerTraits } from '../../../model/provider-traits.ts';

/** Package registries. A crash that mentions one is a network problem. */
const registries =
  /\b(?:pypi\.org|files\.pythonhosted\.org|registry\.npmjs\.org|registry\.yarnpkg\.com|deb\.debian\.org|archive\.ubuntu\.com|dl-cdn\.alpinelinux\.org|proxy\.golang\.org)\b|\(from versions: none\)/;
/** Errors about packages that a language's image includes but the local interpreter lacks. */
const missingPackageErrors = [
  /ModuleNotFoundError: No module named '[^']+'/,
  /Cannot find (?:module|package) '[^./'][^']*'/,
  /\b(?:pip3?|npm|npx|yarn|pnpm|apk|gunicorn|uvicorn|flask)\b: (?:command )?not found/,
];

/**
 * Explains a crash whose last log lines show a missing package, which is no finding about the
 * set-up. Null otherwise.
 */
export function missingPackage(lines: readonly string[], provider: ProviderName): string | null {
  const offline = lines.findLast((line) => registries.test(line));
  if (offline !== undefined) {
    return `it installs packages when it starts, and cannot download them: ${offline.trim()}; use an image that has them, or give the pods access to the network`;
  }
  if (providerTraits[provider].runsImages) return null;
  const line = lines.findLast((text) => missingPackageErrors.some((pattern) => pattern.test(text)));
  return line === undefined
    ? null
    : `${line.trim()}: the embedded provider runs this machine's own programs and packages instead of the image; install the package here (Debian: apt-get install python3-flask python3-redis), or run with --provider kind`;
}
