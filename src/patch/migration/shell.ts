/** The Bash functions that the steps of a migration call. */

import { shellWord } from '../../model/text/shell-word.ts';
import { passwordInShell } from '../../remedy/forms.ts';
import { type FileSetting, likelyFileName } from '../../source/server/likely.ts';
import type { ServerChange, Side } from './servers.ts';

export const maxWaitSeconds = 600;

/** Servers with the same text here can share one set of functions. */
export function accessLines({ before, after }: ServerChange): readonly string[] {
  const { container, cli, port, needsHost } = before.facts;
  const passwords = new Set([before, after].flatMap(({ facts }) => passwordInShell(facts) ?? []));
  const candidates = [...passwords, '$typed'].map((one) => `"${one}"`).join(' ');
  return [
    `in_pod() { local pod=$1; shift; kube exec "$pod" -c ${container} -- "$@"; }`,
    `to_pod() { local pod=$1; shift; kube exec -i "$pod" -c ${container} -- "$@"; }`,
    'cli() {',
    '  local pod=$1; shift',
    String.raw`  printf '%s\n' "$password" | to_pod "$pod" sh -c '`,
    '    IFS= read -r typed',
    `    ask() { ${cli}${needsHost ? ' -h "$HOSTNAME"' : ''} -p ${port} "$@"; }`,
    `    for one in ${candidates}; do`,
    '      case $(ask ping 2>&1) in *NOAUTH*) export REDISCLI_AUTH="$one" ;; esac',
    '    done',
    String.raw`    ask "$@"' sh "$@" | tr -d '\r'`,
    '}',
  ];
}

export function kubeLines(namespace: string | null): readonly string[] {
  return [
    `namespace=${namespace === null ? "$(kubectl config view --minify -o jsonpath='{..namespace}')" : shellWord(namespace)}`,
    'context=$(kubectl config current-context)',
    '[ -n "$namespace" ] || namespace=default',
    'kube() { kubectl --context "$context" -n "$namespace" "$@"; }',
  ];
}

/** Pods are found by their owner, because a selector may match another workload's pods too. */
export function functionLines(
  servers: readonly [ServerChange, ...ServerChange[]],
  namespace: string | null,
): readonly string[] {
  const owners = servers
    .flatMap(({ before, after }) => [before, after])
    .map(({ facts: { workload } }) =>
      workload.kind === 'Deployment'
        ? `ReplicaSet/${workload.name}-[a-z0-9]+`
        : `${workload.kind}/${workload.name}`,
    );
  const owner = '{.metadata.ownerReferences[0].kind}/{.metadata.ownerReferences[0].name}';
  return [
    ...kubeLines(namespace),
    'password= copy=',
    'has_copy() { [ -n "$copy" ] && [ -s "$copy"/*.rdb ] || { echo "the variable copy names no copy"; return 1; }; }',
    'pods() {',
    '  kube get pods --field-selector status.phase=Running \\',
    String.raw`    -o jsonpath='{range .items[*]}{.metadata.name} ${owner}{"\n"}{end}' |`,
    `    grep -E ' (${[...new Set(owners)].join('|')})$' | cut -d ' ' -f 1 | grep .`,
    '}',
    ...accessLines(servers[0]),
    'each() {',
    '  local all pod action=$1; shift',
    '  all=$(pods) || { echo "no pod runs" >&2; return 1; }',
    '  for pod in $all; do "$action" "$pod" "$@" || return; done',
    '}',
    'shows() {',
    '  local info line; info=$(cli "$1" info); shift',
    '  for line in "$@"; do echo "$info" | grep -xE "$line" >/dev/null || return; done',
    '}',
    'await() {',
    `  local end=$((SECONDS + ${maxWaitSeconds}))`,
    '  until "$@" 2>/dev/null; do [ $SECONDS -lt $end ] || { echo "timed out: $*"; return 1; }; sleep 1; done',
    '}',
    'setting() { cli "$1" config get "$2" | sed -n 2p | grep . || echo "$3"; }',
    'count() {',
    '  cli "$1" info | awk -F "[:=,]" \'',
    '    /^db[0-9]+:/ { print $1 ": " $3 - $5 " keys without an expiry" }',
    '    /^number_of_functions/ { print $2 " functions" }',
    "    /^loading:0/ { loaded = 1 } END { exit 1 - loaded }'",
    '}',
  ];
}

/** The data folder of the pod `$1`. The manifests count only where the server refuses CONFIG. */
export function folderWord({ facts }: Side): string {
  return `$(setting "$1" dir ${facts.data?.folder ?? '.'})`;
}

export function pathWord(side: Side, name: FileSetting): string {
  const declared = shellWord(likelyFileName(side.server, name));
  return `"${folderWord(side)}/$(setting "$1" ${name} ${declared})"`;
}
