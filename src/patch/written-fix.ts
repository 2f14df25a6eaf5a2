import { isDeepStrictEqual } from 'node:util';
import { isMap } from '../model/json-value.ts';
import { type Place, type Snippet, yaml } from '../model/verdict/fix.ts';
import type { Redact } from '../redact/redact.ts';
import { questionNote } from '../remedy/forms.ts';
import { showsSecret } from './diff.ts';
import { migrationOf } from './migration/risks.ts';
import type { MadeChange } from './ports.ts';
import { documentsOf } from './yaml-edit.ts';
import { blockYaml } from './yaml-splices.ts';

export interface WrittenFix {
  readonly place: Place;
  /** Left out where the remedy's own fits the place. */
  readonly snippet?: Snippet;
}

/** Where a change was made, and what to paste there by hand; null if that would show a secret. */
export function writtenFix(
  { written, correction }: Pick<MadeChange, 'written' | 'correction'>,
  redact: Redact,
): WrittenFix | null {
  const place = written[0]?.place;
  if (place === undefined) return null;
  // A part of the change must not pass for the whole.
  if (written.some(({ snippet }) => snippet === undefined)) return { place };
  const parts: Snippet[] = [];
  for (const { snippet, place: at } of written) {
    if (snippet === undefined) continue;
    const last = parts.at(-1);
    const both = last && joined(last, snippet);
    if (both) parts.splice(-1, 1, both);
    else
      parts.push(
        at.file === place.file ? snippet : { ...snippet, text: `# in ${at.file}\n${snippet.text}` },
      );
  }
  if (parts.some(({ text }) => showsSecret(text, redact))) return null;
  // This snippet takes the place of the remedy's, and so of its cautions.
  const migration = migrationOf(correction);
  const text = [
    ...questionNote(correction.question ?? correction.doubt),
    ...(migration ? [`# needs a migration where it already runs: ${migration.reason}`] : []),
    parts.map((part) => part.text).join('\n\n'),
  ].join('\n');
  return { place, snippet: { language: parts[0]?.language ?? 'yaml', text } };
}

/** Two maps with the same key cannot be pasted one after the other. */
function joined(first: Snippet, second: Snippet): Snippet | null {
  const [a, b] = [first, second].map(({ language, text }) =>
    language === 'yaml' ? documentsOf(text)?.[0] : null,
  );
  if (!isMap(a) || !isMap(b)) return null;
  const [where, other] = [first, second].map(({ text }) => /^(#.*\n)*/.exec(text)?.[0] ?? '');
  // A kustomize patch is given whole each time. Other comments mean another place, or an addition.
  const isSamePatch = a.kind !== undefined && a.kind === b.kind;
  const both = isSamePatch ? b : merged(a, b);
  const fits = isSamePatch || (where === other && isDeepStrictEqual(both, merged(b, a)));
  return fits ? yaml(where + blockYaml(both, first.text)) : null;
}

function merged(a: unknown, b: unknown): unknown {
  if (!isMap(a) || !isMap(b)) return b === undefined ? a : b;
  return Object.fromEntries(
    Object.keys({ ...a, ...b }).map((key) => [key, merged(a[key], b[key])]),
  );
}
