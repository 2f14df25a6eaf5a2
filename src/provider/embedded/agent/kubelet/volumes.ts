import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { Pod, Volume } from '../store/pod-objects.ts';
import type { ObjectStore } from '../store/store.ts';
import { mountsToken } from './account-tokens.ts';
import { kernelFolders } from './kernel-files.ts';
import { folders } from './node-files.ts';
import { MountError, serviceAccountVolume, type VolumeFile, volumeFiles } from './volume-files.ts';

export interface MountedVolume {
  readonly folder: string;
  readonly readOnly: boolean;
}

const diskMode = 0o777;
/** The root of a tmpfs is sticky, so only a file's owner can replace the file. */
const memoryMode = 0o1777;

/** The folder with a claim's data. It is below the root of its disk, whose own files no pod sees. */
function claimFolder(claimUid: string): string {
  return join(folders.claims, claimUid, 'data');
}

/**
 * Creates the folders of a pod's volumes, as the kubelet does before the first container starts.
 * @param mayChown false without root; owners then stay as they are
 * @throws MountError naming a ConfigMap, Secret or key that does not exist
 */
export function mountVolumes(
  store: ObjectStore,
  pod: Pod,
  mayChown: boolean,
): Map<string, MountedVolume> {
  const mounted = new Map<string, MountedVolume>();
  const fsGroup = mayChown ? pod.spec.securityContext?.fsGroup : undefined;
  for (const volume of volumesOf(store, pod)) {
    const own = join(folders.pods, pod.metadata.uid, 'volumes', volume.name);
    const files = volumeFiles(store, pod, volume);
    if (files) {
      mkdirSync(own, { recursive: true });
      chmodSync(own, volume.configMap ? diskMode : memoryMode);
      if (fsGroup !== undefined) giveToGroup(own, fsGroup);
      writeAtomically(own, files, fsGroup);
      mounted.set(volume.name, { folder: own, readOnly: true });
      continue;
    }
    if (volume.hostPath) {
      mounted.set(volume.name, { folder: hostFolder(pod, volume.hostPath.path), readOnly: false });
      continue;
    }
    const claim = volume.persistentVolumeClaim;
    const bound = claim && store.get('PersistentVolumeClaim', claim.claimName);
    const folder = bound ? claimFolder(bound.metadata.uid) : own;
    // A pod's volumes are mounted again only after a reboot, which a tmpfs does not survive.
    if (volume.emptyDir?.medium === 'Memory') rmSync(own, { recursive: true, force: true });
    const isNew = !existsSync(folder);
    if (isNew) {
      mkdirSync(folder, { recursive: true });
      chmodSync(folder, volume.emptyDir?.medium === 'Memory' ? memoryMode : diskMode);
    }
    // The kubelet leaves an emptyDir alone once it is set up (SetUpAt in empty_dir.go).
    if (fsGroup !== undefined && (isNew || (bound && !keepsOwners(pod, folder))))
      giveToGroup(folder, fsGroup);
    mounted.set(volume.name, { folder, readOnly: claim?.readOnly === true });
  }
  return mounted;
}

/**
 * A folder on the pod's simulated node, never on this machine. It is empty at first, stays for the
 * next pod, and belongs to root, like one that the runtime creates (fsGroup does not apply to it).
 * For /proc/sys and /sys it is a copy.
 */
function hostFolder(pod: Pod, path: string): string {
  const { procSys, sys } = kernelFolders();
  const whole = posix.normalize(`${path}/`);
  const kernel = [
    { at: '/proc/sys/', folder: procSys },
    { at: '/sys/', folder: sys },
  ].find(({ at }) => whole.startsWith(at));
  const folder = kernel
    ? join(kernel.folder, whole.slice(kernel.at.length))
    : join(folders.hostPaths, pod.spec.nodeName ?? '', whole);
  mkdirSync(folder, { recursive: true });
  return folder;
}

function volumesOf(store: ObjectStore, pod: Pod): readonly Volume[] {
  const account = mountsToken(store, pod) ? [serviceAccountVolume] : [];
  return [...(pod.spec.volumes ?? []), ...account];
}

/** Updates the volumes of a running pod after ConfigMaps, Secrets or labels have changed. */
export function refreshVolumes(store: ObjectStore, pod: Pod, mayChown: boolean): void {
  const group = mayChown ? pod.spec.securityContext?.fsGroup : undefined;
  for (const volume of pod.spec.volumes ?? []) {
    const { configMap, secret, downwardAPI, projected } = volume;
    if (!configMap && !secret && !downwardAPI && !projected) continue;
    const folder = join(folders.pods, pod.metadata.uid, 'volumes', volume.name);
    if (!existsSync(folder)) continue;
    try {
      writeAtomically(folder, volumeFiles(store, pod, volume) ?? [], group);
    } catch (error) {
      if (!(error instanceof MountError)) throw error; // deleted meanwhile: the files stay as they were
    }
  }
}

let generation = 0;

/**
 * Like the kubelet's AtomicWriter: the files are in a folder of their own, `..data` is switched to
 * it, and links lead to `..data/FILE`. Readers see either the old or the new files, never a
 * mixture.
 */
function writeAtomically(folder: string, files: readonly VolumeFile[], group?: number): void {
  const name = `..${Date.now()}.${generation++}`;
  const fresh = join(folder, name);
  mkdirSync(fresh);
  for (const file of files) {
    const target = join(fresh, file.path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, file.content);
    // The owner and the fsGroup may read, as in SetVolumeOwnership.
    chmodSync(target, group === undefined ? file.mode : file.mode | 0o440);
    if (group !== undefined) chownSync(target, 0, group);
  }
  const link = join(folder, '..data');
  symlinkSync(name, `${link}_tmp`);
  renameSync(`${link}_tmp`, link);
  const wanted = new Set(files.map((file) => file.path.split('/')[0] ?? ''));
  for (const entry of readdirSync(folder)) {
    if (entry === '..data' || entry === name) continue;
    if (!wanted.has(entry)) rmSync(join(folder, entry), { recursive: true });
    wanted.delete(entry);
  }
  for (const entry of wanted) symlinkSync(`..data/${entry}`, join(folder, entry));
}

/** With OnRootMismatch, the kubelet skips a claim whose top folder is the group's already. */
function keepsOwners(pod: Pod, folder: string): boolean {
  const { fsGroup, fsGroupChangePolicy } = pod.spec.securityContext ?? {};
  const { gid, mode } = lstatSync(folder);
  return fsGroupChangePolicy === 'OnRootMismatch' && gid === fsGroup && (mode & 0o2770) === 0o2770;
}

/**
 * SetVolumeOwnership of the kubelet: the group owns everything, may read and write, and new files
 * inherit it.
 */
function giveToGroup(path: string, group: number): void {
  const info = lstatSync(path);
  if (info.isSymbolicLink()) return;
  chownSync(path, info.uid, group);
  chmodSync(path, (info.mode & 0o7777) | (info.isDirectory() ? 0o2770 : 0o660));
  if (info.isDirectory())
    for (const entry of readdirSync(path)) giveToGroup(join(path, entry), group);
}
