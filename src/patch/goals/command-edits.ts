/** Edits one command of a shell script. */

import type { Origin } from '../../kube/resolved/origin.ts';
import { asText, fieldAt } from '../../model/json-value.ts';
import { parseShell } from '../../model/text/shell.ts';
import type { Step, Trace } from '../../source/server/trace.ts';
import type { Edit } from '../edits.ts';

/** A script as its author wrote it, cut around one command. */
export interface Cut {
  readonly origin: Origin;
  readonly before: string;
  /** Without its comment. */
  readonly command: string;
  readonly after: string;
  readonly indent: string;
}

/** Null for a command in a Secret, in a string of another command or with a here-document. */
export function cutAt(step: Step, { steps }: Trace): Cut | null {
  const { object, path, line } = step.origin;
  const script = asText(fieldAt(object, path));
  if (script === null || line === undefined || object.kind === 'Secret' || step.input !== null)
    return null;
  // The text of a step has the kubelet's variables replaced, so the script is read again.
  const written = parseShell(script).filter((one) => one.line === line);
  const traced = steps.filter(
    ({ origin, wordOrigins }) =>
      !wordOrigins &&
      origin.object === object &&
      origin.line === line &&
      origin.path.join() === path.join(),
  );
  if (written.length !== traced.length || !traced.includes(step)) return null;
  const lines = script.split('\n');
  let start = lines.slice(0, line).join('\n').length;
  let text = '';
  for (const one of written.slice(0, traced.indexOf(step) + 1)) {
    start = script.indexOf(one.text, start + text.length);
    if (start < 0) return null;
    text = one.text;
  }
  const command = text.replace(/\s+#[^"'\n]*$/, '').trimEnd();
  if (/\s#|\\$/.test(command) || script.includes('\r')) return null;
  return {
    origin: { object, path },
    before: script.slice(0, start),
    command,
    after: script.slice(start + command.length),
    indent: /^[ \t]*/.exec(lines[line] ?? '')?.[0] ?? '',
  };
}

export function isLast({ after }: Cut): boolean {
  return parseShell(after).length === 0 && !/^\s*(done\b|[&)])/m.test(after);
}

/** The text before the command with these lines at its end; null where that would change what runs. */
export function withLinesBefore(cut: Cut, lines: readonly string[]): string | null {
  const { before, indent } = cut;
  if (lines.length === 0) return before;
  const added = lines.map((line) => `${line}\n${indent}`).join('');
  const previous = parseShell(before).at(-1)?.end;
  if (previous === '||' || previous === '|') return null;
  if (previous === '&&') {
    // The server must still not start after a failure.
    const head = before.replace(/[\s\\]*&&[\s\\]*$/, '');
    return head !== before && isLast(cut) ? `${head} || exit\n${indent}${added}` : null;
  }
  if (/(^|(?<!\\)\n)[ \t]*$/.test(before)) return `${before}${added}`;
  const head = before.replace(/\s*;[\s\\]*$/, '');
  return head === before ? null : `${head}\n${indent}${added}`;
}

/** The edits that turn a script into this text, which leave the lines that stay alone. */
export function editsToText(origin: Origin, text: string): readonly Edit[] {
  const script = String(fieldAt(origin.object, origin.path));
  const [old, wanted] = [script.split('\n'), text.split('\n')];
  if (wanted.length > old.length && !script.trim().includes('\n'))
    return [{ kind: 'set', origin, value: `${text.trimEnd()}\n` }];
  const edits: Edit[] = [];
  const first = old.findIndex((line, at) => line !== wanted[at]);
  // From the end, so that no edit moves the line of the next. The first one takes the new lines.
  for (let line = old.length - 1; line >= 0; line--) {
    const from = old[line] ?? '';
    const to = wanted.splice(line === first || first < 0 ? line : -1);
    if (to.join('\n') !== from) edits.push({ kind: 'line', origin: { ...origin, line }, from, to });
  }
  return edits;
}
