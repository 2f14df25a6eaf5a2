/**
 * Makes text from pods and servers safe to print. A terminal obeys control characters, and GitHub's
 * runner obeys `##[` anywhere in a line and `::` at its start (actions/runner, ActionCommand.cs).
 */

/** Control and format characters, except tab and line feed. Format characters can reorder a line. */
const invisible = /(?![\t\n])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Writes invisible characters as JSON does, `\u001b`. */
export function escapeControls(text: string): string {
  return text.replaceAll(invisible, (character) =>
    character
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join(''),
  );
}

/** Text for a terminal or a job's log, without control characters and workflow commands. */
export function printable(text: string): string {
  return escapeControls(text.replaceAll('\r\n', '\n'))
    .replaceAll('##[', '##\\[')
    .replaceAll(/^(?=[^\S\n]*::)/gm, '| ');
}

/** The same for JSON, which still parses to the same value. */
export function printableJson(value: unknown, indent = 2): string {
  return `${escapeControls(JSON.stringify(value, null, indent)).replaceAll('##[', '##\\u005b')}\n`;
}
