/** A migration as migration.md, and as the JSON results have it. */
import { escapedCell } from '../../report/markdown.ts';
import { snippetMarkdown } from '../../report/text/fix-text.ts';
import type { Migration } from './procedure.ts';
import type { Step } from './steps.ts';

export const migrationFile = 'migration.md';

const howToFollow =
  'Paste the commands into one Bash shell, step by step. **Go on only if a step ends with its expected line.**';
const whenToGoBack =
  '**If you have not yet deleted, held or applied anything, Redis still has its data: only start the writers again.** Otherwise these steps return to the old files, with the data as it was saved above. If the writers have run since, first repeat the steps from "Suspend Flux or Argo CD" to the check after the copy.';

export function migrationMarkdown(migration: Migration, file = 'fix.patch'): string {
  const { reasons, traps, summary, isTested, steps, wayBack } = migration;
  const list = (items: readonly string[]): string =>
    items.map((item) => `- ${escapedCell(item)}.`).join('\n');
  const blocks = [
    `# Migration for ${file}`,
    `A new installation needs none of this. Where Redis already runs, **do not merge or deploy ${file.endsWith('.patch') ? 'the patch' : 'that file'} ahead of its migration,** for these reasons:`,
    list(reasons),
    ...(traps.length > 0 ? ['## Known traps', list(traps)] : []),
    '## Steps',
    summary,
    isTested
      ? `The procedure is tested on sample set-ups, but not on yours. ${howToFollow}`
      : `The copy lacks whatever is written after it. ${howToFollow}`,
    ...steps.flatMap((step, index) => stepBlocks(step, `${index + 1}`)),
    ...(wayBack.length > 0 ? ['## The way back', whenToGoBack] : []),
    ...wayBack.flatMap((step, index) => stepBlocks(step, `B${index + 1}`)),
  ];
  return `${blocks.join('\n\n')}\n`;
}

function stepBlocks({ title, text, commands, expected }: Step, number: string): readonly string[] {
  const code = commands && snippetMarkdown({ language: 'shell', text: commands.join('\n') });
  return [
    `### ${number}. ${title}`,
    text,
    ...(code ? [code.join('\n'), `Expected last line: \`${expected}\``] : []),
  ];
}

/** One entry for each reason. The last one has the steps, because all reasons share them. */
export function migrationEntries({
  reasons,
  traps,
  steps,
  wayBack,
}: Migration): { reason: string; steps: string[] }[] {
  const stepText = ({ title, text, commands, expected }: Step): string =>
    commands
      ? [`${title}. ${text}`, ...commands, `Expected last line: ${expected}`].join('\n')
      : `${title}. ${text.replace(/\.$/, '')}`;
  const all = [
    ...traps.map((trap) => `Know this trap: ${trap}`),
    ...steps.map(stepText),
    ...(wayBack.length > 0
      ? [`Only for the way back: ${whenToGoBack.replaceAll(/\*|\.$/g, '')}`]
      : []),
    ...wayBack.map((step) => `Only for the way back: ${stepText(step)}`),
  ];
  return reasons.map((reason, index) => ({
    reason,
    steps: index === reasons.length - 1 ? all : [],
  }));
}
