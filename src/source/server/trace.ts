import { posix } from 'node:path';
import { fileTest } from '../../kube/file-tests.ts';
import type { MountedFile } from '../../kube/resolved/files.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { below, linesBelow } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import type { Value } from '../../kube/resolved/value.ts';
import { textOf } from '../../kube/resolved/value.ts';
import type { Environment } from '../../kube/resolved/variables.ts';
import { valueNamed, writtenAt } from '../../kube/resolved/variables.ts';
import { asList, asMap } from '../../model/json-value.ts';
import {
  arrayMark,
  computed,
  parseShell,
  podAddress,
  type ShellCommand,
  substitutionsIn,
  variableMark,
} from '../../model/text/shell.ts';
import { bitnamiLibrary } from './bitnami.ts';

/** A command that a container may run, with the variables replaced that the manifests decide. */
export interface Step extends Omit<ShellCommand, 'line' | 'guards'> {
  /** Without `exec` and wrappers such as `tini`. */
  readonly words: readonly string[];
  /** The program's name, without its folder. */
  readonly program: string;
  readonly origin: Origin;
  /** Where each word is, if they are the entries of a YAML list. */
  readonly wordOrigins?: readonly Origin[];
  /** The shell surely stays as its parent. */
  readonly isChild: boolean;
  /** The step is in a function that is always called, and has no condition there. */
  readonly isAlwaysCalled?: boolean;
  /** The step tests for a file, and the mounts determine the result. */
  readonly isDecided?: boolean;
  /** `set -e` is in force. */
  readonly stopsOnError: boolean;
}

/** What a command, a probe or a hook runs, followed through the mounted scripts. */
export interface Trace {
  /** In the order of the scripts, without functions that nothing calls. */
  readonly steps: readonly Step[];
  /** The text of the steps, without comments. */
  readonly text: string;
  /** False when a script is run that the manifests do not contain. */
  readonly isComplete: boolean;
}

export const shells = /^(ba|da|a|z|k)?sh$/;
const wrappers = /^(exec|env|nohup|tini|dumb-init|gosu|su-exec|setpriv|docker-entrypoint\.sh)$/;
export const serverProgram = /^(redis|valkey|keydb)-(server|sentinel)$|^redis-stack-server$/;
const systemFolder = /^(\/usr(\/local)?)?\/s?bin\/[^/.]+$/;
const assignment = /^([A-Za-z_]\w*)(\+?)=(.*)$/s;
/** Bounds the work for scripts that call themselves or each other. */
const maxScripts = 64;
/** Bounds a variable that a script doubles again and again. */
const maxValueLength = 4096;

/** A value as the trace sees it. A Secret's text counts as computed, so that no finding quotes it. */
function tracedText(value: Value): string {
  return textOf(value, (part) =>
    part.kind === 'field' && part.fieldPath === 'status.podIP' ? podAddress : computed,
  );
}

/** The same for a variable; undefined when the container surely has none of this name. */
export function tracedVariable(container: Environment, name: string): string | undefined {
  const value = valueNamed(container, name);
  const isUnset = !container.variables.has(name) && value[0]?.kind === 'unexpanded';
  if (isUnset) return undefined;
  // A script may run what the kubelet has left, as a command substitution.
  const parts = value.map((part) => (part.kind === 'unexpanded' ? computed : tracedText([part])));
  return bounded(parts.join(''));
}

/** A variable that the container defines and that is not empty, with the place of its value. */
export function givenVariable(
  container: Container,
  name: string,
): { readonly text: string; readonly origin: Origin } | null {
  const variable = container.variables.get(name);
  const text = variable && tracedVariable(container, name);
  return text
    ? { text, origin: { ...(writtenAt(variable) ?? variable.entry ?? container.origin), line: 0 } }
    : null;
}

function bounded(value: string): string {
  return value.length > maxValueLength ? computed : value;
}

/** Lint, the selection and redaction all ask for the same starts. */
const starts = new WeakMap<Container, Map<string, Trace>>();

/**
 * Follows a container's command and arguments.
 * @param entrypoint stands for a missing command
 * @param left the files that an earlier start has left
 */
