/** What the stand-in for Bitnami's images has besides the programs, and what it lacks. */
import { failurePipe } from './busybox.ts';

/** The functions that the charts' Sentinel mode calls. A local variable is visible to callees. */
export const bitnamiFunctions = `
is_boolean_yes() { [[ \${1-} == @(1|[Yy][Ee][Ss]|[Tt][Rr][Uu][Ee]) ]]; }

# Scripts capture the standard output of functions that log.
info() { echo "INFO $*" >&2; }
error() { echo "ERROR $*" >&2; }
debug() { ! is_boolean_yes "\${BITNAMI_DEBUG-}" || echo "DEBUG $*" >&2; }

# retry_while COMMAND [ATTEMPTS] [SECONDS]: a pause follows every failure, the last one too
retry_while() {
  local rkc_words rkc_left=\${2:-12}
  read -ra rkc_words <<<"$1"
  while ((rkc_left-- > 0)); do
    if "\${rkc_words[@]}"; then return 0; fi
    sleep "\${3:-5}"
  done
  return 1
}

# replace_in_file FILE PATTERN TEXT [IS-EXTENDED]: without a rename, which a mounted file refuses
replace_in_file() {
  local text flags=-e mark=$'\\037'
  [[ \${4:-true} != true ]] || flags=-Ee
  text=$(sed $flags "s$mark$2$mark$3\${mark}g" "$1") && printf '%s\\n' "$text" >"$1"
}

# A script may ignore the failure, and then takes a branch that it would not take in the image.
command_not_found_handle() {
  echo "$1: command not found" >&2
  echo "missing $1" >/usr/local/libexec/image/${failurePipe}
  return 127
}
`;

/** The libraries load each other in the image, so each has all the functions. */
export const bitnamiFiles: Readonly<Record<string, string>> = Object.fromEntries(
  ['os', 'log', 'validations', 'file'].map((name) => [
    `/opt/bitnami/scripts/lib${name}.sh`,
    bitnamiFunctions,
  ]),
);

/** A call of another function of those libraries. One that is not listed shows only in a run. */
const otherCall =
  /(?:^|[;&|!{]|\$\(|\b(?:if|then|else|do|while|until) )[ \t]*(warn|log|stderr_print|debug_execute|am_i_root|(?:user|group)_exists|ensure_(?:user|group|dir)_exists|get_total_(?:memory|cpus)|generate_random_string|is_(?:int|positive_int|dir_empty|(?:empty|yes_no|true_false)_value)|validate_(?:port|ipv4)|remove_in_file|replace_in_file_multiline|append_file_after_last_match|wait_for_log_entry)(?=[ ;)]|$)/gm;

/** The first function that the scripts take from the libraries and that the stand-in lacks. */
export function missingFunction(scripts: string): string | undefined {
  if (!Object.keys(bitnamiFiles).some((path) => scripts.includes(path))) return undefined;
  return [...scripts.matchAll(otherCall)]
    .map(([, name]) => name)
    .find((name) => !new RegExp(`\\b${name} *\\(\\)|function +${name}\\b`).test(scripts));
}

/** The paths in a text that lie in the image's own folders, apart from the libraries. */
export function bitnamiPaths(text: string): readonly string[] {
  const paths = text.match(/(?<![\w./})])(?:\/opt)?\/bitnami\/[\w./-]*\w/g) ?? [];
  return paths.filter((path) => !(path in bitnamiFiles));
}

export function isMounted(path: string, mounts: readonly { mountPath?: unknown }[]): boolean {
  return mounts.some(({ mountPath }) =>
    `${path}/`.startsWith(`${String(mountPath).replace(/\/$/, '')}/`),
  );
}

/** The command or file that a failed container missed and that the image may have. */
export function missingInLog(
  log: string,
  mounts: readonly { mountPath: string }[],
): string | undefined {
  const failures = log.split('\n').filter((line) => /no such file/i.test(line));
  return (
    /: ([\w-]+): (?:command )?not found/.exec(log)?.[1] ??
    bitnamiPaths(failures.join('\n')).find((path) => !isMounted(path, mounts))
  );
}

export function needsImageText(what: string): string {
  return `the container needs ${what}, which the embedded provider's stand-in for Bitnami's image lacks; run with --provider kind`;
}
