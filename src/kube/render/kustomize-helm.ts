import { access, constants, mkdir, mkdtemp, rm, rmdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { readTextOrNull } from '../../platform/files.ts';
import { cacheDir } from '../../platform/state-dir.ts';

/**
 * The helm that kustomize calls. kustomize passes a kustomization's text on unchecked: a release
 * named `--post-renderer=./program` runs that program, and so do the plugins and credential helpers
 * in `helmGlobals.configHome`. A remote base can do the same, so the check is made here, on each
 * call. It also notes what a download is about to create.
 */
const guard = `#!/bin/sh
refuse() {
  echo "a kustomization may not pass $1 to helm" >&2
  exit 1
}
option= untar_dir= chart= has_version=
for word do
  case $option:$word in
    ?*:-*) refuse "$word" ;;
    --name-template:*'{{'*env* | --name-template:*'{{'*getHostByName*) refuse 'this nameTemplate' ;;
    --untardir:*) untar_dir=$word option= ;;
    ?*:*) option= ;;
    :--kube-version) option=$word has_version=yes ;;
    :--untardir | :--repo | :--version | :--namespace | :--name-template | :--release-name | :-f | :--values | :--api-versions) option=$word ;;
    :-c | :--short | :--untar | :--devel | :--debug | :--generate-name | :--include-crds | :--skip-tests | :--no-hooks) ;;
    :-*) refuse "$word" ;;
    *) chart=$word ;;
  esac
done
case $HELM_CONFIG_HOME in
  "$RKC_FOLDER"/*) ;;
  *) export HELM_CONFIG_HOME="$RKC_CONFIG_HOME" HELM_CACHE_HOME="$RKC_FOLDER/cache" HELM_DATA_HOME="$RKC_FOLDER/data" ;;
esac
if [ "$1" = pull ]; then
  case $untar_dir/ in */../*) refuse "the folder $untar_dir" ;; esac
  path=$untar_dir/\${chart##*/}
  [ -e "$path" ] || [ -L "$path" ] || printf 'chart\\0%s\\0' "$path" >> "$RKC_FOLDER/created"
  path=$untar_dir
  while [ -n "$path" ] && [ ! -e "$path" ] && [ "$path" != "\${path%/*}" ]; do
    printf 'parent\\0%s\\0' "$path" >> "$RKC_FOLDER/created"
    path=\${path%/*}
  done
fi
if [ "$1" = template ] && [ -z "$has_version" ] && [ -n "$RKC_KUBE_VERSION" ]; then
  set -- "$@" --kube-version "$RKC_KUBE_VERSION"
fi
exec "$RKC_HELM" "$@"
`;

/** What makes kustomize render charts. Disposal removes the charts that it downloaded. */
export interface GuardedHelm extends AsyncDisposable {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** @param kubeVersion for the charts that name none; null leaves helm's default */
export async function guardedHelm(
  helm: string,
  env: NodeJS.ProcessEnv,
  kubeVersion: string | null,
): Promise<GuardedHelm> {
  // The temporary folder may be mounted noexec.
  const command = await writeGuard(tmpdir()).catch(() => writeGuard(cacheDir(env)));
  const folder = dirname(command);
  return {
    args: ['--enable-helm', '--helm-command', command],
    env: {
      ...env,
      // kustomize makes Helm's configuration folder here, unless the kustomization names one.
      TMPDIR: folder,
      RKC_FOLDER: folder,
      RKC_HELM: resolve(helm),
      RKC_CONFIG_HOME: env.HELM_CONFIG_HOME ?? '',
      RKC_KUBE_VERSION: kubeVersion ?? '',
    },
    async [Symbol.asyncDispose]() {
      await removeDownloads((await readTextOrNull(join(folder, 'created'))) ?? '');
      await rm(folder, { recursive: true, force: true });
    },
  };
}

async function writeGuard(parent: string): Promise<string> {
  await mkdir(parent, { recursive: true });
  const folder = await mkdtemp(join(resolve(parent), 'rkc-kustomize-'));
  const command = join(folder, 'helm');
  await writeFile(command, guard, { mode: 0o700 });
  await access(command, constants.X_OK).catch(async (error: unknown) => {
    await rm(folder, { recursive: true, force: true });
    throw error;
  });
  return command;
}

/** Removes the charts that did not exist before, and then their new parents where those are empty. */
async function removeDownloads(log: string): Promise<void> {
  const created = [...log.matchAll(/(chart|parent)\0(\/[^\0]*)\0/g)];
  const paths = (kind: string) =>
    created.flatMap(([, one, path = '']) => (one === kind ? path : []));
  // Through a missing folder, a name such as `..` would lead to one that was there.
  for (const path of paths('chart').filter((one) => !/\/\.{0,2}$/.test(one))) {
    await rm(path, { recursive: true, force: true });
  }
  for (const path of paths('parent').toSorted((a, b) => b.length - a.length))
    await rmdir(path).catch(() => {});
}
