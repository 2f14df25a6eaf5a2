import type { FixRequest } from '../fix/input.ts';
import { parseDurationMs } from '../model/duration.ts';
import { UsageError } from '../model/errors.ts';
import type { TopologyName } from '../model/plan.ts';
import { parseJobs, parseSelection, type SuiteSelection } from '../model/suite.ts';
import { type Part, parsePart, parseSpread, type Spread } from '../model/suite-part.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import { defaultFailOn, type FailOn, parseFailOn } from '../model/verdict/warning.ts';
import { type PlanOption, type PlanSource, readPlanOptions } from '../plan/plan-source.ts';
import type { Address } from '../redis/address.ts';
import {
  type CommandName,
  type CommandSpec,
  commandNames,
  commands,
  type FlagSpec,
  lintLiveFlags,
  needsValue,
  type Shell,
} from './commands.ts';
import { shortHelps } from './help.ts';
import type { TrendInvocation } from './trend-command.ts';

interface Output {
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
}

/** A parsed command line. */
export type Invocation =
  | ({
      readonly command: 'run' | 'plan';
      readonly planPath: string | null;
      readonly flags: PlanSource;
      readonly failOn: FailOn;
      readonly verifyFix: boolean;
      readonly jobs?: number | null;
      readonly spread?: Spread;
      readonly baseRef?: string;
    } & Output)
  | ({
      readonly command: 'lint';
      readonly planPath: string | null;
      readonly flags: PlanSource;
      readonly failOn: FailOn;
      readonly sarif: string | null;
      readonly annotations: boolean;
      readonly live?: true;
      readonly stateOnly?: true;
      readonly serve?: Address;
      readonly baseRef?: string;
    } & Output)
  | ({
      readonly command: 'suite';
      readonly planPath: string | null;
      readonly flags: PlanSource;
      readonly failOn: FailOn;
      readonly part?: Part;
    } & SuiteSelection &
      Output)
  | ({
      readonly command: 'fix';
      readonly baseRef?: string;
      readonly accepted: readonly string[];
    } & FixRequest &
      Output)
  | ({ readonly command: 'check'; readonly reportDir: string; readonly failOn: FailOn } & Output)
  | ({
      readonly command: 'compare';
      readonly base: string;
      readonly head: string;
      readonly thresholdPercent: number;
      readonly markdown: boolean;
      readonly sideBySide: boolean;
      readonly folders: readonly string[];
      readonly reportDir: string | null;
    } & Output)
  | ({
      readonly command: 'merge';
      readonly reportDirs: readonly string[];
      readonly reportDir: string;
      readonly failOn: FailOn;
    } & Output)
  | ({ readonly command: 'clean' | 'doctor' } & Output)
  | ({ readonly command: 'trend' } & TrendInvocation)
  | { readonly command: 'manifests'; readonly topology: TopologyName }
  | { readonly command: 'explain'; readonly id: string }
  | { readonly command: 'schema'; readonly of: 'plan' | 'report' }
  | ({
      readonly command: 'init';
      readonly singleJob: boolean;
      readonly planPath: string | null;
      readonly flags: PlanSource;
      readonly action: string | null;
      readonly snapshot: string | null;
      readonly live: boolean;
      readonly all: boolean;
    } & Output)
  | { readonly command: 'completion'; readonly shell: Shell }
  | { readonly command: 'help'; readonly about: CommandName | null; readonly all?: boolean }
  | { readonly command: 'version' };

/**
 * Parses the arguments after the program's name. Where they start with a flag, the command is
 * `run`.
 * @param rewrite changes the text of a flag before it is read
 * @throws UsageError (exit 64) for an unknown command or flag (naming the closest known one), a
 * missing, invalid or repeated value, and too many or too few operands.
 */
export function parseArguments(
  argv: readonly string[],
  rewrite = (_flag: string, text: string) => text,
): Invocation {
  const [first] = argv;
  if (first === undefined) return { command: 'help', about: null };
  if (first === '--version' || first === '-V') return { command: 'version' };
  if (first === '--help' || first === '-h') return { command: 'help', about: null };
  const command = first.startsWith('-') ? 'run' : commandOf(first);
  const words = first.startsWith('-') ? argv : argv.slice(1);
  if (beforeSeparator(words).some((word) => word === '--help' || word === '-h')) {
    return { command: 'help', about: command, all: beforeSeparator(words).includes('--all') };
  }
  const { operands, flags } = splitWords(command, commands[command], words);
  const texts = [...flags].map(
    ([flag, all]) => [flag, all.map((one) => rewrite(flag, one))] as const,
  );
  return invocation(command, { operands, flags: new Map(texts) });
}

