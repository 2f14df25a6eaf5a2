import { isPlainImage } from '../../kube/original-image.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asList } from '../../model/json-value.ts';
import { parseShell } from '../../model/text/shell.ts';
import { passSignalLines, scriptedStart, wrapperScript } from '../../remedy/script-forms.ts';
import type { RewriteGoal, ScriptGoal, StartGoal } from '../../remedy/script-goal.ts';
import { soleSedRewrite } from '../../source/server/mistakes.ts';
import type { Server } from '../../source/server/server.ts';
import { printedText } from '../../source/server/settings.ts';
import { childOfShell, hasShell, startFacts } from '../../source/server/start-facts.ts';
import { needsSaveFlags } from '../../source/server/version.ts';
import { argumentsOf, type Edit, lineAt } from '../edits.ts';
import { cutAt, editsToText, isLast, withLinesBefore } from './command-edits.ts';
import { type Reading, stateOf } from './reading.ts';

type Edits = readonly Edit[] | null;

export function readScript(goal: ScriptGoal, server: Server): Reading {
  const { container, beforeStart, start, launch } = server;
  const reading = (isMet: boolean, edits: () => Edits): Reading => ({
    state: stateOf(isMet),
    edits: isMet ? [] : edits(),
    mayChange: [
      ...['command', 'args'].map((field) => below(container.origin, field)),
      ...beforeStart.steps.flatMap(({ origin, wordOrigins }) => (wordOrigins ? [] : below(origin))),
    ],
  });
  switch (goal.kind) {
    case 'script':
      return reading(hasStart(goal, server), () =>
        launch?.wordOrigins ? wrap(goal, server) : extend(goal, server),
      );
    case 'signal': {
      const isTrapped = start.steps.some(({ program }) => program === 'trap');
      return reading(launch !== null && (isTrapped || !childOfShell(server)), () =>
        passSignal(server),
      );
    }
    case 'rewrite':
      return reading(beforeStart.text.includes(goal.command), () => replaceRewrite(goal, server));
  }
}

function hasStart({ lines, flags = '', configPath }: StartGoal, server: Server): boolean {
  const { start, launch, settings } = server;
  const squeezed = (text: string) => text.replaceAll(/\s+/g, ' ').trim();
  const runs = squeezed(start.text);
  return (
    Boolean(launch?.text.includes(flags)) &&
    (configPath ?? settings.file) === settings.file &&
    parseShell(lines.join('\n')).every(({ text }) => runs.includes(squeezed(text)))
  );
}

/** Gives the new path to the container's arguments that name the configuration. */
function movedArguments({ configPath }: StartGoal, server: Server): readonly Edit[] {
  return argumentsOf(server.container).flatMap(({ word, origin }): Edit[] =>
    configPath && word === server.settings.file ? [{ kind: 'set', origin, value: configPath }] : [],
  );
}

function wrap(goal: StartGoal, server: Server): Edits {
  const { spec, origin } = server.container;
  const start = startFacts(server);
  if (start?.form !== 'arguments' || start.command === null) return null;
  // Another image may have another entry point.
  const knowsCommand = isPlainImage(String(spec.image)) || asList(spec.command).length > 0;
  if (!knowsCommand || !hasShell(server.container)) return null;
  const script = `${wrapperScript(goal, needsSaveFlags(server)).join('\n')}\n`;
  const own = start.command.map(
    (word) => (word === server.settings.file && goal.configPath) || word,
  );
  return [
    ...movedArguments(goal, server).filter(({ origin }) => origin.path.at(-2) === 'args'),
    { kind: 'set', origin: below(origin, 'command'), value: ['sh', '-c', script, 'sh', ...own] },
  ];
}

function extend(goal: StartGoal, server: Server): Edits {
  const { launch, start, settings } = server;
  const cut = launch?.within === null ? cutAt(launch, start) : null;
  const changed = cut && scriptedStart(cut.command, goal, settings.file, needsSaveFlags(server));
  const before = changed && withLinesBefore(cut, changed.lines);
  if (!cut || !changed || before === null) return null;
  const moved = cut.command.includes('"$@"') ? movedArguments(goal, server) : [];
  if (goal.configPath && !changed.command.includes(goal.configPath) && moved.length === 0)
    return null;
  return [
    ...editsToText(cut.origin, `${before}${changed.command}${cut.after}`),
    ...moved,
    ...withoutOverridden(goal, server),
  ];
}

/** Removes a line of the script that does nothing but append the overridden directive. */
function withoutOverridden({ overrides }: StartGoal, server: Server): readonly Edit[] {
  const setting = overrides === undefined ? null : server.setting(overrides);
  const step = server.start.steps.find(
    ({ origin }) => setting?.state === 'set' && origin === setting.origin,
  );
  const from = step && lineAt(step.origin);
  if (!from || step.program !== 'echo' || from.trim() !== step.text.trim()) return [];
  return from.includes('>>') && !printedText(step).includes('\n')
    ? [{ kind: 'line', origin: step.origin, from, to: [] }]
    : [];
}

function passSignal(server: Server): Edits {
  const { start, launch } = server;
  const child = childOfShell(server);
  const cut = child?.within === null ? cutAt(child, start) : null;
  if (!child || !cut) return null;
  const { origin, before, command, after, indent } = cut;
  // A shell runs a trap at once only while it is in `wait`.
  if (child === launch && start.steps.at(-1)?.program === 'wait') {
    const [end] = /^ *&[ \t]*(#.*)?\n/.exec(after) ?? [];
    if (end === undefined) return null;
    const lines = passSignalLines.map((line) => `${indent}${line}\n`).join('');
    return editsToText(origin, `${before}${command}${end}${lines}${after.slice(end.length)}`);
  }
  // Nothing runs after exec, and in a pipeline it replaces only a subshell.
  const isPlain = !/^\w+=/.test(command) && parseShell(before).at(-1)?.end !== '|';
  return isPlain && isLast(cut) ? editsToText(origin, `${before}exec ${command}${after}`) : null;
}

function replaceRewrite({ command }: RewriteGoal, server: Server): Edits {
  const step = soleSedRewrite(server);
  // An init container has other variables.
  const cut = step && cutAt(step, server.start);
  return cut && editsToText(cut.origin, `${cut.before}${command}${cut.after}`);
}
