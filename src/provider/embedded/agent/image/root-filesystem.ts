import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { expand } from '../container/expansion.ts';
import { kernelFolders, writeMemoryLimit } from '../kubelet/kernel-files.ts';
import { folders, nothingFile } from '../kubelet/node-files.ts';
import { writeEtc } from '../kubelet/pod-etc.ts';
import { serviceAccountPath, serviceAccountVolume } from '../kubelet/volume-files.ts';
import type { MountedVolume } from '../kubelet/volumes.ts';
import type { Container, Pod } from '../store/pod-objects.ts';
import { baseMounts } from './base-tools.ts';
import { fstabPath, type Image } from './images.ts';

/** The root folder of a new container, and the mounts that complete it as lines of an fstab. */
export interface RootFilesystem {
  readonly folder: string;
  readonly mounts: readonly string[];
  readonly workingDir: string;
}

/** A path in the container and the folder that is mounted there. */
interface Backing {
  readonly path: string;
  readonly folder: string;
}

const rootFolders = ['usr', 'etc', 'dev', 'proc', 'sys', 'run', 'root', 'mnt', 'opt', 'srv'];
const folderModes = {
  'var/cache': 0o755,
  'var/log': 0o755,
  tmp: 0o1777,
  'var/tmp': 0o1777,
  data: 0o777,
  'home/node': 0o777,
  'var/lib/haproxy': 0o777,
};
const localFolders = ['bin', 'lib', 'libexec', 'etc', 'sbin', 'share', 'src'];

/**
 * Prepares the root folder: its own /etc, /tmp, /run and home folders, the host's /usr read-only
 * with the image's /usr/local in it, and nothing else of the host. The mounts happen within the
 * container's namespaces.
 * @param environment the container's variables, which a subPathExpr may use
 * @param folder an empty folder for this instance of the container
 * @throws Error with the runtime's reason when a volumeMount is impossible
 */