interface Words {
  readonly operands: readonly string[];
  readonly flags: ReadonlyMap<string, readonly string[]>;
}

function commandOf(word: string): CommandName {
  const command = commandNames.find((name) => name === word);
  if (command) return command;
  const hint = /\.ya?ml$/.test(word)
    ? `; did you mean: run ${word}?`
    : didYouMean(word, commandNames);
  throw new UsageError(`unknown command ${word}${hint} (there are: ${commandNames.join(', ')})`);
}

function splitWords(command: CommandName, spec: CommandSpec, words: readonly string[]): Words {
  const operands: string[] = [];
  const flags = new Map<string, string[]>();
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    if (word === '--') {
      operands.push(...words.slice(index + 1));
      break;
    }
    if (!word.startsWith('-') || word === '-') {
      operands.push(word);
      continue;
    }
    const equals = word.indexOf('=');
    const label = equals < 0 ? word : word.slice(0, equals);
    const flag = flagOf(command, spec, label);
    let value = equals < 0 ? null : word.slice(equals + 1);
    if (value === null && flag.placeholder !== null) {
      value = valueAfter(flag, words[index + 1]);
      if (value !== null) index++;
    }
    flags.set(flag.name, [...(flags.get(flag.name) ?? []), value ?? 'true']);
  }
  checkOperands(command, spec, operands);
  return { operands, flags };
}

function flagOf(command: CommandName, spec: CommandSpec, label: string): FlagSpec {
  const flag = spec.flags.find(({ name, alias }) => label === `--${name}` || label === alias);
  if (flag) return flag;
  if (command === 'fix' && commands.run.flags.some(({ name }) => label === `--${name}`)) {
    throw new UsageError(
      `fix does not take ${label}: it patches the files of --manifests or --chart, and verifies them on deployments of its own`,
    );
  }
  const names = spec.flags.map(({ name }) => name);
  // Helm's name for the chart's version is taken by ours.
  const hint = didYouMean(
    label === '--version' ? 'chart-version' : label.replace(/^-+/, ''),
    names,
    '--',
  );
  const help = `redis-k8s-chaos help ${command}${command in shortHelps ? ' --all' : ''}`;
  throw new UsageError(`unknown flag ${label}${hint} (${help} lists them)`);
}

/**
 * The next word, unless it is a flag. `-1` and `-` count as values; whether they are valid is checked
 * later. Null where there is none and none is needed: its placeholder stands in brackets.
 */
function valueAfter(flag: FlagSpec, next: string | undefined): string | null {
  if (next !== undefined && (!next.startsWith('-') || /^-([\d.]|$)/.test(next))) return next;
  if (!needsValue(flag)) return null;
  throw new UsageError(
    `--${flag.name} needs a value: --${flag.name} ${flag.placeholder}${next === undefined ? '' : `, got the flag ${next}`}`,
  );
}

function checkOperands(command: CommandName, spec: CommandSpec, operands: readonly string[]): void {
  const extra = spec.operands.at(-1)?.repeated ? undefined : operands[spec.operands.length];
  if (extra !== undefined) {
    const hint = /\.(ya?ml|json)$/.test(extra)
      ? '; for several manifests, repeat --manifests or put the glob in quotes'
      : '';
    throw new UsageError(`${command}: ${JSON.stringify(extra)} is one argument too many${hint}`);
  }
  for (const [index, { name, optional, choices }] of spec.operands.entries()) {
    const word = operands[index];
    if (word === undefined) {
      if (optional) continue;
      throw new UsageError(`${command} needs ${name}${choices ? `: ${choices.join(', ')}` : ''}`);
    }
    if (choices && !choices.includes(word)) {
      throw new UsageError(
        `${command}: expected one of ${choices.join(', ')}, got ${word}${didYouMean(word, choices)}`,
      );
    }
  }
}

