import { faultTable } from '../fault/catalogue.ts';
import { assertFields } from '../plan/assert-fields.ts';
import { faultFields } from '../plan/fault-fields.ts';
import { providerFields } from '../plan/provider-fields.ts';
import { setupFields } from '../plan/setup-fields.ts';
import { workloadFields } from '../plan/workload-fields.ts';
import { wrap } from '../report/text/terminal-lines.ts';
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

interface HelpOptions {
  /** Whether a command that has a short help lists every flag. The other commands always do. */
  readonly all?: boolean | undefined;
  readonly heading?: Heading;
}

type Example = readonly [purpose: string, commandArguments: string];

/** What the help shows of a command that has too many flags for two screens. */
interface ShortHelp {
  readonly examples: readonly Example[];
  /** The flags that most users need, in the order of the help. */
  readonly commonFlags: readonly string[];
}

const runExamples: readonly Example[] = [
  ['Delete a master of the shipped Redis Cluster, without Docker', '--provider embedded'],
  ['Test a Helm chart on kind', '--provider kind --chart charts/redis --values prod.yaml'],
  [
    'Partition a master of your manifests, and fail on any lost write',
    '--manifests k8s/ --fault partition --loss strict',
  ],
  [
    'Partition a Sentinel master three times',
    '--topology sentinel --fault partition --failovers 3',
  ],
  ['Fail on a write outage over 10 s', '--outage-budget 10s'],
];
const shortHelpExamples = 3;

const sourceFlags = ['--manifests', '--chart', '--values', '--set'];
const outputFlags = ['--report-dir', '--json'];
const runFlags = [
  ...sourceFlags,
  '--topology',
  '--provider',
  '--fault',
  '--failovers',
  '--rate',
  '--client',
  '--probe',
  '--outage-budget',
  '--loss',
];

export const shortHelps: Readonly<Partial<Record<CommandName, ShortHelp>>> = {
  run: { examples: runExamples, commonFlags: [...runFlags, '--base', ...outputFlags] },
  plan: { examples: runExamples, commonFlags: [...runFlags, ...outputFlags] },
  fix: {
    examples: [
      [
        'Cure a failure, and edit your files once the patch is verified',
        '.github/redis-chaos.yaml --only cure --write',
      ],
      ['Write a patch that cures and hardens a chart', '--chart charts/redis --values prod.yaml'],
      ["Write a patch for lint's findings, without a run", '--manifests k8s/ --lint-only'],
    ],
    commonFlags: [
      '--only',
      '--write',
      '--lint-only',
      ...sourceFlags,
      '--provider',
      '--fault',
      '--rate',
      '--outage-budget',
      '--loss',
      ...outputFlags,
    ],
  },
  suite: {
    examples: [
      ['Run two rows of the suite', '.github/redis-chaos.yaml --only plain-delete,partition'],
      ['Also test the loss of a node and of a zone', '--manifests k8s/ --nodes 7 --zones 3'],
      ['Run the rows that fit into ten minutes', '--manifests k8s/ --budget 10m'],
    ],
    commonFlags: [
      '--only',
      '--budget',
      '--jobs',
      ...sourceFlags,
      '--provider',
      '--nodes',
      '--zones',
      '--claims',
      '--rate',
      ...outputFlags,
    ],
  },
};

/** These commands list every flag, with the common ones first. */
const firstFlags: Readonly<Partial<Record<CommandName, readonly string[]>>> = {
  init: ['--manifests', '--chart', '--values', '--all', '--action'],
  lint: [...sourceFlags, '--fail-on', '--base', '--live', '--json', '--quiet'],
};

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
export function helpText(command: CommandName | null, options: HelpOptions = {}): string {
  return command === null ? programHelp() : commandHelp(command, commands[command], options);
}

const dailyCommands: readonly CommandName[] = ['init', 'lint', 'run', 'fix', 'suite'];

function programHelp(): string {
  const rows = (names: readonly CommandName[]) =>
    table(names.map((name) => [usage(name, commands[name]), commands[name].summary]));
  return [
    'redis-k8s-chaos: does my Redis on Kubernetes survive losing its master, and does anybody',
    'lose a write?',
    '',
    'Usage: redis-k8s-chaos COMMAND [FLAGS]',
    '',
    ...rows(dailyCommands),
    '',
    "PLAN.yaml defaults to the repository's only plan.",
    '',
    'Other commands:',
    ...rows(commandNames.filter((name) => !dailyCommands.includes(name))),
    '',
    'Flags of a command: redis-k8s-chaos help COMMAND. Version: --version.',
    '',
    'Exit codes: 0 pass, 1 fail, 2 inconclusive, 3 infrastructure error, 64 usage or plan error,',
    '130 interrupted (after healing).',
    '',
  ].join('\n');
}