export function traceStart(
  container: Container,
  entrypoint: readonly string[] = [],
  left: readonly string[] = [],
): Trace {
  const { argv, origin } = container;
  const known = starts.get(container) ?? new Map<string, Trace>();
  const key = JSON.stringify([entrypoint, left]);
  const found =
    known.get(key) ??
    trace(
      container,
      [...entrypoint, ...argv.map(({ value }) => tracedText(value))],
      [...entrypoint.map(() => origin), ...argv.map((word) => ({ ...word.origin, line: 0 }))],
      left,
    );
  starts.set(container, known.set(key, found));
  return found;
}

/** Follows a probe or a hook, such as `['lifecycle', 'preStop']`; null when it runs no command. */
export function traceHandler(container: Container, ...path: readonly string[]): Trace | null {
  const handler = path.reduce((value, key) => asMap(value[key]), container.spec);
  const words = asList(asMap(handler.exec).command).map(String);
  if (words.length === 0) return null;
  const list = below(container.origin, ...path, 'exec', 'command');
  return trace(
    container,
    words,
    words.map((_, index) => ({ ...below(list, index), line: 0 })),
  );
}

/** The mounted file at a path as a command names it. */
export function fileAt(container: Container, path: string): MountedFile | undefined {
  if (path.startsWith('/'))
    return container.files.get(path) ?? container.files.get(posix.normalize(path));
  const { workingDir } = container.spec;
  return typeof workingDir === 'string'
    ? container.files.get(posix.join(workingDir, path))
    : undefined;
}

interface Scope {
  readonly variables: Map<string, string>;
  /** Variables that a branch or a function may change at any time. */
  readonly unsettled: Set<string>;
  /** `$1` and so on. */
  operands: readonly string[];
  stopsOnError: boolean;
}

