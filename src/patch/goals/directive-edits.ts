/** The places in which a directive can be set. The caller reads the result to see which one works. */

import type { Origin } from '../../kube/resolved/origin.ts';
import { below, linesBelow } from '../../kube/resolved/origin.ts';
import { fieldAt } from '../../model/json-value.ts';
import { defaultSaveLines } from '../../model/server-facts.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { type SettingGoal, type Variable, variableMark } from '../../remedy/goal.ts';
import { type Line, likelyLines, variableBehind } from '../../source/server/likely.ts';
import type { Server } from '../../source/server/server.ts';
import { canonical } from '../../source/server/settings.ts';
import { takesArguments } from '../../source/server/start-facts.ts';
import { fileAt } from '../../source/server/trace.ts';
import { needsSaveFlags } from '../../source/server/version.ts';
import { argumentsOf, type Edit, lineAt, replaceInLine } from '../edits.ts';

type Way = readonly Edit[] | null;

/** The most natural first. `old` is the line that decides the setting now. */
export function waysToSet(
  goal: SettingGoal,
  server: Server,
  old: Line | undefined,
): readonly (readonly Edit[])[] {
  const atStart = goal.name.startsWith('sentinel ')
    ? beforeLaunch(goal, server)
    : asFlag(goal, server);
  // Nothing expands a variable in a mounted file.
  const ways = goal.variable
    ? [old && inArguments(goal, server, old), atStart && [...atStart, ...withoutLine(server, old)]]
    : old
      ? [
          inVariable(goal, server, old),
          inArguments(goal, server, old),
          inLine(goal, old),
          inLastOperand(goal, old),
          atStart,
        ]
      : [
          besideMonitor(goal, server),
          atEndOfFile(goal, server),
          afterLastLine(goal, server),
          atStart,
        ];
  return ways.flatMap((way) =>
    way?.every(({ origin }) => origin.object.kind !== 'Secret') ? [way] : [],
  );
}

const asArgument = (word: string, { variable }: SettingGoal) =>
  word.replace(variableMark, `$(${variable?.name})`);

/** Other environments may give the variable another value on purpose, so its use stays. */
function inVariable({ value }: SettingGoal, server: Server, old: Line): Way {
  const origin = variableBehind(old, server);
  return origin && !value.includes(' ') ? [{ kind: 'set', origin, value }] : null;
}

function inArguments(goal: SettingGoal, { container }: Server, { words }: Line): Way {
  const given = argumentsOf(container);
  const at = given.findLastIndex(({ word }) => canonical(word) === `--${goal.name}`);
  const wanted = goal.value.split(' ').map((word) => asArgument(word, goal));
  if (at < 0 || wanted.length !== words.length) return null;
  return given
    .slice(at + 1, at + 1 + words.length)
    .flatMap(({ origin }, index): Edit[] =>
      words[index] === wanted[index] ? [] : [{ kind: 'set', origin, value: wanted[index] }],
    );
}

/** The lines of a command, which backslashes may continue. */
function continuedLines(origin: Origin): readonly Origin[] {
  return lineAt(origin)?.endsWith('\\')
    ? [origin, ...continuedLines(linesBelow(origin, 1))]
    : [origin];
}

const token = /"[^"\s]*"|'[^'\s]*'|[^\s"'\\;%]+/g;

/** Words that are right stay as they are written, which may be as a variable. */
function inLine({ name, value }: SettingGoal, { words, origin: first }: Line): Way {
  const wanted = value.split(' ');
  const spelling = name.replace('replica', '(?:replica|slave)').replace(' ', ' +');
  const pattern = new RegExp(
    String.raw`(?<=${spelling})(?:[ \t]+(?:${token.source})){${words.length}}`,
    'i',
  );
  for (const origin of continuedLines(first)) {
    const [written] = pattern.exec(lineAt(origin) ?? '') ?? [];
    if (written === undefined) continue;
    const tokens = written.match(token) ?? [];
    const isKept = (at: number) =>
      words[at] === wanted[at] || (words[at] === null && at < wanted.length - 1);
    // A shell would expand the star of an address.
    if (value.includes('*') && plainLine({ name, words, origin }) === null) return null;
    const edit = replaceInLine(
      origin,
      pattern,
      wanted.map((word, at) => ` ${isKept(at) ? tokens[at] : word}`).join(''),
    );
    return edit && [edit];
  }
  return null;
}

/** For `printf 'sentinel monitor %s %s 6379 %d\n' "$name" "$host" 3`. */
function inLastOperand({ name, value }: SettingGoal, { origin }: Line): Way {
  const endsWithIt = new RegExp(String.raw`^\s*printf '[^']*${name}[^'\\]* %[sd]\\n' [^>|;&#]*$`);
  if (!endsWithIt.test(lineAt(origin) ?? '')) return null;
  const edit = replaceInLine(
    origin,
    /(?<=\s)(?:\w+|"?\$\{?\w+\}?"?)\s*$/,
    value.split(' ').at(-1) ?? '',
  );
  return edit && [edit];
}

