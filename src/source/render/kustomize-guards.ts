import {
  access,
  constants,
  mkdir,
  mkdtemp,
  realpath,
  rm,
  rmdir,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { areSchemasConfined } from '../../kube/helm/schema-references.ts';
import { readTextOrNull } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { cacheDir } from '../../platform/state-dir.ts';

/**
 * Shell functions that keep a chart in the roots, or in kustomize's clone of a remote base. Helm
 * reads every file of a chart, through links too, and templates can print them.
 */
const chartConfinement = `
outside() {
  printf '%s leads outside the repository (without Git, the working folder); keep charts and their files inside it\\n' "$1" >&2
  exit 1
}
# Sets $real for a path whose end may be missing. It fails for a broken link.
resolve() {
  real=$1 missing=
  case $real in /*) ;; *) real=$PWD/$real ;; esac
  while [ -n "$real" ] && [ ! -e "$real" ]; do
    [ ! -L "$real" ] || return
    missing=/\${real##*/}$missing real=\${real%/*}
  done
  # The dot protects a line break at the end of a name.
  real=$(if [ -d "$real/" ]; then cd -P "$real/" && pwd -P; else readlink -f "$real"; fi && echo .) || return
  real=\${real%??}
  real=\${real%/}$missing
}
confine() {
  resolve "$1" || refuse "the broken link $1"
  case $real/ in
    */.[gG][iI][tT]/*) outside "$1" ;;
    "$RKC_FOLDER"/kustomize-[0-9]*) return ;;
    "$RKC_FOLDER"/*) outside "$1" ;;
  esac
  target=$real
  for root in "$RKC_FOLDER"/root-*; do
    resolve "$root" || continue
    root=$real
    case $target/ in "$root"/*) ;; *) continue ;; esac
    # A root may contain the user's settings, where a download would configure Git or Helm.
    for settings in "\${HOME:+$HOME/.config}" "\${HOME:+$HOME/.local}" "$XDG_CONFIG_HOME" "$XDG_DATA_HOME" "$RKC_CONFIG_HOME"; do
      [ -n "$settings" ] && resolve "$settings" || continue
      case $root/ in "$real"/?*) continue ;; esac
      case $target/ in "$real"/*) refuse "your settings in $1" ;; esac
    done
    real=$target
    return
  done
  outside "$1"
}
walked=// may_have_schema= has_git= repeats_folder=
confine_tree() {
  confine "$1"
  case $walked in *"/$real//"*) [ ! -d "$real" ] || repeats_folder=yes; return ;; esac
  walked=$walked/$real//
  confine_links "$real"
}
confine_links() {
  for entry in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    case $entry in */values.schema.json | *.tgz) may_have_schema=yes ;; esac
    case $entry in */.git) has_git=yes; continue ;; esac
    if [ -L "$entry" ]; then confine_tree "$entry"
    elif [ -d "$entry" ]; then confine_links "$entry"
    fi
  done
}
`;

/**
 * The helm that kustomize calls. kustomize passes a kustomization's text on unchecked: a release
 * named `--post-renderer=./program` runs that program, and so do the plugins and credential helpers
 * in `helmGlobals.configHome`. A remote base can do the same, so the check is made here, on each
 * call. Helm reads the path of a values file as CSV, where a comma would begin another path.
 *
 * A chart that reaches a `.git` is rendered from a copy without it.
 *
 * A chart unpacks under the name in its Chart.yaml, whatever was asked for. So it is unpacked in our
 * folder, and each path is noted before it appears in the user's.
 */
const helmGuard = `#!/bin/sh
PATH=$RKC_PATH
refuse() {
  printf 'a kustomization may not pass %s to helm\\n' "$1" >&2
  exit 1
}
${chartConfinement}
option= untar_dir= has_version= chart=
for word do
  if [ -z "$option" ]; then
    case $word in
      --untardir | --repo | --version | --namespace | --name-template | --release-name | -f | --values | --api-versions | --kube-version) option=$word ;;
      -c | --short | --untar | --devel | --debug | --generate-name | --include-crds | --skip-tests | --no-hooks) ;;
      -*) refuse "$word" ;;
      *) chart=$word ;;
    esac
    continue
  fi
  case $word in -*) refuse "$word" ;; esac
  case $option in
    --name-template) case $word in *'{{'*env* | *'{{'*getHostByName*) refuse 'this nameTemplate' ;; esac ;;
    -f | --values) case $word in *,* | *'\n'* | *'\r'*) refuse "the values file $word" ;; esac ;;
    --untardir) untar_dir=$word ;;
    --kube-version) has_version=yes ;;
  esac
  option=
done
[ -z "$option" ] || refuse "$option without a value"
case $HELM_CONFIG_HOME in
  "$RKC_FOLDER"/*) ;;
  *) export HELM_CONFIG_HOME="$RKC_CONFIG_HOME" HELM_CACHE_HOME="$RKC_FOLDER/cache" HELM_DATA_HOME="$RKC_FOLDER/data" ;;
esac
if [ "$1" = template ] && [ -z "$has_version" ] && [ -n "$RKC_KUBE_VERSION" ]; then
  set -- "$@" --kube-version "$RKC_KUBE_VERSION"
fi
if [ "$1" = template ]; then
  confine_tree "$chart"
  if [ -n "$has_git" ]; then
    # The copy follows links, so a loop would fill the disk.
    [ -z "$repeats_folder" ] || refuse 'a chart that has .git and reaches a folder twice by links'
    copy=$RKC_FOLDER/chart-$$
    mkdir "$copy" && (cd "$chart" && tar -chf "$copy.tar" --exclude=.git .) && tar -xf "$copy.tar" -C "$copy" || exit
    chmod -R u+w "$copy"
    for word do
      shift
      [ "$word" != "$chart" ] || word=$copy
      set -- "$@" "$word"
    done
  fi
  [ -d "$chart" ] || may_have_schema=yes
  [ -z "$RKC_SKIPS_SCHEMA" ] || [ -z "$may_have_schema" ] || set -- "$@" --skip-schema-validation
fi
[ "$1" = pull ] || exec "$RKC_HELM" "$@"

case $untar_dir in '' | [!/]* | */.. | */../*) refuse "the folder $untar_dir" ;; esac
confine "$untar_dir"
"$RKC_HELM" "$@" --untardir "$RKC_FOLDER/pulled-$$" || exit
path=$untar_dir
while [ -n "$path" ] && [ ! -e "$path" ]; do
  printf 'parent\\0%s\\0' "$path" >> "$RKC_FOLDER/created"
  path=\${path%/*}
done
for chart in "$RKC_FOLDER/pulled-$$"/*; do
  path=$untar_dir/\${chart##*/}
  if [ -e "$chart" ] && [ ! -e "$path" ] && [ ! -L "$path" ]; then
    confine "$path"
    printf 'chart\\0%s\\0' "$path" >> "$RKC_FOLDER/created" && mkdir -p "$untar_dir" && mv "$chart" "$path" || exit
  fi
done
`;

/** The git that kustomize calls. A base with `?ref=--upload-pack=./program` would run that program. */
const gitGuard = `#!/bin/sh
PATH=$RKC_PATH
for word do
  case $word in
    --depth=1 | --init | --recursive | -- | --end-of-options) ;;
    -*) printf 'a kustomization may not pass %s to git\\n' "$word" >&2; exit 1 ;;
  esac
done
exec "$RKC_GIT" "$@"
`;

/** What makes kustomize call our helm and git. Disposal removes the charts that it downloaded. */
export interface KustomizeGuards extends AsyncDisposable {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/**
 * @param kubeVersion for the charts that name none; null leaves helm's default
 * @param roots the absolute folders in which charts may be read and downloaded
 */
export async function kustomizeGuards(
  env: NodeJS.ProcessEnv,
  kubeVersion: string | null,
  roots: readonly string[],
): Promise<KustomizeGuards> {
  const [helm, git] = await Promise.all([findOnPath('helm', env), findOnPath('git', env)]);
  const scripts = { ...(helm && { helm: helmGuard }), ...(git && { git: gitGuard }) };
  // The temporary folder may be mounted noexec.
  const folder = await writeScripts(tmpdir(), scripts).catch(() =>
    writeScripts(cacheDir(env), scripts),
  );
  // Pass the roots as symlinks, because a path may contain any separator.
  for (const [index, root] of roots.entries()) await symlink(root, join(folder, `root-${index}`));
  return {
    args: helm === null ? [] : ['--enable-helm', '--helm-command', join(folder, 'helm')],
    env: {
      ...env,
      PATH: env.PATH ? `${folder}${delimiter}${env.PATH}` : folder,
      // kustomize makes Helm's configuration folder here, unless the kustomization names one.
      TMPDIR: folder,
      // A base may be a partial clone in the checkout, whose configuration names what fetches for it.
      GIT_NO_LAZY_FETCH: '1',
      RKC_FOLDER: folder,
      RKC_PATH: env.PATH,
      ...(helm && { RKC_HELM: resolve(helm) }),
      ...(git && { RKC_GIT: resolve(git) }),
      RKC_CONFIG_HOME: env.HELM_CONFIG_HOME ?? '',
      RKC_KUBE_VERSION: kubeVersion ?? '',
      RKC_SKIPS_SCHEMA: areSchemasConfined() ? 'yes' : '',
    },
    async [Symbol.asyncDispose]() {
      await removeDownloads((await readTextOrNull(join(folder, 'created'))) ?? '');
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** @returns a new folder in `parent` that has the scripts */
async function writeScripts(
  parent: string,
  scripts: Readonly<Record<string, string>>,
): Promise<string> {
  await mkdir(parent, { recursive: true });
  const folder = await mkdtemp(join(await realpath(parent), 'rkc-kustomize-'));
  try {
    if (folder.includes(delimiter)) throw new Error(`${folder} cannot be put on PATH`);
    for (const [name, text] of Object.entries(scripts)) {
      await writeFile(join(folder, name), text, { mode: 0o700 });
      await access(join(folder, name), constants.X_OK);
    }
    return folder;
  } catch (error) {
    await rm(folder, { recursive: true, force: true });
    throw error;
  }
}

/** Removes the charts that did not exist before, and then their new parents where those are empty. */
async function removeDownloads(log: string): Promise<void> {
  const created = [...log.matchAll(/(chart|parent)\0(\/[^\0]*)\0/g)];
  const paths = (kind: string) =>
    created.flatMap(([, one, path = '']) => (one === kind ? path : []));
  for (const path of paths('chart')) await rm(path, { recursive: true, force: true });
  for (const path of paths('parent').toSorted((a, b) => b.length - a.length))
    await rmdir(path).catch(() => {});
}
