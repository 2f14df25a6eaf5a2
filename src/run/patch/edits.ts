/** The edits that the rules are made of. Each is null where the manifests leave a doubt. */

import { asList, fieldAt } from '../../model/json-value.ts';
import type { Plan } from '../../model/plan.ts';
import { podIpVariableOf } from '../../source/server/facts.ts';
import { below, type Container, type Origin } from '../../source/server/pod.ts';
import type { Server } from '../../source/server/server.ts';
import { takesArguments } from '../../source/server/start-facts.ts';
import { environmentOf, fileAt } from '../../source/server/trace.ts';
import type { Setup } from '../../source/setup.ts';

export type Edit =
  | { readonly kind: 'set'; readonly origin: Origin; readonly value: unknown }
  /** Adds to a list, which may not exist yet. */
  | { readonly kind: 'append'; readonly origin: Origin; readonly item: unknown }
  | { readonly kind: 'remove'; readonly origin: Origin }
  /** Replaces one line of a text by any number of lines. */
  | {
      readonly kind: 'line';
      readonly origin: Origin;
      readonly from: string;
      readonly to: readonly string[];
    };

/** What a rule knows besides the server. */
export interface RuleContext {
  readonly plan: Plan;
  readonly setup: Setup;
  /** The servers and Sentinels under test. */
  readonly servers: readonly Server[];
}

/** Corrects one kind of mistake in one server; null when the server does not certainly have it. */
export type Rule = (server: Server, context: RuleContext) => Change | null;

export interface Change {
  /** Without a final period, and without a value from the manifests. */
  readonly summary: string;
  readonly edits: readonly Edit[];
}

export function change(summary: string, ...parts: readonly (Edit | readonly Edit[] | null)[]) {
  const edits = parts.flat();
  return edits.length > 0 && edits.every((edit) => edit !== null) ? { summary, edits } : null;
}

export function lineAt({ object, path, line }: Origin): string | null {
  const text = fieldAt(object, path);
  return typeof text === 'string' && line !== undefined ? (text.split('\n')[line] ?? null) : null;
}

/** Replaces what matches in a line, if it does so exactly once. */
export function replaceInLine(origin: Origin, pattern: RegExp | string, by: string): Edit | null {
  const from = lineAt(origin);
  const [before, after, ...more] = from?.split(pattern) ?? [];
  if (from === null || after === undefined || more.length > 0) return null;
  return { kind: 'line', origin, from, to: [`${before}${by}${after}`] };
}

/** The entries of a container's `command` and `args`. */
export function argumentsOf({ spec, origin }: Container) {
  return ['command', 'args'].flatMap((field) =>
    asList(spec[field]).map((word, index) => ({
      word: String(word),
      origin: below(origin, field, index),
    })),
  );
}

/** Adds arguments of the container, if they end up as the last ones of the server. */
export function addArguments(server: Server, ...words: readonly string[]): readonly Edit[] | null {
  const last = argumentsOf(server.container).at(-1);
  if (last === undefined || !takesArguments(server)) return null;
  const origin = { ...last.origin, path: last.origin.path.slice(0, -1) };
  return words.map((item) => ({ kind: 'append', origin, item }));
}

/** Gives a directive with one value another, where it is set; one that is not set is added. */
export function setDirective(server: Server, name: string, value: string): readonly Edit[] | null {
  const setting = server.setting(name);
  if (setting.state === 'hidden') return null;
  if (setting.state === 'default') {
    const file = fileAt(server.container, server.settings.file ?? '');
    if (!file) return addArguments(server, `--${name}`, value);
    const lines = file.text.trimEnd().split('\n');
    const origin = { ...file.origin, line: lines.length - 1 };
    const from = lines.at(-1) ?? '';
    return [{ kind: 'line', origin, from, to: [from, `${name} ${value}`] }];
  }
  const [old, ...more] = setting.words;
  if (!old || more.length > 0 || old === value) return null;
  const given = argumentsOf(server.container);
  const argument = given[given.findLastIndex(({ word }) => word === `--${name}`) + 1];
  if (argument !== given[0] && argument?.word === old)
    return [{ kind: 'set', origin: argument.origin, value }];
  const written = new RegExp(String.raw`(?<=${name}\s+["']?)${escaped(old)}(?![\w./-])`, 'i');
  const edit = replaceInLine(setting.origin, written, value);
  return edit && [edit];
}

/** The variable with the pod's address, and the edit that defines it if there is none. */
export function podIpVariable(container: Container) {
  const known = podIpVariableOf(container);
  if (known !== null) return { name: known, edits: [] };
  const item = { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } };
  const edit: Edit = { kind: 'append', origin: below(container.origin, 'env'), item };
  return { name: item.name, edits: environmentOf(container).has(item.name) ? null : [edit] };
}

function escaped(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
}
