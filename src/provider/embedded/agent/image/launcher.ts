import type { Entrypoint } from './entrypoints.ts';

/**
 * The entry point of an image: its row of `entrypoints.ts` as shell variables, then one launcher
 * that is the same for every image. It is a script in the container and not a step of the kubelet,
 * because users' start scripts call it by name.
 * @param canChangeUser false without root, because there is no second user then
 */
export function launcherScript(entrypoint: Entrypoint, canChangeUser: boolean): string {
  const { server } = entrypoint;
  const settings = {
    program: literal(entrypoint.program),
    accepts: list(entrypoint.accepts),
    leading: list(entrypoint.leadingFlags),
    trailing: variable(entrypoint.trailingWordsFrom),
    private: flag(entrypoint.privateFiles),
    servers: list(server && (server.programs ?? [entrypoint.program])),
    by_path: flag(server?.programs !== undefined),
    user: literal(canChangeUser ? server?.user : undefined),
    hands_over: literal(server?.handsOver),
    confined: flag(server?.confined),
    keep_user: variable(server?.optOut?.user),
    keep_files: variable(server?.optOut?.handOver),
    warns: flag(server?.warnsIfReadOnly),
    banner: literal(server?.banner),
  };
  // The prefix keeps them apart from the container's environment, which an assignment would change.
  const lines = Object.entries(settings).map(([name, value]) => `rkc_${name}=${value}\n`);
  return `#!/bin/sh\n${lines.join('')}${questions}${handOver}${launch}`;
}

const literal = (text = '') => `'${text.replaceAll("'", `'\\''`)}'`;
const list = (words: readonly string[] = []) => literal(words.join(' '));
const flag = (isOn = false) => (isOn ? 'true' : 'false');
const variable = (name?: string) => (name === undefined ? "''" : `"$${name}"`);

/** Shell functions that change nothing. */
const questions = `
# among WORD LIST...
among() (
  wanted=$1
  shift
  for one; do [ "$one" != "$wanted" ] || exit 0; done
  exit 1
)

kind_of() {
  case $1 in
    '') echo empty ;;
    -*) echo option ;;
    *.conf) echo config ;;
    *) if runnable "$1"; then echo command; else echo other; fi ;;
  esac
}

runnable() {
  command -v "$1" >/dev/null || return
  [ -x "$1" ] || [ ! -f "$1" ]
}

# role_of COMMAND ARGUMENT...: data, sentinel or none
role_of() (
  name=$1
  if $rkc_by_path; then
    name=$(command -v "$1")
    name=\${name#"\${0%/*}"/}
  fi
  if ! among "$name" $rkc_servers; then echo none
  elif [ "$name" != "\${name%-sentinel}" ] || among --sentinel "$@"; then echo sentinel
  else echo data
  fi
)

has_capability() {
  setpriv --dump | grep '^Capability bounding set:' | grep -qw "$1"
}

changes_user() {
  [ "$rkc_user" ] && [ -z "$rkc_keep_user" ] && [ "$(id -u)" = 0 ] || return
  ! $rkc_confined || { has_capability setuid && has_capability setgid; }
}
`;

/** Shell functions that give files to the server's user; `$rkc_as` runs a program as that user. */
const handOver = `
# grant r|rw: for each path on standard input
grant() (
  while IFS= read -r path; do
    $rkc_as test -r "$path" && { [ "$1" = r ] || $rkc_as test -w "$path"; } && continue
    bits=$1
    [ ! -d "$path" ] || bits=$1x
    chown "$rkc_user" "$path" || echo "warning: $path could not be given to $rkc_user"
    chmod "u+$bits" "$path" || echo "warning: $path could not be opened to its owner"
  done
)

# dedicated DIRECTORY FUNCTION: whether the function accepts every entry
dedicated() (
  for entry in "$1"/* "$1"/.[!.]* "$1"/..?*; do
    [ -e "$entry" ] || [ -L "$entry" ] || continue
    "$2" "$entry" && continue
    echo "note: $1 also holds \${entry##*/}, so its permissions are left alone"
    exit 1
  done
)
is_data() { [ "$1" != "\${1%.rdb}" ] || { [ "$1" = ./appendonlydir ] && [ -d "$1" ]; }; }
is_config() { [ "\${1##*/}" = "\${rkc_config##*/}" ]; }

# hand_over FIRST-ARGUMENT-OF-THE-SERVER
hand_over() {
  if [ "$rkc_hands_over" = working-dir ]; then
    # What the user owns already is not touched, because it may be on a read-only mount.
    find . ! -user "$rkc_user" -print0 | xargs -0 -r chown "$rkc_user"
    return
  fi
  rkc_config=$1 rkc_access=rw
  if [ "$rkc_role" = data ]; then
    rkc_access=r
    dedicated . is_data && find . | grant rw
  fi
  [ -f "$rkc_config" ] || return 0
  set -- "$(dirname "$rkc_config")" "$rkc_config"
  dedicated "$1" is_config && printf '%s\\n' "$@" | grant $rkc_access
  return 0
}
`;

/** Builds the whole command line, then replaces the shell with it, so that it gets the signals. */
const launch = `
if among "$(kind_of "$1")" $rkc_accepts; then
  rkc_command=$rkc_program
elif [ $# = 0 ]; then
  exit 0
else
  rkc_command=$1
  shift
fi
[ "$rkc_command" != "$rkc_program" ] || set -- $rkc_leading "$@"

rkc_role=$(role_of "$rkc_command" "$@")
rkc_as='' rkc_limits=''
if [ "$rkc_role" != none ]; then
  if changes_user; then
    rkc_as="setpriv --reuid=$rkc_user --regid=$rkc_user --clear-groups"
    [ "$rkc_keep_files" ] || hand_over "$1" || exit
    if $rkc_confined; then
      rkc_kept=-all
      has_capability sys_resource && rkc_kept=-all,+sys_resource
      rkc_limits=--no-new-privs
      for rkc_set in inh-caps ambient-caps bounding-set; do
        rkc_limits="$rkc_limits --$rkc_set=$rkc_kept"
      done
    fi
  fi
  if $rkc_warns && ! $rkc_as test -w .; then
    echo "warning: the server cannot write to $PWD, so it cannot save its data" >&2
  fi
  [ "$rkc_role" = data ] && [ "$rkc_banner" ] && echo "$rkc_banner"
fi

$rkc_private && [ "$(umask)" = 0022 ] && umask 0077
exec $rkc_as $rkc_limits "$rkc_command" "$@" $rkc_trailing
`;