/** @param left null for a probe or a hook, which finds any file that the container has written */
function trace(
  container: Container,
  argv: readonly string[],
  origins: readonly Origin[],
  left: readonly string[] | null = null,
): Trace {
  const steps: Step[] = [];
  const env = new Map(
    [...container.variables.keys()].map((name) => [
      name,
      tracedVariable(container, name) ?? computed,
    ]),
  );
  let isComplete = argv.length > 0;
  let scripts = 0;

  const isProgram = (word: string, index: number, words: readonly string[]) =>
    shells.test(baseName(word)) ||
    fileAt(container, word) ||
    (serverProgram.test(baseName(word)) && !isHost(word, words.slice(0, index)));

  function run(given: Omit<Step, 'program'>, scope: Scope | null): void {
    const isWrapped = wrappers.test(baseName(given.words[0] ?? ''));
    const inner = isWrapped ? given.words.findIndex(isProgram) : 0;
    const skip = inner >= 0 ? inner : Number(given.words[0] === 'exec');
    const words = given.words.slice(skip);
    const [first = '', ...rest] = words;
    const wordOrigins = given.wordOrigins?.slice(skip);
    const step = { ...given, words, program: baseName(first), ...(wordOrigins && { wordOrigins }) };
    steps.push(step);
    const fresh = (operands: readonly string[], stopsOnError = false): Scope => ({
      // What a calling script has exported is not followed.
      variables: new Map(
        [...env].map(([name, value]) => [
          name,
          scope && scope.variables.get(name) !== value ? computed : value,
        ]),
      ),
      unsettled: new Set(
        scope
          ? [...scope.unsettled, ...scope.variables.keys()].filter((name) => !env.has(name))
          : [],
      ),
      operands,
      stopsOnError,
    });
    if (scope && (first === '.' || first === 'source')) {
      runFile(rest[0] ?? '', step, scope);
    } else if (shells.test(step.program)) {
      const at = rest.findIndex(
        (word, index) => !/^[-+]/.test(word) && !/^-\w*o$/.test(rest[index - 1] ?? ''),
      );
      const has = (option: string) =>
        rest.slice(0, at).some((word) => /^-\w+$/.test(word) && word.includes(option));
      const text = rest[at] ?? '';
      if (!has('c')) runFile(text, step, fresh(rest.slice(at + 1), has('e')));
      else
        runScript(
          text,
          wordOrigins?.[at + 1] ?? step.origin,
          step,
          fresh(rest.slice(at + 2), has('e')),
          true,
        );
    } else if (fileAt(container, first) || (/\/|\.sh$/.test(first) && !systemFolder.test(first))) {
      if (!serverProgram.test(step.program)) runFile(first, step, fresh(rest));
    }
  }

  function runFile(path: string, caller: Step, scope: Scope): void {
    const file = fileAt(container, path);
    const isShell =
      file && (!file.text.startsWith('#!') || /^#!.*\b(ba|da|a|z|k)?sh\b/.test(file.text));
    if (file && isShell) runScript(file.text, file.origin, caller, scope, false);
    else if (!bitnamiLibrary.test(path)) isComplete = false;
  }

  function runScript(text: string, origin: Origin, caller: Step, scope: Scope, isInline: boolean) {
    if (++scripts > maxScripts) {
      isComplete = false;
      return;
    }
    const commands = parseShell(text);
    const results = new Map<number, boolean | null>();
    const constants = new Set<string>();
    const alwaysCalled = new Set(
      commands.flatMap(({ isConditional, words }) => (isConditional ? [] : words[0])),
    );
    for (const [index, command] of commands.entries()) {
      const met = command.guards.map((guard) => {
        const result = (guard && results.get(guard.test)) ?? null;
        return result === null ? null : result === guard?.succeeds;
      });
      if (met.includes(false)) continue;
      const isGuarded = caller.isConditional || met.includes(null);
      const within = caller.within ?? command.within;
      const isConditional = isGuarded || within !== null;
      const isKnown = (name: string) => within === null || constants.has(name);
      const expand = (word: string) => expanded(word, scope, isKnown, container);
      const words = command.words.flatMap(
        (word) =>
          (within === null && listOf(word, scope)) || fieldsOf(word, expand(word), command.text),
      );
      // The test of an `if` counts as a part of the block.
      const isDecidable =
        left !== null && isComplete && within === null && !met.slice(0, -1).includes(null);
      results.set(index, isDecidable ? fileTest(container, words, steps, left) : null);
      const assigned = isConditional ? undefined : assignment.exec(words.at(-1) ?? '')?.[1];
      if (assigned && isAssignedOnce(assigned, text)) constants.add(assigned);
      if (words[0] === 'return') alwaysCalled.delete(within ?? '');
      const called = applied(words, command.text, isConditional, scope);
      // Most shells replace themselves with the last command of `-c`.
      const mayReplace = words[0] === 'exec' || (isInline && command === commands.at(-1));
      run(
        {
          words: called,
          text: command.text,
          end: command.end,
          isConditional,
          within,
          isDecided: results.get(index) !== null,
          isAlwaysCalled: within !== null && !isGuarded && alwaysCalled.has(within),
          output: command.output === null ? caller.output : expand(command.output),
          appends: command.output === null ? caller.appends : command.appends,
          input: command.input === null ? null : expand(command.input),
          origin: linesBelow(origin, command.line),
          isChild: !mayReplace,
          isInBackground: command.isInBackground || caller.isInBackground,
          stopsOnError: scope.stopsOnError,
        },
        scope,
      );
      if (words[0] === 'exit' && met.length > 0 && !isConditional) return;
    }
  }

  const [origin = container.origin] = origins;
  // A script after `-c` is followed, and its comments are no part of the text.
  const text = argv.filter((word) => !word.includes('\n')).join(' ');
  const fixed = {
    end: ';',
    isInBackground: false,
    isConditional: false,
    within: null,
    output: null,
    appends: false,
    input: null,
  };
  run(
    {
      ...fixed,
      words: argv,
      text,
      origin,
      wordOrigins: origins,
      isChild: false,
      stopsOnError: false,
    },
    null,
  );
  const reached = withoutUncalled(steps);
  return { steps: reached, text: reached.map((step) => step.text).join('\n'), isComplete };
}

/** Whether a word is a client's argument, because a Service may be called `redis-server` too. */
function isHost(word: string, before: readonly string[]): boolean {
  return (
    word.includes('://') ||
    /^-(h|.*(host(name)?|addr(ess)?|server|redis|sentinel))$/.test(before.at(-1) ?? '') ||
    before.some((one) => /^[^=]*(-cli|-benchmark|exporter)$/.test(one))
  );
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Whether a script has the name only once, apart from its expansions. */
function isAssignedOnce(name: string, script: string): boolean {
  return script.match(new RegExp(String.raw`(?<!\w|\$\{?)${name}\b`, 'g'))?.length === 1;
}

/** A shell splits the value of a variable that is a whole word without quotes. */
function fieldsOf(word: string, value: string, command: string): readonly string[] {
  const name = /^\ue002(\w+)(?:-[^\ue003]*)?\ue003$/.exec(word)?.[1];
  const isBare =
    name && /\s/.test(value) && new RegExp(String.raw`(^|\s)\$\{?${name}\b`).test(command);
  return isBare ? value.trim().split(/\s+/) : [value];
}

/** The words of `"$@"` or of `"${NAME[@]}"`; null for another word. */
function listOf(word: string, { operands, variables, unsettled }: Scope): readonly string[] | null {
  const name = /^\ue002(\w*)@\ue003$/.exec(word)?.[1];
  if (!name) return name === '' ? operands : null;
  const value = variables.get(name);
  return value?.startsWith(arrayMark) && !unsettled.has(name)
    ? value.split(arrayMark).slice(2)
    : null;
}

function expanded(
  word: string,
  scope: Scope,
  isKnown: (name: string) => boolean,
  container: Container,
): string {
  if (!word.includes('\ue002')) return word;
  return word.replaceAll(variableMark, (_, name: string, fallback?: string) => {
    if (!isKnown(name) || scope.unsettled.has(name)) return computed;
    if (/^\d+$/.test(name)) return scope.operands[Number(name) - 1] ?? computed;
    const value = scope.variables.get(name);
    if (value === undefined) return tracedVariable(container, name) ?? fallback ?? computed;
    if (value.startsWith(arrayMark)) return computed;
    return value || (fallback ?? '');
  });
}

/** Applies what a command does to the shell's state, and returns the words after its assignments. */
function applied(words: readonly string[], text: string, isConditional: boolean, scope: Scope) {
  const [first = '', ...rest] = words;
  const isDeclaration = ['export', 'local', 'readonly', 'declare'].includes(first);
  const end = isDeclaration ? -1 : words.findIndex((word) => !assignment.test(word));
  for (const word of end < 0 ? words : words.slice(0, end)) {
    const [, name, appends, value = ''] = assignment.exec(word) ?? [];
    if (name === undefined) continue;
    const array = scope.variables.get(name);
    if (appends && value.startsWith(arrayMark) && array?.startsWith(arrayMark)) {
      // Flags that a branch appends stay in the text, which hides those settings.
      const isPlain = /^..--(?!include)[a-z]/.test(value) && text.includes('--');
      const added = !isConditional ? value.slice(1) : isPlain ? '' : arrayMark + computed;
      scope.variables.set(name, bounded(array + added));
    } else if (isConditional || appends || end >= 0) scope.unsettled.add(name);
    else scope.variables.set(name, bounded(value));
  }
  for (const [, name = ''] of text.matchAll(/(?<![\w{])(\w+)\[/g)) scope.unsettled.add(name);
  if (['for', 'read', 'unset', 'mapfile', 'readarray'].includes(first))
    for (const name of rest) scope.unsettled.add(name);
  if (first === ':')
    for (const [, name = ''] of text.matchAll(/\$\{(\w+):?=/g)) scope.unsettled.add(name);
  if (first === 'shift')
    scope.operands = isConditional || rest[0] ? [computed] : scope.operands.slice(1);
  if (first === 'set' && rest[0] === '--') {
    // Flags that a branch appends stay in the text, which hides those settings.
    const added = rest.slice(1 + scope.operands.length);
    const appends = scope.operands.every((word, index) => rest[index + 1] === word);
    const isPlain = appends && (added[0]?.startsWith('--') ?? true);
    if (!isConditional) scope.operands = rest.slice(1, 256);
    else if (!isPlain) scope.operands = [...scope.operands.slice(0, 1), computed];
  } else if (first === 'set' && /^[-+]\w*e/.test(rest[0] ?? '')) {
    scope.stopsOnError = !isConditional && rest[0]?.[0] === '-';
  }
  return end < 0 ? [] : words.slice(end);
}

function withoutUncalled(steps: readonly Step[]): readonly Step[] {
  const bodies = Map.groupBy(steps, ({ within }) => within);
  if (bodies.size === 1) return steps;
  const called = new Set<string | null>([null]);
  for (const name of called) {
    for (const { text, words, program } of bodies.get(name) ?? []) {
      // A message or a comment calls nothing, but the value of a variable may be called later.
      const values = text.split(/\s#/)[0]?.match(/=.*/) ?? [];
      const own = /^(echo|printf)$/.test(program) ? [] : [...words, ...values];
      const code = [...own, ...substitutionsIn(text)].join(' ');
      for (const word of code.match(/[\w-]+/g) ?? []) if (bodies.has(word)) called.add(word);
    }
  }
  return steps.filter(({ within }) => called.has(within));
}
