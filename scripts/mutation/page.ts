import { dirname } from 'node:path';
import type { Mutant } from './mutants.ts';
import type { Fate } from './protocol.ts';
import { sourceFolders, testFolderOf } from './scope.ts';
import { explanationOf, isEquivalent } from './survivors.ts';

/** One mutant, how it fared, and in how many tests it changes a value. */
export interface Tried {
  readonly mutant: Mutant;
  readonly fate: Fate;
  readonly tests: number;
}

/** How the measurement was made. */
export interface Measurement {
  readonly possible: readonly Mutant[];
  readonly command: string;
  readonly date: string;
  readonly minutes: number;
  /** Its version. */
  readonly vitest: string;
  /** Known from an earlier run of the same tests and sources. */
  readonly takenOver: number;
}

const withFate = (tried: readonly Tried[], fate: Fate['fate']) =>
  tried.filter((entry) => entry.fate.fate === fate);

/** Noticed of all that could be noticed. */
export function scoreOf(tried: readonly Tried[]): number {
  const noticed = withFate(tried, 'killed').length + withFate(tried, 'hung').length;
  const open = withFate(tried, 'survived').filter(({ mutant }) => !isEquivalent(mutant)).length;
  return noticed + open === 0 ? 1 : noticed / (noticed + open);
}

export function survivorText({ file, line, code, place, from, to }: Mutant): string {
  return `${file}:${line} \`${from.trim()}\` -> \`${to.trim()}\` (${place}) in ${code}`;
}

/** A page of docs/results. */
export function mutationPage(tried: readonly Tried[], how: Measurement): { readonly text: string } {
  const survived = withFate(tried, 'survived');
  const [killed, hung, invalid] = (['killed', 'hung', 'invalid'] as const).map(
    (fate) => withFate(tried, fate).length,
  );
  const equivalent = survived.filter(({ mutant }) => isEquivalent(mutant));
  const open = survived.filter(({ mutant }) => !isEquivalent(mutant));
  const percent = (share: number) => (share * 100).toFixed(1);
  const earlier =
    how.takenOver === 0
      ? ''
      : ` (of all mutants ${how.takenOver} were tried in an earlier run of the same sources and tests)`;
  const cutShort = survived.filter(({ fate }) => 'isCutShort' in fate).length;
  const late =
    cutShort === 0
      ? ''
      : ` (of all survivors ${cutShort} were tried with the likeliest tests alone, as far as \`--effort\` went)`;
  const changed = sourceFolders.filter((folder) =>
    how.possible.some(({ file }) => file.startsWith(`${folder}/`)),
  );
  const raw = ((killed ?? 0) + (hung ?? 0)) / (tried.length - (invalid ?? 0));
  return {
    text: `# Mutation testing of ${changed.join(' and ')}

Made by \`${how.command}\` on ${how.date} with Node ${process.versions.node} and Vitest ${how.vitest} (${process.platform} ${process.arch}) in ${Math.ceil(how.minutes)} minutes. One place
of ${folders(changed)} is changed at a time, and the tests of ${folders(changed.map(testFolderOf))} in which
that changes a value are run with Vitest's own \`expect\` until one fails. Nothing else of the test-suite counts.

**Score ${percent(scoreOf(tried))} %** of ${tried.length} mutants, of ${how.possible.length} possible:

- ${killed} failed a test, ${hung} looped for ever (stopped after several times the work that the test takes) or filled the memory${earlier},
- ${invalid} change a type alone or are not TypeScript any more, and do not count,
- ${equivalent.length} survived and change nothing that could be noticed; each is argued below, and they do not count,
- ${open.length} survived and count against the score${late}.

Without taking any survivor out the score is ${percent(raw)} %.

| folder | possible | tried | score |
|---|---|---|---|
${byFolder(tried, how.possible)}

## Survivors that count

${table(open)}
## Survivors that change nothing

${table(equivalent)}`,
  };
}

/** What was tried of each folder, and how much of that was noticed. */
function byFolder(tried: readonly Tried[], possible: readonly Mutant[]): string {
  const folderOf = ({ file }: Mutant) => dirname(file);
  const found = Map.groupBy(tried, ({ mutant }) => folderOf(mutant));
  return [...Map.groupBy(possible, folderOf)]
    .map(([folder, { length }]) => {
      const own = found.get(folder) ?? [];
      const score = own.length === 0 ? '–' : `${(scoreOf(own) * 100).toFixed(1)} %`;
      return `| ${folder} | ${length} | ${own.length} | ${score} |`;
    })
    .join('\n');
}

/** `` `a` and `b` `` */
function folders(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(' and ');
}

function table(tried: readonly Tried[]): string {
  if (tried.length === 0) return 'None.\n';
  const cell = (text: string) => `\`${text.trim().replaceAll('|', '\\|')}\``;
  const rows = tried
    .toSorted(({ mutant: a }, { mutant: b }) =>
      a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1,
    )
    .map(({ mutant, tests }) => {
      const why = explanationOf(mutant)?.why ?? 'not looked into yet';
      const unseen =
        tests === 0 && !isEquivalent(mutant) ? ' (in no test does it change a value)' : '';
      const nth = mutant.place === 1 ? '' : ` (place ${mutant.place})`;
      return `| ${mutant.file.replace(/^src\//, '')}:${mutant.line} | ${cell(mutant.code)} | ${cell(mutant.from)}${nth} | ${cell(mutant.to)} | ${why}${unseen} |`;
    });
  return `| place | line | was | became | why no test notices |
|---|---|---|---|---|
${rows.join('\n')}
`;
}
