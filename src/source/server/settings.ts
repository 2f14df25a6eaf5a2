import { posix } from 'node:path';
import { mountAt } from '../../kube/resolved/mounts.ts';
import { isEncrypted } from '../../kube/resolved/objects.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { linesBelow } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { asList } from '../../model/json-value.ts';
import { computed, podAddress } from '../../model/text/shell.ts';
import { bitnamiStart } from './bitnami.ts';
import { baseName, fileAt, givenVariable, type Step, type Trace } from './trace.ts';

/** A line of redis.conf or sentinel.conf, or a flag of the server. */
export interface Directive {
  /** In lower case, with `replica` and `master` for their synonyms: `sentinel monitor`. */
  readonly name: string;
  /** Null for a word that is only known at run time. */
  readonly words: readonly (string | null)[];
  readonly origin: Origin;
  /**
   * The server gets the directive as the manifests have it: no shell and no script is in between.
   */
  readonly isVerbatim: boolean;
  /** The value is the pod's own IP address. */
  readonly isPodAddress: boolean;
}

/** What the manifests tell of one setting. */
export type Setting =
  | ({ readonly state: 'set' } & Directive)
  | { readonly state: 'default' }
  /** A script, or a file that is not among the manifests, may set it; `origin` names it. */
  | { readonly state: 'hidden'; readonly origin: Origin | null };

export interface Settings {
  /** The directives that the server surely gets, in order. */
  readonly directives: readonly Directive[];
  /** The path of the server's configuration file. */
  readonly file: string | null;
  /** The first mounted file that the configuration comes from: where to add a setting. */
  readonly fileOrigin: Origin | null;
  /** All mounted files that the start reads, directly, through a copy or by `include`. */
  readonly sources: readonly Origin[];
  /** Some of the configuration comes from where the manifests do not show it. */
  readonly isOpaque: boolean;
  /**
   * Some of the configuration follows from an entry point or from a script's logic, and is not
   * plainly written.
   */
  readonly isInferred: boolean;
  get(name: string): Setting;
}

export interface SettingSources {
  readonly container: Container;
  /** The command that starts the server; null when there is none or several. */
  readonly launch: Step | null;
  /** The init containers that share a writable volume with the server, and then its own start. */
  readonly traces: readonly { readonly container: Container; readonly trace: Trace }[];
  /** Hooks and sidecars, which may use CONFIG SET. */
  readonly later: readonly Step[];
}

const maxFiles = 32;
/** The volumes that hold only what the pod has written. */
const startEmpty = ['emptyDir', 'ephemeral', 'persistentVolumeClaim'];
export const copiers = ['cp', 'mv', 'install', 'ln'];
const filters = ['cat', 'sed', 'awk', 'envsubst', 'grep'];
/** Programs that add no setting to a file without naming the setting. */
const harmless = [
  '',
  '[',
  '[[',
  'test',
  ':',
  'touch',
  'rm',
  'chmod',
  'chown',
  'ls',
  'echo',
  'printf',
  'for',
  'case',
  'sed',
  'grep',
  'awk',
  'cat',
  'mkdir',
  'set',
];