type Section = readonly [title: string, lines: readonly string[]];

function commandHelp(name: CommandName, spec: CommandSpec, options: HelpOptions): string {
  const { all = false, heading = (text) => text } = options;
  const shortHelp = shortHelps[name];
  const flags = spec.flags.length > 0 ? ' [FLAGS]' : '';
  const choices = spec.operands.flatMap(({ name: operand, choices: words }) =>
    words ? [`${operand}: ${words.join(', ')}`] : [],
  );
  const planSections = all ? everyPlanFlag : commonPlanFlags;
  const sections: readonly Section[] = shortHelp
    ? planSections(name, spec, shortHelp)
    : flagSections(spec, firstFlags[name] ?? []);
  const wholeList = spec.flags.some(takesFault) ? 'Every flag and fault' : 'Every flag';
  return [
    `Usage: redis-k8s-chaos ${usage(name, spec)}${flags}`,
    '',
    ...wrap(`${spec.summary.charAt(0).toUpperCase()}${spec.summary.slice(1)}.`, width),
    ...choices.flatMap((line) => wrap(line, width)),
    ...(shortHelp ? ['Flags override the plan file.'] : []),
    ...sections.flatMap(([title, lines]) =>
      lines.length === 0 ? [] : ['', heading(`${title}:`), ...lines],
    ),
    ...(shortHelp && !all ? ['', `${wholeList}: redis-k8s-chaos help ${name} --all`] : []),
    '',
  ].join('\n');
}

function flagSections(spec: CommandSpec, common: readonly string[]): Section[] {
  const first = flagsNamed(spec, common);
  const rows = (flags: readonly FlagSpec[]) => table(flags.map((flag) => flagRow(flag)));
  const others = rows(spec.flags.filter((flag) => !first.includes(flag)));
  return [
    ['Common flags', rows(first)],
    [first.length > 0 ? 'Other flags' : 'Flags', others],
  ];
}

function flagsNamed(spec: CommandSpec, labels: readonly string[]): FlagSpec[] {
  return labels.flatMap((label) => spec.flags.filter(({ name }) => `--${name}` === label));
}

function commonPlanFlags(
  name: CommandName,
  spec: CommandSpec,
  { examples, commonFlags }: ShortHelp,
): Section[] {
  const flags = flagsNamed(spec, commonFlags);
  const someFaults = 'such as process-kill, partition, rolling-restart or node-stop';
  return [
    exampleSection(name, examples.slice(0, shortHelpExamples)),
    ['Common flags', table(flags.map((flag) => flagRow(flag, someFaults)))],
  ];
}

function everyPlanFlag(name: CommandName, spec: CommandSpec, { examples }: ShortHelp): Section[] {
  const ofTopics = [...topics.map(([title]) => title), generalTopic].map((title): Section => {
    const flags = spec.flags.filter((flag) => topicOf(flag) === title);
    return [title, table(flags.map((flag) => flagRow(flag)))];
  });
  const faults = spec.flags.some(takesFault) ? table(faultTable) : [];
  return [exampleSection(name, examples), ...ofTopics, ['Faults', faults]];
}

function exampleSection(name: CommandName, shown: readonly Example[]): Section {
  const lines = shown.flatMap(([what, line]) => [
    `  # ${what}`,
    `  redis-k8s-chaos ${name} ${line}`,
  ]);
  return ['Examples', lines];
}

function usage(name: string, spec: CommandSpec): string {
  const operands = spec.operands.map(({ name: operand, optional, repeated }) =>
    optional ? `[${operand}]` : repeated ? `${operand}…` : operand,
  );
  return [name, ...operands].join(' ');
}

function takesFault(flag: FlagSpec): boolean {
  return faultTable.every(([name]) => flag.choices?.includes(name));
}

/** `faults` stands in for the choices of a flag that takes any fault. */
function flagRow(flag: FlagSpec, faults = 'one of the faults below, or none'): [string, string] {
  const value = flag.placeholder === null ? '' : ` ${flag.placeholder}`;
  const defaultText =
    flag.defaultText === null || flag.placeholder === null ? '' : ` (default: ${flag.defaultText})`;
  const choices = takesFault(flag)
    ? `: ${faults}`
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
