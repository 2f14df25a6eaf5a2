import { bitnamiProduct, publicRepository } from '../../../../kube/original-image.ts';

type Family =
  | 'redis'
  | 'valkey'
  | 'node'
  | 'haproxy'
  | 'python'
  | 'exporter'
  | 'shell'
  | 'kubectl'
  | 'curl'
  | 'program';

/** What an image reference tells: the family of programs, and a program that was named directly. */
export interface Match {
  readonly family: Family;
  readonly program: string | null;
  /** The version in the tag, `8.0` for `redis:8.0-alpine`; null for `latest` and similar ones. */
  readonly version: string | null;
  /** The image has busybox's tools: it is busybox, or is based on Alpine. */
  readonly busybox: boolean;
  /** The image's C library is musl, as Alpine's is. */
  readonly musl?: boolean;
  /** The image has Bitnami's layout instead of the official layout. */
  readonly bitnami?: true;
}

/** What a public image is built on, as far as scripts notice it; null for the host's own tools. */
export type ImageBase = 'busybox' | 'debian';

const publicNames: Readonly<Record<string, Family>> = {
  redis: 'redis',
  'valkey/valkey': 'valkey',
  'bitnami/redis': 'redis',
  'bitnami/redis-sentinel': 'redis',
  'bitnami/redis-cluster': 'redis',
  'bitnami/valkey': 'valkey',
  'bitnami/valkey-sentinel': 'valkey',
  'bitnami/valkey-cluster': 'valkey',
  node: 'node',
  haproxy: 'haproxy',
  python: 'python',
  'oliver006/redis_exporter': 'exporter',
  'bitnami/redis-exporter': 'exporter',
  // Images that init containers and sidecars use for their shell and the usual tools.
  busybox: 'shell',
  alpine: 'shell',
  debian: 'shell',
  ubuntu: 'shell',
  bash: 'shell',
  'bitnami/os-shell': 'shell',
  'bitnami/bitnami-shell': 'shell',
  // Sidecars use these images to label the master's pod.
  'bitnami/kubectl': 'kubectl',
  'rancher/kubectl': 'kubectl',
  'registry.k8s.io/kubectl': 'kubectl',
  'alpine/kubectl': 'kubectl',
  'curlimages/curl': 'curl',
};

/**
 * The name of an image without default registry, tag and digest: `docker.io/library/redis:8` →
 * `redis`.
 */
export function imageName(reference: string): string {
  return reference
    .replace(/@.*$/, '')
    .replace(/:[^:/]*$/, '')
    .replace(/^(index\.|registry-1\.)?docker\.io\//, '')
    .replace(/^library\//, '');
}

/**
 * The name in `publicNames` of an image that is named in another way: a mirror's copy, or a build
 * for one processor (`arm64v8/redis`). Other owners' images count in any registry.
 */
function publicName(reference: string): string {
  const product = bitnamiProduct(reference);
  if (product !== null) return `bitnami/${product}`;
  const ownerAndName = imageName(reference).split('/').slice(-2).join('/');
  return (
    publicRepository(reference) ??
    ownerAndName.replace(/^(amd64|arm32v[567]|arm64v8|i386|ppc64le|riscv64|s390x)\//, '')
  );
}

function versionOf(reference: string): string | null {
  return /:v?(\d+(?:\.\d+)*)[^:/]*$/.exec(reference.replace(/@.*$/, ''))?.[1] ?? null;
}

/**
 * What a program is that was named by its path. It goes by its file's name, because an app may
 * well lie in a folder called `redis`. Any other program is run as it is: an app in Go, a script.
 */
const programs: readonly (readonly [Family, RegExp])[] = [
  ['valkey', /\/valkey(-(server|check-rdb)[^/]*)?$/],
  ['redis', /\/redis(-(server|check-rdb)[^/]*)?$/],
  ['haproxy', /\/haproxy[^/]*$/],
  ['node', /\/node(js)?([-_]?v?\d[^/]*)?$/],
  ['python', /\/python(-?\d[^/]*)?$/],
  ['program', /./],
];

/** The family of local programs that a reference stands for; null when we do not know it. */
export function matchImage(reference: string): Match | null {
  const busybox = publicName(reference) === 'busybox' || reference.includes('alpine');
  const library = /alpine|musl/.test(reference) && { musl: true };
  if (reference.startsWith('/')) {
    const family = programs.find(([, path]) => path.test(reference))?.[0] ?? 'program';
    return { family, program: reference, version: null, busybox };
  }
  const name = publicName(reference);
  const family = publicNames[name];
  if (!family) return null;
  const match = { family, program: null, version: versionOf(reference), busybox, ...library };
  const hasLayout = name.startsWith('bitnami/') && /^(redis|valkey|shell)$/.test(family);
  return hasLayout ? { ...match, bitnami: true } : match;
}

/** Why an image without a match cannot run, with the way out. */
export function whyUnknown(reference: string): string {
  const known = Object.keys(publicNames).filter((name) => !name.startsWith('bitnami/'));
  return `the embedded provider has no registry; it knows ${known.join(', ')} and the images of Bitnami's Redis and Valkey charts (local programs): map it with --image ${imageName(reference)}=/PATH/TO/PROGRAM to a program on this machine, or to one of those names, or run with --provider kind`;
}