export function layOutRoot(
  pod: Pod,
  container: Container,
  image: Image,
  volumes: ReadonlyMap<string, MountedVolume>,
  environment: Readonly<Record<string, string>>,
  folder: string,
): RootFilesystem {
  const root = join(folder, 'root');
  const local = join(folder, 'local');
  const source = join(folder, 'src');
  for (const name of rootFolders) mkdirSync(join(root, name), { recursive: true });
  for (const [name, mode] of Object.entries(folderModes)) {
    mkdirSync(join(root, name), { recursive: true });
    chmodSync(join(root, name), mode);
  }
  symlinkSync('../run', join(root, 'var/run'));
  for (const name of localFolders) mkdirSync(join(local, name), { recursive: true });
  mkdirSync(source);
  for (const name of ['bin', 'sbin', 'lib', 'lib32', 'lib64', 'libx32']) linkAsOnHost(root, name);
  for (const [path, text] of Object.entries(image.files ?? {})) {
    mkdirSync(join(root, dirname(path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  writeEtc(pod, image.accounts, join(root, 'etc'));
  writeMemoryLimit(container, join(root, 'sys/fs/cgroup'));

  const backings: Backing[] = [
    { path: '/', folder: root },
    { path: '/usr/local', folder: local },
    ...(existsSync('/usr/src') ? [{ path: '/usr/src', folder: source }] : []),
  ];
  for (const own of image.ownFolders) mkdirSync(join(root, own), { recursive: true });
  const at = (path: string) => fstabPath(join(root, path));
  const { ownedFolders = {}, owner = null, hasDataVolume: hasVolume = false } = image.server ?? {};
  const makeOwned = (path: string, mode: number | undefined) => {
    mkdirSync(path, { recursive: true });
    if (owner !== null) chownSync(path, owner.uid, owner.gid);
    if (mode !== undefined) chmodSync(path, mode);
  };
  for (const [name, mode] of Object.entries(ownedFolders)) makeOwned(join(root, name), mode);
  // An image's VOLUME is writable even if the root is not, because containerd mounts a volume there.
  const data = join(folder, 'data');
  if (hasVolume) {
    makeOwned(data, ownedFolders.data);
    backings.push({ path: '/data', folder: data });
  }
  const own = volumeMounts(mountsOf(container, volumes), volumes, environment, root, backings);
  const workingDir = container.workingDir ?? image.workingDir;
  mkdirSync(backingOf(workingDir, backings), { recursive: true });
  const plain = container.securityContext?.readOnlyRootFilesystem ? 'bind,ro' : 'bind';
  const mounts = [
    `${at('')} ${at('')} none ${plain} 0 0`,
    `/usr ${at('usr')} none rbind,ro 0 0`,
    ...(image.base === null ? [] : baseMounts(image.base, image.shell, root, nothingFile)),
    ...(hasVolume ? [`${fstabPath(data)} ${at('data')} none bind 0 0`] : []),
    ...backings
      .slice(1, existsSync('/usr/src') ? 3 : 2)
      .map(({ path, folder: from }) => `${fstabPath(from)} ${at(path)} none ${plain} 0 0`),
    ...['bin', 'lib', 'libexec'].map(
      (name) =>
        `${fstabPath(join(image.localFolder, name))} ${at(`usr/local/${name}`)} none rbind,ro 0 0`,
    ),
    `${folders.dev} ${at('dev')} none rbind,ro 0 0`,
    `tmpfs ${at('dev/shm')} tmpfs nosuid,nodev,noexec,mode=1777,size=64m 0 0`,
    `proc ${at('proc')} proc nosuid,nodev,noexec 0 0`,
    // root in a container may not turn the host's knobs; a privileged one turns copies of them
    ...(container.securityContext?.privileged
      ? [
          `${kernelFolders().procSys} ${at('proc/sys')} none bind 0 0`,
          `${kernelFolders().sys} ${at('sys')} none bind 0 0`,
        ]
      : [`${at('proc/sys')} ${at('proc/sys')} none bind,ro 0 0`]),
    ...(existsSync('/proc/sysrq-trigger')
      ? [`${at('proc/sysrq-trigger')} ${at('proc/sysrq-trigger')} none bind,ro 0 0`]
      : []),
    ...(existsSync('/etc/alternatives')
      ? [`${folders.alternatives} ${at('etc/alternatives')} none bind,ro 0 0`]
      : []),
    ...image.ownFolders.map((own) => `${fstabPath(own)} ${at(own)} none rbind,ro 0 0`),
    ...own,
  ];
  return { folder: root, mounts, workingDir };
}

function linkAsOnHost(root: string, name: string): void {
  try {
    symlinkSync(readlinkSync(join('/', name)), join(root, name));
  } catch {
    // On this host the path is not a link into /usr, or does not exist.
  }
}

type VolumeMount = NonNullable<Container['volumeMounts']>[number];

/**
 * The mounts from the manifest and, unless something else is mounted there, the service account's.
 */
function mountsOf(
  container: Container,
  volumes: ReadonlyMap<string, MountedVolume>,
): readonly VolumeMount[] {
  const own = container.volumeMounts ?? [];
  const { name } = serviceAccountVolume;
  if (!volumes.has(name) || own.some(({ mountPath }) => mountPath === serviceAccountPath)) {
    return own;
  }
  return [...own, { name, mountPath: serviceAccountPath, readOnly: true }];
}

function volumeMounts(
  wanted: readonly VolumeMount[],
  volumes: ReadonlyMap<string, MountedVolume>,
  environment: Readonly<Record<string, string>>,
  root: string,
  backings: Backing[],
): string[] {
  // Outer mount points first: /data before /data/conf.
  const mounts = [...wanted].sort((a, b) => a.mountPath.length - b.mountPath.length);
  return mounts.map((mount) => {
    const volume = volumes.get(mount.name);
    if (!volume) throw new Error(`volume "${mount.name}" is not defined in the pod`);
    const path = posix.normalize(`/${mount.mountPath}`).replace(/(.)\/$/, '$1');
    const inner = mount.subPathExpr ? expand(mount.subPathExpr, environment) : mount.subPath;
    const source = inner ? subPathOf(volume, inner) : volume.folder;
    const [target, isDirectory] = [backingOf(path, backings), statSync(source).isDirectory()];
    createMountPoint(target, isDirectory);
    if (statSync(target).isDirectory() !== isDirectory) {
      throw new Error(`error mounting volume "${mount.name}" at ${path}: not a directory`);
    }
    backings.push({ path, folder: source });
    const mode = mount.readOnly || volume.readOnly ? 'bind,ro' : 'bind';
    return `${fstabPath(source)} ${fstabPath(join(root, path))} none ${mode} 0 0`;
  });
}

/** Where a path in the container really is: in the innermost folder that is mounted above it. */
function backingOf(path: string, backings: readonly Backing[]): string {
  let best: Backing = backings[0] ?? { path: '/', folder: '/' };
  for (const backing of backings) {
    const inside = path === backing.path || path.startsWith(`${backing.path}/`);
    if (inside && backing.path.length >= best.path.length) best = backing;
  }
  return join(best.folder, posix.relative(best.path, path));
}

function subPathOf(volume: MountedVolume, subPath: string): string {
  if (posix.normalize(subPath).startsWith('..')) {
    throw new Error(`subPath ${subPath} leads out of its volume`);
  }
  const source = join(volume.folder, subPath);
  if (!existsSync(source)) {
    if (volume.readOnly) throw new Error(`failed to prepare subPath ${subPath}: not in the volume`);
    mkdirSync(source, { recursive: true });
    chmodSync(source, statSync(volume.folder).mode); // with setgid, as the kubelet does
  }
  return source;
}

function createMountPoint(target: string, directory: boolean): void {
  if (existsSync(target)) return;
  mkdirSync(directory ? target : dirname(target), { recursive: true });
  if (!directory) writeFileSync(target, '');
}