function invocation(command: CommandName, { operands, flags }: Words): Invocation {
  const [first = '', second = ''] = operands;
  const output = {
    json: switchOf(flags, 'json'),
    quiet: switchOf(flags, 'quiet'),
    verbose: switchOf(flags, 'verbose'),
  };
  const base = flags.has('base') && { baseRef: onceOf(flags, 'base', '') };
  const given = (name: string) => (flags.has(name) ? onceOf(flags, name, '') : null);
  const isLinted = command === 'lint' || base !== false;
  const level = onceOf(flags, 'fail-on', defaultFailOn(command === 'lint'));
  const failOn = parseFailOn('--fail-on', level, isLinted);
  switch (command) {
    case 'run':
    case 'plan': {
      if (flags.has('jobs') && !base)
        throw new UsageError('--jobs: a plain run is one job; it is for suite and run --base');
      const [part = null, folder = null] = ['part', 'parts'].map(given);
      const spread = parseSpread('--', { part, folder, counts: switchOf(flags, 'count-parts') });
      if (spread && !base)
        throw new UsageError('a plain run has no parts; they are for suite and run --base');
      return {
        command,
        planPath: operands[0] ?? null,
        flags: planSource(command, flags),
        failOn,
        verifyFix: switchOf(flags, 'verify-fix'),
        ...(flags.has('jobs') && { jobs: parseJobs('--', onceOf(flags, 'jobs', '')) }),
        ...(spread && { spread }),
        ...base,
        ...output,
      };
    }
    case 'lint': {
      const annotations = switchOf(flags, 'annotations');
      if (annotations && output.json) {
        throw new UsageError('--annotations and --json both print the result; give one of them');
      }
      const sarif = flags.has('sarif') ? onceOf(flags, 'sarif', '') : null;
      const source = { planPath: operands[0] ?? null, flags: planSource(command, flags) };
      const live = switchOf(flags, 'live');
      const stray = lintLiveFlags.find(({ name }) => !live && flags.has(name));
      if (stray) throw new UsageError(`--${stray.name}: lint asks a cluster only with --live`);
      if (live && (base || source.planPath !== null)) {
        throw new UsageError('lint --live reads only the cluster; give it no plan and no --base');
      }
      return {
        command,
        ...source,
        failOn,
        sarif,
        annotations,
        ...(live && { live }),
        ...(switchOf(flags, 'state-only') && { stateOnly: true }),
        ...(flags.has('serve') && { serve: serveAddressOf(flags) }),
        ...base,
        ...output,
      };
    }
    case 'fix': {
      const ofPatch = ['only', 'write', 'lint-only'].find((name) => flags.has(name));
      if (base && ofPatch)
        throw new UsageError(
          `fix --base judges your edits and writes no patch; leave out --${ofPatch}`,
        );
      if (!base && flags.has('accept'))
        throw new UsageError('--accept answers an objection of fix --base; add --base REF');
      return {
        command,
        planPath: operands[0] ?? null,
        flags: planSource(command, flags),
        only: flags.has('only')
          ? onceOf(flags, 'only', '')
              .trim()
              .split(/[\s,]+/)
          : null,
        lintOnly: switchOf(flags, 'lint-only'),
        write: switchOf(flags, 'write'),
        accepted: onceOf(flags, 'accept', '')
          .split(/[\s,]+/)
          .filter(Boolean),
        ...base,
        ...output,
      };
    }
    case 'suite': {
      const selection = parseSelection('--', {
        only: given('only'),
        budget: given('budget'),
        jobs: given('jobs'),
      });
      const part = given('part');
      const planPath = operands[0] ?? null;
      return {
        command,
        planPath,
        flags: planSource(command, flags),
        failOn,
        ...selection,
        ...(part !== null && { part: parsePart('--', part) }),
        ...output,
      };
    }
    case 'check':
      return { command, reportDir: first, failOn, ...output };
    case 'compare':
      if (operands.length !== 2 && !switchOf(flags, 'side-by-side'))
        throw new UsageError(
          'compare needs HEAD, and only one; --side-by-side takes any number of suites',
        );
      return {
        command,
        base: first,
        head: second,
        thresholdPercent: thresholdOf(flags),
        markdown: switchOf(flags, 'markdown'),
        sideBySide: switchOf(flags, 'side-by-side'),
        folders: operands,
        reportDir: flags.has('report-dir') ? onceOf(flags, 'report-dir', '') : null,
        ...output,
      };
    case 'merge':
      return {
        command,
        reportDirs: operands,
        reportDir: onceOf(flags, 'report-dir', 'merged'),
        failOn,
        ...output,
      };
    case 'trend':
      return {
        command,
        reportDirs: operands,
        reportDir: onceOf(flags, 'report-dir', 'trend'),
        thresholdPercent: thresholdOf(flags),
        nightGapMs: durationOf(flags, 'night-gap', '3h'),
        markdown: switchOf(flags, 'markdown'),
        failOn,
        ...output,
      };
    case 'clean':
    case 'doctor':
      return { command, ...output };
    case 'manifests':
      return { command, topology: first as TopologyName };
    case 'explain':
      return { command, id: first };
    case 'schema':
      return { command, of: first as 'plan' | 'report' };
    case 'init': {
      const action = flags.has('action') ? onceOf(flags, 'action', '') : null;
      const all = switchOf(flags, 'all');
      const snapshot = flags.has('snapshot') ? onceOf(flags, 'snapshot', '') : null;
      const source = { planPath: operands[0] ?? null, flags: planSource(command, flags) };
      return {
        command,
        ...source,
        action,
        snapshot,
        live: switchOf(flags, 'live'),
        all,
        singleJob: switchOf(flags, 'single-job'),
        ...output,
      };
    }
    case 'completion':
      return { command, shell: first as Shell };
    case 'help':
      return {
        command,
        about: operands.length > 0 ? (first as CommandName) : null,
        all: switchOf(flags, 'all'),
      };
  }
}