/** The text of a directive that has a line to itself, in a file or a here-document. */
function plainLine({ name, origin }: Line): string | null {
  const text = lineAt(origin);
  return canonical(text ?? '')
    .trimStart()
    .startsWith(`${name} `)
    ? text
    : null;
}

/** Removes the line of the mounted file whose variable nothing has expanded. */
function withoutLine({ settings }: Server, old: Line | undefined): readonly Edit[] {
  const from =
    old && settings.directives.some((one) => one === old && one.isVerbatim) && plainLine(old);
  return from && /\s"?\$/.test(from) ? [{ kind: 'line', origin: old.origin, from, to: [] }] : [];
}

function beside(
  { name, value }: SettingGoal,
  line: Line | undefined,
  side: 'before' | 'after',
): Way {
  const from = line && plainLine(line);
  if (!from) return null;
  const added = `${/^\s*/.exec(from)?.[0]}${name} ${value}`;
  return [
    {
      kind: 'line',
      origin: line.origin,
      from,
      to: side === 'before' ? [added, from] : [from, added],
    },
  ];
}

/**
 * A master's settings must follow its monitor line; the Sentinel's own settings precede that line.
 */
function besideMonitor(goal: SettingGoal, server: Server): Way {
  const monitors = goal.name.startsWith('sentinel ') ? likelyLines(server, 'sentinel monitor') : [];
  return goal.value.includes(' ')
    ? beside(goal, monitors.at(-1), 'after')
    : beside(goal, monitors[0], 'before');
}

function afterLastLine(goal: SettingGoal, { settings }: Server): Way {
  return beside(goal, settings.directives.findLast(plainLine), 'after');
}

function atEndOfFile({ name, value }: SettingGoal, { settings: { fileOrigin } }: Server): Way {
  if (fileOrigin?.line === undefined) return null;
  const lines = String(fieldAt(fileOrigin.object, fileOrigin.path)).split('\n');
  const line = Math.max(
    0,
    lines.findLastIndex((text) => text.trim() !== ''),
  );
  const from = lines[line] ?? '';
  return [{ kind: 'line', origin: { ...fileOrigin, line }, from, to: [from, `${name} ${value}`] }];
}

function shellWord(text: string, variable: Variable | undefined): string {
  if (text.includes(variableMark)) return `"${text.replace(variableMark, `$${variable?.name}`)}"`;
  return [...'*&~<>'].some((special) => text.includes(special)) ? `'${text}'` : text;
}

function asFlag(goal: SettingGoal, server: Server): Way {
  const { launch, container } = server;
  if (launch === null) return null;
  const lines = [`${goal.name} ${goal.value}`, ...(needsSaveFlags(server) ? defaultSaveLines : [])];
  const words = lines.flatMap((line) => `--${line}`.split(' '));
  if (takesArguments(server)) {
    const origin = below(
      container.origin,
      argumentsOf(container).at(-1)?.origin.path.at(-2) ?? 'args',
    );
    return words.map((word) => ({ kind: 'append', origin, item: asArgument(word, goal) }));
  }
  const parts = launch.text.trim().split('\n');
  const end = parts.at(-1)?.replace(/\s+#[^"']*$/, '') ?? '';
  const flags = words.map((word) => shellWord(word, goal.variable)).join(' ');
  const edit = replaceInLine(linesBelow(launch.origin, parts.length - 1), end, `${end} ${flags}`);
  return edit && [edit];
}

/** A later line of a Sentinel's writable file overrides any but `sentinel monitor`. */
function beforeLaunch(
  { name, value, variable }: SettingGoal,
  { launch, settings, container }: Server,
): Way {
  const file = plainWord(settings.file);
  if (
    !launch ||
    launch.wordOrigins ||
    !file ||
    fileAt(container, file) ||
    name === 'sentinel monitor'
  )
    return null;
  const { origin, text } = launch;
  const [start = ''] = text.trim().split('\n');
  const from = lineAt(origin) ?? '';
  const [before = ''] = from.split(start);
  const command = appendCommand(`${name} ${value}`, variable?.name ?? '', file);
  if (before.trim() === '' && !launch.isConditional)
    return [{ kind: 'line', origin, from, to: [`${before}${command}`, from] }];
  const edit = /(^|;|&&)\s*$/.test(before)
    ? replaceInLine(origin, start, `${command} && ${start}`)
    : null;
  return edit && [edit];
}

function appendCommand(line: string, variable: string, file: string): string {
  return line.includes(variableMark)
    ? `printf '\\n${line.replace(variableMark, '"%s"')}\\n' "$${variable}" >> ${file}`
    : `printf '\\n${line}\\n' >> ${file}`;
}
