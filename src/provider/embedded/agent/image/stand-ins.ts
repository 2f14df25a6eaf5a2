import { bitnamiModuleDirective } from '../../../../expectations/image-modules.ts';
import { unresolvedHostText } from '../../../../expectations/start-refusals.ts';
import { defaultsOnlyIn, writableFolder } from '../../../../redis/changed-defaults.ts';
import { hasTrait, knows } from '../../../../redis/versions.ts';
import { failurePipe } from './busybox.ts';
import type { Match } from './image-match.ts';
import { type StandIn, youngerCommands } from './refusals.ts';
import { optOutsFor, type YoungerOptions } from './younger-options.ts';

/** Wrappers that let a local program take the place of one in a public image. */

/**
 * Plays tini, which the host may lack: runs its arguments as a child, forwards signals to that child
 * alone, reaps orphans, and ends with the child's status. Like tini, it exits with 1 if it may not
 * signal the child. Unlike below tini, the child starts with SIGINT and SIGQUIT ignored.
 */
export const initProcess = `#!/bin/sh
exec 3<&0
"$@" <&3 3<&- &
for name in HUP INT QUIT USR1 USR2 TERM; do
  trap "forwarded=1; kill -s $name $! || [ ! -e /proc/$! ] || exit 1" $name
done
while :; do
  forwarded=
  wait $! 2>/dev/null
  status=$?
  # A trapped signal also ends the wait, with a status above 128.
  [ "$forwarded" ] && [ $status -gt 128 ] || exit $status
done
`;

/**
 * Plays `chown` or `chgrp` without root, where only the id 0 exists and the kernel refuses any other.
 * The real program still runs, so a missing file or a read-only mount fails.
 */
export function keepingOwner(program: string): string {
  return `#!/bin/sh
id=0
for word do
  shift
  case $word in
    --reference*) id= ;;
    -*) ;;
    *) word=\${id:-$word} id= ;;
  esac
  set -- "$@" "$word"
done
PATH=/usr/bin:/bin exec ${program} "$@"
`;
}

/**
 * Lets a local program play the server of a public image. Those images are built with protected
 * mode off (docker-library/redis patches the source), while other builds refuse clients from other
 * pods unless configured otherwise. An older server also stops at options that came after it. They
 * are removed from the arguments and from the configuration, which is read from standard input if
 * its file cannot be written. So are the lines that load the modules of Bitnami's image.
 * @param image the build of Bitnami's keeps protected mode on, and before Redis 7 any `bind` turns it off
 */
export function localServer(
  program: string,
  { leftOut, renamed, optOuts = [] }: YoungerOptions,
  image: Partial<Pick<Match, 'bitnami' | 'version'>> = {},
  beforeSentinel = '',
): string {
  const isProtected = image.bitnami === true;
  const version = image.version ?? null;
  const hasModules = image.bitnami && hasTrait({ family: 'redis', version }, 'image-has-modules');
  const afterBind = `[ -f "$1" ] && grep -qiE '^[[:space:]]*bind[[:space:]]' "$1" && set -- "$@" --protected-mode no\n`;
  return `#!/bin/sh
${Number.parseInt(image.version ?? '', 10) < 7 ? afterBind : ''}case "$*" in
  -v|--version|-h|--help|--test-memory*|--check-system) exec ${program} "$@" ;;
  ${isProtected ? '*' : '*--protected-mode*|*--sentinel*'}) ;;
  *) if ! { [ -f "$1" ] && grep -qiE '^[[:space:]]*protected-mode[[:space:]]' "$1"; }; then
       set -- "$@" --protected-mode no
     fi ;;
esac
${optOuts.map((words) => `set -- "$@" ${words}\n`).join('')}${hasModules ? withoutModules : ''}${leftOut.length === 0 ? '' : withoutYounger(program, leftOut, renamed)}${beforeSentinel && `case " $* " in *' --sentinel '*) ${beforeSentinel} ;; esac\n`}exec ${program} "$@"
`;
}

/** Bitnami's chart copies its configuration to a writable folder, and passes it with `--include`. */
const withoutModules = `before=--include
for word; do
  line='^[[:space:]]*${bitnamiModuleDirective}([[:space:]]|$)'
  if [ "$before" = --include ] && [ -f "$word" ] && [ -w "$word" ] && grep -qE "$line" "$word"; then
    text=$(grep -vE "$line" "$word")
    printf '%s\\n' "$text" > "$word"
  fi
  before=$word
done
`;

/**
 * A command that reports to the node which unknown directive will stop a Sentinel. The refusal itself
 * does not say that it is a Sentinel's. The invalid port ends a program that accepts the file.
 */
export function sentinelTrial(folder: string, name: string): string {
  const directive = `/^>>> /{N;s/^>>> '\\([^[:space:]]*\\)[[:space:]].*\\nBad directive.*/ignored \\1/p;}`;
  return `[ ! -f "$1" ] || ${folder}/${name} "$@" --port none 2>&1 </dev/null | sed -n "${directive}" >${folder}/${failurePipe}`;
}

/**
 * A command that exits, as a Sentinel before 6.2 does, if a host in its configuration does not resolve.
 * A later Sentinel refuses every host name in the same words, so its own exit would not tell.
 */