function planSource(command: CommandName, flags: Words['flags']): PlanSource {
  return readPlanOptions(
    commands[command].flags.flatMap(({ name, plan }): PlanOption[] => {
      const texts = flags.get(name);
      return plan && texts ? [{ id: plan, label: `--${name}`, texts }] : [];
    }),
  );
}

function switchOf(flags: Words['flags'], name: string): boolean {
  const [text, again] = flags.get(name) ?? ['false'];
  if (again !== undefined) throw new UsageError(`--${name}: given twice; give it once`);
  if (text === 'true' || text === 'false') return text === 'true';
  throw new UsageError(`--${name} is a switch: expected no value, got ${JSON.stringify(text)}`);
}

function onceOf(flags: Words['flags'], name: string, absent: string): string {
  const [text, again] = flags.get(name) ?? [absent];
  if (again !== undefined) throw new UsageError(`--${name}: given twice; give it once`);
  return text ?? absent;
}

function durationOf(flags: Words['flags'], name: string, absent: string): number {
  const text = onceOf(flags, name, absent);
  const ms = parseDurationMs(text);
  if (ms !== null) return ms;
  throw new UsageError(
    `--${name}: expected a duration with its unit, e.g. ${absent}, got ${JSON.stringify(text)}`,
  );
}

function serveAddressOf(flags: Words['flags']): Address {
  const other = ['json', 'sarif', 'annotations', 'fail-on'].find((name) => flags.has(name));
  if (other) throw new UsageError(`--serve gives its results as metrics; leave out --${other}`);
  const text = onceOf(flags, 'serve', '');
  const [, name, ipv6, port] = /^(?:([\w.-]+):|\[([\da-f:.]+)\]:)?(\d+)$/i.exec(text) ?? [];
  if (Number(port) <= 65535) return { host: name ?? ipv6 ?? '127.0.0.1', port: Number(port) };
  throw new UsageError(
    `--serve: expected [HOST:]PORT, e.g. 8080, 0.0.0.0:8080 or [::]:8080, got ${JSON.stringify(text)}`,
  );
}

function thresholdOf(flags: Words['flags']): number {
  const [text, again] = flags.get('threshold') ?? ['20'];
  if (again !== undefined) throw new UsageError('--threshold: given twice; give it once');
  const percent = /^\d+(\.\d+)?$/.test(text ?? '') ? Number(text) : Number.NaN;
  if (percent <= 1000) return percent;
  throw new UsageError(
    `--threshold: expected a percentage from 0 to 1000, got ${JSON.stringify(text)}`,
  );
}

function beforeSeparator(words: readonly string[]): readonly string[] {
  const separator = words.indexOf('--');
  return separator < 0 ? words : words.slice(0, separator);
}
