import type { Origin } from '../../kube/resolved/origin.ts';
import { below } from '../../kube/resolved/origin.ts';
import { fieldOf } from '../../kube/resolved/value.ts';
import { writtenAt } from '../../kube/resolved/variables.ts';
import { asList, asMap, fieldAt } from '../../model/json-value.ts';
import { computed, podAddress } from '../../model/text/shell.ts';
import { type SettingGoal, variableMark } from '../../remedy/goal.ts';
import { type Line, likelyLines, linesIn } from '../../source/server/likely.ts';
import { nodesConfOf } from '../../source/server/mistakes.ts';
import type { Server } from '../../source/server/server.ts';
import { printedText } from '../../source/server/settings.ts';
import { tracedVariable } from '../../source/server/trace.ts';
import type { Edit } from '../edits.ts';
import { waysToSet } from './directive-edits.ts';
import type { Reading } from './reading.ts';

/** Lines that scripts print, in branches or into files that the trace cannot follow. */
function printedLines({ inPod }: Server, name: string): readonly Line[] {
  return inPod.steps
    .filter(({ program, output }) => ['echo', 'printf'].includes(program) && output !== null)
    .flatMap((step) =>
      linesIn({ text: printedText(step), origin: step.origin }, name).map(({ words }) => ({
        name,
        words: words.map((word) => (word?.includes(computed) ? null : word)),
        origin: step.origin,
      })),
    );
}

/** Bitnami's entry point writes this variable over the line of the file. Only a flag overrides it. */
function decidingVariable({ name }: SettingGoal, server: Server): Origin | null {
  if (name !== 'appendonly' || server.launch || server.start.text.includes('--appendonly'))
    return null;
  const [found] = ['REDIS_AOF_ENABLED', 'VALKEY_AOF_ENABLED'].flatMap(
    (variable) => server.container.variables.get(variable) ?? [],
  );
  return found ? writtenAt(found) : null;
}

/** The line that decides. The first word of some directives says which user or master is meant. */
function lineFor({ name, value }: SettingGoal, server: Server): Line | undefined {
  const [first, second] = value.split(' ');
  const isKeyed = second !== undefined && /^(user$|sentinel )/.test(name);
  const inScripts = server.setting(name).state === 'hidden' ? printedLines(server, name) : [];
  return [...inScripts, ...likelyLines(server, name)].findLast(
    ({ words }) => !isKeyed || (words[0] ?? first) === first,
  );
}

function stateIn(goal: SettingGoal, server: Server): Reading['state'] {
  const { name, value, variable } = goal;
  const filled = tracedVariable(server.container, variable?.name ?? '') ?? computed;
  const wanted = value.split(' ').map((word) => word.replace(variableMark, () => filled));
  const { words = [] } = lineFor(goal, server) ?? {};
  const fits = (word: string, at: number) =>
    words[at] === null
      ? word.includes(computed) || word.includes(podAddress) || at < wanted.length - 1
      : words[at] === word;
  if (words.length !== wanted.length || !wanted.every(fits)) return 'unmet';
  const setting = server.setting(name);
  if (setting.state !== 'set') return 'likely';
  return wanted[0] === podAddress && !setting.isPodAddress ? 'unmet' : 'met';
}

/** Null where the container has another variable of that name. */
function variableEdits({ variable }: SettingGoal, { container }: Server): readonly Edit[] | null {
  if (!variable?.fieldPath) return [];
  const { name, fieldPath } = variable;
  const known = container.variables.get(name);
  if (known) return fieldOf(known.value) === fieldPath ? [] : null;
  const item = { name, valueFrom: { fieldRef: { fieldPath } } };
  return [{ kind: 'append', origin: below(container.origin, 'env'), item }];
}

/** Scripts must follow a moved nodes.conf. They do if only the server's own variables name it. */
function followingEdits({ name, value }: SettingGoal, server: Server): readonly Edit[] | null {
  const { container, containers, inPod } = server;
  const from = nodesConfOf(server);
  if (from === null || !inPod.isComplete) return null;
  const others = JSON.stringify(containers.flatMap((one) => (one === container ? [] : one.spec)));
  const scripts = inPod.steps.map(({ text }) => text).filter((text) => !text.includes(name));
  if ([others, ...scripts].some((text) => text.includes(from))) return null;
  return asList(container.spec.env).flatMap((one, index): Edit[] =>
    asMap(one).value === from
      ? [{ kind: 'set', origin: below(container.origin, 'env', index, 'value'), value }]
      : [],
  );
}

interface Judge {
  /** The server as some edits leave it. */
  after(edits: readonly Edit[]): Server | null;
  isPreferred(edits: readonly Edit[]): boolean;
}

/**
 * The first way after which the setting is surely in force, or else the first after which it likely
 * is. A way that is not preferred comes last.
 */
function editsFor(goal: SettingGoal, server: Server, judge: Judge): readonly Edit[] | null {
  const also = (goal.name === 'cluster-config-file' ? followingEdits : variableEdits)(goal, server);
  if (also === null) return null;
  let likely: readonly Edit[] | null = null;
  let lastResort: readonly Edit[] | null = null;
  for (const way of waysToSet(goal, server, lineFor(goal, server))) {
    const edits = [...way, ...also];
    const edited = judge.after(edits);
    const state = edited && stateIn(goal, edited);
    const isLikely = state === 'likely' && server.setting(goal.name).state === 'hidden';
    if (state !== 'met' && !isLikely) continue;
    if (!judge.isPreferred(edits)) lastResort ??= edits;
    else if (state === 'met') return edits;
    else likely ??= edits;
  }
  return likely ?? lastResort;
}

export function readSetting(goal: SettingGoal, server: Server, judge: Judge): Reading {
  const origin = decidingVariable(goal, server);
  if (origin !== null) {
    const isSet = fieldAt(origin.object, origin.path) === goal.value;
    return {
      state: isSet ? 'likely' : 'unmet',
      edits: [{ kind: 'set', origin, value: goal.value }],
      mayChange: [origin],
    };
  }
  const state = stateIn(goal, server);
  return {
    state,
    edits: state === 'unmet' ? editsFor(goal, server, judge) : [],
    mayChange: server.containers
      .filter((one) => one.role !== 'main' || one === server.container)
      .flatMap(({ origin, files, variables }) => [
        ...['command', 'args', 'env'].map((field) => below(origin, field)),
        ...[...files.values()].map((file) => file.origin),
        ...[...variables.values()].flatMap((variable) => writtenAt(variable) ?? []),
      ]),
  };
}
