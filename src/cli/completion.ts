// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are shell scripts
import { clientNames } from '../model/client/library.ts';
import {
  type CommandSpec,
  commandNames,
  commands,
  type FlagSpec,
  needsValue,
  type Shell,
} from './commands.ts';
import { explainedIds } from './explain-command.ts';

const program = 'redis-k8s-chaos';
const functionName = '_redis_k8s_chaos';
const specs = commandNames.map((name) => ({ name, ...commands[name] }));

/** `completion SHELL`: a script made from the table that the arguments are parsed by. */
export function completionScript(shell: Shell): string {
  return `${{ bash, zsh, fish }[shell]().join('\n')}\n`;
}

/** What may stand in a place: one of some words, a path, or text that cannot be completed. */
type Values = readonly string[] | 'path' | 'text';

/** Not the flag's `choices`, because it also takes a version. */
const clientValues = [
  ...[...clientNames, 'all'].flatMap((name) => [name, `${name}:tuned`]),
  'none',
];

function valuesOf({ choices, placeholder, plan }: FlagSpec): Values {
  if (plan === 'clients') return clientValues;
  return choices ?? (/^(PATH|FILE|DIR|CHART)$/.test(placeholder ?? '') ? 'path' : 'text');
}

function operandValues({ operands: [first] }: CommandSpec): Values {
  if (first === undefined) return 'text';
  if (first.name === 'ID') return explainedIds();
  return first.choices ?? (/DIR|\.yaml|BASE/.test(first.name) ? 'path' : 'text');
}

const spellings = ({ name, alias }: FlagSpec) => [`--${name}`, ...(alias ? [alias] : [])];
const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

function bash(): string[] {
  const offer = (values: Values) =>
    values === 'path' ? 'paths=1' : values === 'text' ? ':' : `words=${quoted(values.join(' '))}`;
  return [
    `${functionName}() {`,
    '  local word=$2 previous=$3 command=${COMP_WORDS[1]} words= paths= head=',
    '  # Bash splits --flag=value into three words.',
    '  [[ $previous == = ]] && previous=${COMP_WORDS[COMP_CWORD-2]}',
    '  [[ $word == = ]] && word=',
    '  # It splits NAME:tuned too, and completes only what follows the colon.',
    '  local colon=$COMP_CWORD',
    '  [[ ${COMP_WORDS[colon]} == : ]] || colon=$((colon - 1))',
    '  if [[ $colon -gt 2 && ${COMP_WORDS[colon]} == : ]]; then',
    '    head=${COMP_WORDS[colon-1]}: previous=${COMP_WORDS[colon-2]} word=${word#:}',
    '    [[ $previous == = ]] && previous=${COMP_WORDS[colon-3]}',
    '  fi',
    '  [[ $command == -* ]] && command=run',
    '  if [[ $COMP_CWORD == 1 && $word != -* ]]; then',
    `    ${offer(commandNames)}`,
    '  else',
    '    case "$command $previous $word" in',
    ...specs.flatMap(({ name, ...spec }) => [
      ...spec.flags.filter(needsValue).map((flag) => {
        const patterns = spellings(flag).map((label) => `'${name} ${label} '*`);
        return `      ${patterns.join(' | ')}) ${offer(valuesOf(flag))} ;;`;
      }),
      `      '${name} '*' -'*) ${offer([...spec.flags.map((flag) => `--${flag.name}`), '--help'])} ;;`,
      `      '${name} '*) ${offer(operandValues(spec))} ;;`,
    ]),
    '    esac',
    '  fi',
    '  COMPREPLY=($(compgen -W "$words" -- "$head$word"))',
    '  COMPREPLY=("${COMPREPLY[@]#"$head"}")',
    '  # Bash 3 has no compopt.',
    '  [[ $paths ]] || compopt +o default 2>/dev/null',
    '  return 0',
    '}',
    `complete -o default -F ${functionName} ${program}`,
  ];
}

function zsh(): string[] {
  const action = (values: Values) =>
    values === 'path'
      ? '_files'
      : values === 'text'
        ? ' '
        : `(${values.join(' ').replaceAll(':', '\\:')})`;
  const flagSpecs = (flag: FlagSpec) => {
    const description = `[${flag.description.replaceAll(/[\\[\]]/g, '\\$&')}]`;
    return spellings(flag).map((label) =>
      needsValue(flag)
        ? `*${label}${label.startsWith('--') ? '=' : ''}${description}:value:${action(valuesOf(flag))}`
        : `${label}${description}`,
    );
  };
  return [
    `#compdef ${program}`,
    `${functionName}() {`,
    '  local command=$words[2]',
    '  if [[ $command == -* ]]; then',
    '    command=run',
    '  elif (( CURRENT == 2 )); then',
    `    local -a names=(${specs.map(({ name, summary }) => quoted(`${name}:${summary}`)).join(' ')})`,
    '    _describe command names',
    '    return',
    '  else',
    '    shift words',
    '    (( CURRENT-- ))',
    '  fi',
    '  case $command in',
    ...specs.map(({ name, ...spec }) => {
      const operands =
        spec.operands.length > 0 ? [`*:argument:${action(operandValues(spec))}`] : [];
      const all = [...spec.flags.flatMap(flagSpecs), '--help[explain the command]', ...operands];
      return `    ${name}) _arguments ${all.map(quoted).join(' \\\n      ')} ;;`;
    }),
    '  esac',
    '}',
    '# Loaded from fpath, or sourced.',
    `if [[ $funcstack[1] == _${program} ]]; then ${functionName} "$@"; else compdef ${functionName} ${program}; fi`,
  ];
}

function fish(): string[] {
  const text = (words: string) => `'${words.replaceAll(/[\\']/g, '\\$&')}'`;
  const offer = (values: Values) =>
    values === 'path' ? '-F' : values === 'text' ? '-f' : `-f -a ${text(values.join(' '))}`;
  const complete = `complete -c ${program}`;
  return [
    `function ${functionName}_is`,
    '  set -l words (commandline -opc)',
    "  string match -q -- '-*' $words[2] (test (count $words) = 1; and commandline -ct); and set words[2] run",
    '  test "$words[2]" = "$argv[1]"',
    'end',
    ...specs.flatMap(({ name, ...spec }) => {
      const within = `${complete} -n '${functionName}_is ${name}'`;
      return [
        `${complete} -n '${functionName}_is ""' -f -a ${name} -d ${text(spec.summary)}`,
        `${within} ${offer(operandValues(spec))}`,
        `${within} -l help -d 'explain the command'`,
        ...spec.flags.map((flag) => {
          const labels = spellings(flag).map((label) =>
            label.startsWith('--') ? `-l ${label.slice(2)}` : `-s ${label.slice(1)}`,
          );
          const value = needsValue(flag) ? ` -r ${offer(valuesOf(flag))}` : '';
          return `${within} ${labels.join(' ')}${value} -d ${text(flag.description)}`;
        }),
      ];
    }),
  ];
}