export const hostLookups = `for host in $({ [ ! -f "$1" ] || cat "$1"; echo; printf '%s\\n' " $*" | sed 's/ --/\\n/g'; } | tr -d "\\"'" |
  sed -nE 's/^\\s*sentinel\\s+(monitor|known-\\w+)\\s+\\S+\\s+(\\S+)\\s+[0-9]+(\\s.*)?$/\\2/Ip' | grep -vE '^[0-9.]+$|^[0-9a-f]*:.*:'); do
  getent ahosts "$host" >/dev/null || { echo "${unresolvedHostText} $host" >&2; exit 1; }
done`;

/** A command that exits, in the words of Valkey 9.2, if no file can be created beside a writable configuration. */
const folderTrial = `[ ! -f "$1" ] || [ ! -w "$1" ] || { true >"$1.$$" && rm "$1.$$"; } 2>/dev/null ||
  { echo "Sentinel config dir $(dirname "$1") is not writable. Exiting, as the image's version does" >&2; exit 1; }`;

/** The commands that give a local Sentinel the defaults of the image's version. */
export function sentinelDefaults({ named, local, chosen }: StandIn): readonly string[] {
  if (chosen) return [];
  return [
    ...(defaultsOnlyIn(named, local).includes(writableFolder) ? [folderTrial] : []),
    ...optOutsFor('sentinel', named, local).map((words) => `set -- "$@" ${words}`),
  ];
}

function withoutYounger(
  program: string,
  leftOut: readonly string[],
  renamed: YoungerOptions['renamed'],
): string {
  const pairs = Object.entries(renamed);
  const all = [...leftOut, ...pairs.map(([name]) => name)].join('|');
  return `skip=
for word; do
  shift
  case "$word" in
    ${leftOut.map((name) => `--${name}`).join('|')}) skip=1; continue ;;
${pairs.map(([name, old]) => `    --${name}) skip=; word=--${old} ;;\n`).join('')}    --*) skip= ;;
    *) if [ "$skip" ]; then continue; fi ;;
  esac
  set -- "$@" "$word"
done
if [ -f "$1" ] && grep -qiE '^[[:space:]]*(${all})[[:space:]]' "$1"; then
  text=$(sed -E -e '/^[[:space:]]*(${leftOut.join('|')})[[:space:]]/Id' \\
${pairs.map(([name, old]) => `    -e 's/^[[:space:]]*${name}([[:space:]])/${old}\\1/I' \\\n`).join('')}    "$1")
  if [ -w "$1" ]; then
    printf '%s\\n' "$text" > "$1"
  else
    shift
    exec ${program} - "$@" <<CONFIGURATION
$text
CONFIGURATION
  fi
fi
`;
}

/**
 * Lets a local redis-cli play that of another version. Scripts often discard its errors, so what it
 * or the local server does not know is reported to the node. The program then runs as it would have.
 * @param folder holds the program under `name`, and the failure pipe
 * @param help the program's `--help`, which says which flags take a value
 */
export function localCli(folder: string, name: string, help: string, standIn: StandIn): string {
  const commands = youngerCommands(standIn);
  const program = `${folder}/${name}`;
  const flags = [...help.matchAll(/^ {2}(-[\w-]+)( <)?/gm)];
  const listed = (withValue: boolean) =>
    flags.flatMap(([, flag, value]) => (Boolean(value) === withValue ? [flag] : [])).join('|') ||
    '-';
  const report = (what: string) => `echo "${what}" >${folder}/${failurePipe}`;
  const anyCase = (command: string) =>
    command
      .replace(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`)
      .replaceAll(' ', '\\ ');
  return `#!/bin/sh
inspect() {
  while [ $# -gt 0 ]; do
    case $1 in
      --cluster*) return ;;
      ${listed(true)}) [ $# -gt 1 ] || return; shift ;;
      ${listed(false)}) ;;
      -*) case $(${program} "$1" --version --version 2>&1 </dev/null) in
            Unrecognized*) ${report(`flag \${1%%=*}`)} ;;
          esac
          return ;;
      *) break ;;
    esac
    shift
  done
  case "$* " in
${commands.map((command) => `    ${anyCase(`${command} *`)}) ${report(`command ${command}`)} ;;\n`).join('')}  esac
}
inspect "$@"
${passwordVariable(standIn)}
exec ${program} "$@"
`;
}

/** Every client reads REDISCLI_AUTH. Only that of Valkey 9 and later prefers VALKEYCLI_AUTH. */
function passwordVariable({ named, chosen }: StandIn): string {
  if (chosen) return '';
  return knows(named, { valkey: '9.0' })
    ? `[ -z "\${VALKEYCLI_AUTH+set}" ] || export REDISCLI_AUTH="$VALKEYCLI_AUTH"`
    : 'unset VALKEYCLI_AUTH';
}

/**
 * gosu (Debian) and su-exec (Alpine) of redis images before version 8, which users' start scripts
 * call: they become `USER[:GROUP]` and then the program.
 * @param folder where setpriv is available under both names
 */
export function stepDown(folder: string, canBecomeUser: boolean): string {
  const become = `user=\${1%%:*} group=\${1#*:}
shift
exec ${folder}/\${0##*/} --reuid="$user" --regid="$group" --clear-groups "$@"
`;
  return `#!/bin/sh\n${canBecomeUser ? become : 'shift\nexec "$@"\n'}`;
}
