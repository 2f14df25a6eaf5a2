import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { shellStays } from './image-facts.ts';
import type { ImageBase } from './image-match.ts';
import { fstabPath } from './images.ts';

/** Of the host's programs those that such an image does not have. */
const absent: Readonly<Record<ImageBase, readonly string[]>> = {
  busybox: ['bash', 'curl', 'envsubst', 'git', 'jq', 'ss'],
  debian: ['curl', 'envsubst', 'git', 'ip', 'jq', 'netstat', 'ss', 'vi', 'wget'],
};

/** Bash, and some releases of BusyBox, replace themselves with the last command unless `exit` follows. */
export function withShellOfBase(
  base: ImageBase | null,
  argv: readonly string[],
): readonly string[] {
  return argv.map((word, at) => {
    const isScript = /(^|\/)sh$/.test(argv[at - 2] ?? '') && /^-\w*c/.test(argv[at - 1] ?? '');
    return base === 'busybox' && isScript && shellStays(base, word) ? `${word}\nexit\n` : word;
  });
}

/**
 * Mounts that make the host's /usr/bin look like the image's. A script that needs bash or curl then
 * fails in an image without them, as it does on a cluster.
 * @param shell BusyBox's; without it bash comes closest, because it knows `[[`, `source` and `echo -e`
 * @param root the container's root folder
 * @param nothing an empty file that cannot be executed
 */
export function baseMounts(
  base: ImageBase,
  shell: string | null,
  root: string,
  nothing: string,
): readonly string[] {
  const place = (name: string) => {
    const path = join('/usr/bin', name);
    const real = existsSync(path) ? realpathSync(path) : null;
    return real?.startsWith('/usr/') ? real : null;
  };
  const [sh, bash] = [place('sh'), place('bash')];
  const over = (target: string, source: string) =>
    `${fstabPath(source)} ${fstabPath(join(root, target))} none bind,ro 0 0`;
  const isOne = sh === bash; // a host without another shell
  const ash = isOne ? null : (shell ?? bash);
  return [
    ...(base === 'busybox' && sh && ash ? [over(sh, ash)] : []),
    ...absent[base].flatMap((name) => {
      const found = name === 'bash' && isOne ? null : place(name);
      return found === null ? [] : [over(found, nothing)];
    }),
  ];
}