export function settingsOf({ container, launch, traces, later }: SettingSources): Settings {
  const directives: Directive[] = [];
  const mentions = new Map<string, Origin>();
  const understood = new Set<Step>();
  const seen = new Set<string>();
  const sources: Origin[] = [];
  /** Directives before this index may be overridden by something that we cannot read. */
  let blindUntil = -1;
  const blind = () => {
    blindUntil = directives.length;
  };
  const mention = (text: string, origin: Origin) => {
    for (const word of canonical(text).match(/[a-z][a-z_-]+/g) ?? []) mentions.set(word, origin);
  };

  function add(words: readonly string[], origin: Origin, isSure: boolean, isVerbatim = false) {
    const { name, words: given } = directiveIn(words);
    if (name === 'include') read(words[1] ?? '', isSure);
    else if (isComputed(name)) blind();
    else if (!isSure) mention(name, origin);
    else {
      const values = given.map((word) => (isComputed(word) ? null : word));
      const isPodAddress = given[0] === podAddress;
      directives.push({ name, words: values, origin, isVerbatim, isPodAddress });
    }
  }

  function addLines(
    text: string,
    at: (line: number) => Origin,
    isSure: boolean,
    isVerbatim = false,
  ) {
    for (const [index, line] of text.split('\n').entries()) {
      if (!/^\s*(#|$)/.test(line)) add(wordsOf(line), at(index), isSure, isVerbatim);
    }
  }

  function read(path: string, isSure: boolean, reader = container, isCopy = false): void {
    const file = fileAt(reader, path);
    if (seen.has(path)) return;
    seen.add(path);
    if (seen.size > maxFiles || (file && isEncrypted(file.origin.object))) blind();
    else if (file) {
      sources.push(file.origin);
      // In a template, a variable that is a whole line may become any directive.
      const text = isCopy ? file.text.replaceAll(/^\s*[$%{].*$/gm, computed) : file.text;
      addLines(text, (line) => linesBelow(file.origin, line), isSure, !isCopy);
    } else readWritten(path, isSure);
  }

  /** A file that the scripts write. */
  function readWritten(path: string, isSure: boolean): void {
    let isWritten = false;
    // The image, the node or a program that we cannot follow may have supplied the file.
    let mayExist = !startEmpty.includes(mountAt(container, path)?.source ?? '');
    const firstDirective = directives.length;
    for (const { container: writer, trace } of traces) {
      for (const [index, step] of trace.steps.entries()) {
        const { program, words, output, input, origin } = step;
        // A function's lines are not in the order of its calls, but a copy comes before the rest.
        const sure =
          isSure && (!step.isConditional || (step.isAlwaysCalled === true && program === 'cp'));
        const operands = words.slice(1).filter((word) => !word.startsWith('-'));
        const copied = copiers.includes(program) ? copiedTo(path, operands) : [];
        if (output !== path && copied.length === 0) {
          // The trace follows a shell or a mounted script, so its own commands are judged.
          const isFollowed = /^(ba|da|a)?sh$/.test(program) || fileAt(writer, words[0] ?? '');
          const isCopy = copiers.includes(program);
          const isSeen = isCopy
            ? operands.slice(0, -1).every((source) => fileAt(writer, source))
            : isFollowed || harmless.includes(program);
          if (!isSeen) mayExist = true;
          else if (sure && program === 'rm' && operands.includes(path)) mayExist = false;
          const isIntoFolder = path.startsWith(posix.join(operands.at(-1) ?? '', '/'));
          const mayChange = !isSeen && (isCopy ? isWritten && isIntoFolder : words.includes(path));
          const isAdded = output?.includes(computed) && !output.startsWith('/proc/');
          if (step !== launch && (mayChange || isAdded)) blind();
          continue;
        }
        if (!isWritten && mayExist && output === path && step.appends) blind();
        isWritten = true;
        if (sure && (copied.length > 0 || /^[^>\n]*[^>\d]>(?![>&])/.test(step.text))) {
          // The new content may come from the old one, so the earlier lines are neither sure nor gone.
          for (const old of directives.slice(firstDirective)) mention(old.name, old.origin);
        }
        if (program === 'echo' || program === 'printf') {
          addLines(printedText(step), () => origin, sure);
          understood.add(step);
        } else if (program === 'cat' && input !== null) {
          const files = words.slice(1).filter((word) => !/^-./.test(word));
          for (const file of files.length > 0 ? files : ['-']) {
            if (file === '-' || file === '/dev/stdin')
              addLines(input, (line) => linesBelow(origin, line + 1), sure);
            else read(file, sure, writer, true);
          }
          understood.add(step);
        } else if (copied.length > 0 || filters.includes(program)) {
          const named =
            program === 'cat' ? operands : operands.filter((one) => /^\/[\w./-]+$/.test(one));
          const files = copied.length > 0 ? copied : named;
          if (files.length === 0 || trace.steps[index - 1]?.end === '|') blind();
          for (const file of files) read(file, sure, writer, true);
        } else if (!harmless.includes(program)) blind();
      }
    }
    if (!isWritten || isComputed(path) || mountAt(container, path)?.source === 'configMap') blind();
    if (traces.some(({ trace }) => !trace.isComplete)) blind();
  }

  function addFlags(
    given: readonly string[],
    originAt: (index: number) => Origin,
    isVerbatim = false,
  ) {
    for (const { words, origin } of flagsIn(given, originAt))
      if (words.join() !== 'sentinel') add(words, origin, true, isVerbatim);
  }

  const bitnami = bitnamiStart(container, (name) => givenVariable(container, name));
  const [first, ...rest] = launch?.words.slice(1) ?? [];
  const file = first !== undefined && !first.startsWith('--') ? first : null;
  if (bitnami) {
    for (const { text, origin } of bitnami.lines) addLines(text, () => origin, true);
    for (const { text, origin } of bitnami.flags) addFlags(wordsOf(text), () => origin);
    mention(bitnami.undecided.join(' '), container.origin);
    for (const step of traces.at(-1)?.trace.steps ?? []) understood.add(step);
  } else if (launch === null) blind();
  else {
    understood.add(launch);
    if (file !== null) read(file, true);
    const { words, wordOrigins, origin, text } = launch;
    addFlags(
      words.slice(1),
      (index) => wordOrigins?.[index + 1] ?? origin,
      wordOrigins !== undefined,
    );
    for (const step of traces.at(-1)?.trace.steps ?? []) {
      const array = /^(?:declare -a )?(\w+)\+?=\(/.exec(step.text)?.[1];
      if (array && !step.isConditional && text.includes(`${array}[@]`)) understood.add(step);
    }
    // With `-`, the server reads more directives from standard input.
    if (rest.includes('-') || traces.at(-1)?.trace.isComplete === false) blind();
  }
  const extra =
    !bitnami && takesExtraFlags(container) && givenVariable(container, 'VALKEY_EXTRA_FLAGS');
  if (extra) addFlags(wordsOf(extra.text), () => extra.origin);
  for (const { trace } of traces) {
    for (const step of trace.steps) {
      // The first step is the container's command, which the later ones spell out.
      const isCommand = step === trace.steps[0] && trace.steps.length > 1;
      if (understood.has(step) || isCommand) continue;
      // DATA_DIR is no mention of `dir`, unless a filter replaces that placeholder in the file.
      mention(
        filters.includes(step.program) ? step.text.replaceAll('_', ' ') : step.text,
        step.origin,
      );
    }
  }
  for (const { text, origin } of later)
    if (/\b(config|sentinel)\s+set\b/i.test(text)) mention(text, origin);

  return {
    directives,
    file,
    fileOrigin: sources[0] ?? null,
    sources,
    isOpaque: blindUntil >= 0,
    isInferred:
      bitnami !== null ||
      launch?.text.includes('[@]') === true ||
      traces
        .flatMap(({ trace }) => trace.steps)
        .some((step) => step.isDecided || (step.isAlwaysCalled && step.program === 'cp')),
    get(name) {
      const index = directives.findLastIndex((one) => one.name === name);
      const directive = directives[index];
      const origin = mentions.get(name.replace('sentinel ', ''));
      if (origin || (blindUntil >= 0 && index < blindUntil)) {
        return { state: 'hidden', origin: origin ?? directive?.origin ?? null };
      }
      // `replicaof no one` is the default, spelled out.
      if (name === 'replicaof' && directive?.words.join(' ').toLowerCase() === 'no one')
        return { state: 'default' };
      return directive ? { state: 'set', ...directive } : { state: 'default' };
    },
  };
}

/** Splits a line's words into the directive's name and its values. */
export function directiveIn(words: readonly string[]): { name: string; words: readonly string[] } {
  const length = words[0]?.toLowerCase() === 'sentinel' ? 2 : 1;
  return { name: canonical(words.slice(0, length).join(' ')), words: words.slice(length) };
}

/** The words of each flag among a server's arguments, without the dashes. */
export function flagsIn(
  given: readonly string[],
  originAt: (index: number) => Origin,
): readonly { words: readonly string[]; origin: Origin }[] {
  const flags: { words: string[]; origin: Origin }[] = [];
  for (const [index, word] of given.entries()) {
    const origin = originAt(index);
    const last = flags.at(-1)?.words;
    if (word.startsWith('--')) flags.push({ words: wordsOf(word.slice(2)), origin });
    // A variable that is not a flag's first value may hold further flags.
    else if (word === computed && last?.length !== 1) flags.push({ words: [word], origin });
    else last?.push(word);
  }
  return flags;
}

/** Whether Valkey's entry point runs, which appends VALKEY_EXTRA_FLAGS to the arguments. */
export function takesExtraFlags({ spec }: Container): boolean {
  const command = asList(spec.command).join(' ');
  return (
    String(spec.image).includes('valkey') &&
    (command === '' || command.includes('docker-entrypoint.sh'))
  );
}

export function canonical(name: string): string {
  return name.toLowerCase().replaceAll('slave', 'replica').replaceAll('primary', 'master');
}

function isComputed(word: string): boolean {
  return word.includes(computed) || word.includes(podAddress);
}

/** A line's words as Redis splits them (sds.c, sdssplitargs). */
export function wordsOf(line: string): string[] {
  const words = line.match(/"(?:[^"\\]|\\.)*"|'[^']*'|\S+/g) ?? [];
  return words.map((word) => (/^(["']).*\1$/.test(word) ? word.slice(1, -1) : word));
}

/** The files that `cp` with these operands copies to `path`. */
export function copiedTo(path: string, operands: readonly string[]): readonly string[] {
  const target = operands.at(-1)?.replace(/\/$/, '');
  const sources = operands.slice(0, -1);
  if (target === path) return sources.slice(-1);
  return sources.filter((source) => `${target}/${baseName(source)}` === path);
}

/** What `echo` or `printf` prints. */
export function printedText({ program, words }: Step): string {
  const [format = '', ...values] = words.slice(1);
  const text =
    program === 'echo'
      ? words.slice(/^-[en]+$/.test(format) ? 2 : 1).join(' ')
      : format.replaceAll(/%[sdb]/g, () => values.shift() ?? '');
  // printf uses its format again for the values that are left.
  const rest = program === 'printf' ? values : [];
  return [text, ...rest].join('\n').replaceAll('\\n', '\n');
}
