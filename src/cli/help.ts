import { faultTable } from '../fault/catalogue.ts';
import { assertFields } from '../plan/assert-fields.ts';
import { faultFields } from '../plan/fault-fields.ts';
import { providerFields } from '../plan/provider-fields.ts';
import { setupFields } from '../plan/setup-fields.ts';
import { workloadFields } from '../plan/workload-fields.ts';
import {
  type CommandName,
  type CommandSpec,
  commandNames,
  commands,
  type FlagSpec,
} from './commands.ts';

const width = 100;

/** Styles the title of a section. */
type Heading = (text: string) => string;

/** What each example does, and its flags. They hold for `run` and `plan` alike. */
export const examples: readonly (readonly [string, string])[] = [
  ['Delete a master of the shipped Redis Cluster, without Docker', '--provider embedded'],
  ['Test your own manifests on kind', '--provider kind --manifests k8s/'],
  ['Test a Helm chart', '--provider kind --chart charts/redis --values prod.yaml'],
  [
    'Partition a Sentinel master three times',
    '--topology sentinel --fault partition --failovers 3',
  ],
  ['Fail on a write outage over 10 s or any lost write', '--outage-budget 10s --loss strict'],
];

/** The topics of the plan's flags, in the order of the help. Any other flag is general. */
const topics: readonly (readonly [string, object])[] = [
  ['Where it runs', providerFields],
  ['Redis under test', setupFields],
  ['Fault injection', faultFields],
  ['Load', workloadFields],
  ['Pass criteria', assertFields],
];
const generalTopic = 'Output and general';

function topicOf({ plan }: FlagSpec): string {
  return topics.find(([, fields]) => plan !== null && plan in fields)?.[0] ?? generalTopic;
}

/**
 * What `help`, `--help` and `COMMAND --help` print; `command` is null for the help of the whole
 * program.
 */
export function helpText(command: CommandName | null, heading: Heading = (text) => text): string {
  return command === null ? programHelp() : commandHelp(command, commands[command], heading);
}

function programHelp(): string {
  const rows = commandNames.map((name): [string, string] => [
    usage(name, commands[name]),
    commands[name].summary,
  ]);
  return [
    'redis-k8s-chaos: does my Redis on Kubernetes survive losing its master, and does anybody',
    'lose a write?',
    '',
    'Usage: redis-k8s-chaos COMMAND [FLAGS]',
    '',
    ...table(rows),
    '',
    'Flags of a command: redis-k8s-chaos help COMMAND. Version: --version.',
    '',
    'Exit codes: 0 pass, 1 fail, 2 inconclusive, 3 infrastructure error, 64 usage or plan error,',
    '130 interrupted (after healing).',
    '',
  ].join('\n');
}

function commandHelp(name: CommandName, spec: CommandSpec, heading: Heading): string {
  const section = (title: string, lines: readonly string[]) => ['', heading(`${title}:`), ...lines];
  const takesPlan = name === 'run' || name === 'plan';
  const flags = spec.flags.length > 0 ? ' [FLAGS]' : '';
  const choices = spec.operands.flatMap(({ name: operand, choices: words }) =>
    words ? [`${operand}: ${words.join(', ')}`] : [],
  );
  return [
    `Usage: redis-k8s-chaos ${usage(name, spec)}${flags}`,
    '',
    ...wrap(`${spec.summary.charAt(0).toUpperCase()}${spec.summary.slice(1)}.`, width),
    ...choices.flatMap((line) => wrap(line, width)),
    ...(takesPlan
      ? [
          'Flags override the plan file.',
          ...section(
            'Examples',
            examples.flatMap(([what, line]) => [
              `  # ${what}`,
              `  redis-k8s-chaos ${name} ${line}`,
            ]),
          ),
          ...[...topics.map(([title]) => title), generalTopic].flatMap((title) =>
            section(
              title,
              table(spec.flags.filter((flag) => topicOf(flag) === title).map(flagRow)),
            ),
          ),
          ...section('Faults', table(faultTable)),
        ]
      : spec.flags.length > 0
        ? section('Flags', table(spec.flags.map(flagRow)))
        : []),
    '',
  ].join('\n');
}

function usage(name: string, spec: CommandSpec): string {
  const operands = spec.operands.map(({ name: operand, optional, repeated }) =>
    optional ? `[${operand}]` : repeated ? `${operand}…` : operand,
  );
  return [name, ...operands].join(' ');
}

function flagRow(flag: FlagSpec): [string, string] {
  const value = flag.placeholder === null ? '' : ` ${flag.placeholder}`;
  const defaultText =
    flag.defaultText === null || flag.placeholder === null ? '' : ` (default: ${flag.defaultText})`;
  const listedBelow = faultTable.every(([name]) => flag.choices?.includes(name));
  const choices = listedBelow
    ? ': one of the faults below, or none'
    : flag.choices
      ? `: ${flag.choices.join(', ')}`
      : '';
  const alias = flag.alias ? `; also ${flag.alias}` : '';
  return [`--${flag.name}${value}`, `${flag.description}${alias}${choices}${defaultText}`];
}

function table(rows: readonly [string, string][]): string[] {
  const left = Math.max(...rows.map(([term]) => term.length)) + 4;
  return rows.flatMap(([term, text]) =>
    wrap(text, width - left).map(
      (line, index) => `${(index === 0 ? `  ${term}` : '').padEnd(left)}${line}`,
    ),
  );
}

function wrap(text: string, columns: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= columns) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else {
      lines.push(word);
    }
  }
  return lines;
}
