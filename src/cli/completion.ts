// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are shell scripts
import { type CommandSpec, commandNames, commands, type FlagSpec, type Shell } from './commands.ts';

const program = 'redis-k8s-chaos';
const functionName = '_redis_k8s_chaos';
const specs = commandNames.map((name) => ({ name, ...commands[name] }));

/** `completion SHELL`: a script made from the table that the arguments are parsed by. */
export function completionScript(shell: Shell): string {
  return `${{ bash, zsh, fish }[shell]().join('\n')}\n`;
}

/** What may stand in a place: one of some words, a path, or text that cannot be completed. */
type Values = readonly string[] | 'path' | 'text';

function valuesOf({ choices, placeholder }: FlagSpec): Values {
  return choices ?? (/^(PATH|FILE|DIR|CHART)$/.test(placeholder ?? '') ? 'path' : 'text');
}

function operandValues({ operands: [first] }: CommandSpec): Values {
  if (first === undefined) return 'text';
  return first.choices ?? (/DIR|\.yaml|BASE/.test(first.name) ? 'path' : 'text');
}

const spellings = ({ name, alias }: FlagSpec) => [`--${name}`, ...(alias ? [alias] : [])];
const needsValue = ({ placeholder }: FlagSpec) => placeholder !== null && placeholder[0] !== '[';
const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;

function bash(): string[] {
  const offer = (values: Values) =>
    values === 'path' ? 'paths=1' : values === 'text' ? ':' : `words=${quoted(values.join(' '))}`;
  return [
    `${functionName}() {`,
    '  local word=$2 previous=$3 command=${COMP_WORDS[1]} words= paths=',
    '  # Bash splits --flag=value into three words.',
    '  [[ $previous == = ]] && previous=${COMP_WORDS[COMP_CWORD-2]}',
    '  [[ $word == = ]] && word=',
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
    '  COMPREPLY=($(compgen -W "$words" -- "$word"))',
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
