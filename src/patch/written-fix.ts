import { isDeepStrictEqual } from 'node:util';
import { chartOriginOf } from '../kube/manifest-source.ts';
import { isMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type Fix, type Snippet, yaml } from '../model/verdict/fix.ts';
import { exceptOwnWords } from '../redact/own-words.ts';
import type { Redact } from '../redact/redact.ts';
import { withCautions } from '../remedy/cautions.ts';
import type { Goal } from '../remedy/goal.ts';
import type { Correction, Proposal } from '../remedy/remedy.ts';
import { showsSecret } from './diff.ts';
import { migrationOf } from './migration/risks.ts';
import type { MadeChange } from './ports.ts';
import { goalsSnippet } from './snippet/goals-snippet.ts';
import { targetsOf } from './snippet/related-objects.ts';
import { documentsOf } from './yaml-edit.ts';
import { blockYaml } from './yaml-splices.ts';

/** A fix whose snippet is still to be written, with its correction for each server. */
export interface FixTask {
  readonly fix: Fix;
  readonly proposals: readonly Proposal[];
  /** The rule has its own text for the rendered objects, or wants none. */
  readonly hasOwnSnippet?: boolean;
}

/** The fix with the edits of the rendered objects as its snippet, where the user can make those. */
export function renderedFix(
  { fix, proposals, hasOwnSnippet }: FixTask,
  objects: readonly KubeObject[],
  redact: Redact,
): Fix {
  const { snippet: _, ...bare } = fix;
  const corrections = proposals.map(({ correction }) => correction);
  const goals = corrections.flatMap((one) => one.goals ?? []);
  if (isInForeignChart(goals, objects)) return bare;
  if (hasOwnSnippet) return fix;
  const snippet = goalsSnippet(goals, objects, redact);
  return snippet ? { ...bare, snippet: cautioned(snippet, corrections) } : bare;
}

/** Whether a template that the user does not have renders what a goal is about. */
export function isInForeignChart(goals: readonly Goal[], objects: readonly KubeObject[]): boolean {
  return targetsOf(goals, objects).some((one) => chartOriginOf(one)?.templateFile === null);
}

function cautioned(snippet: Snippet, corrections: readonly Correction[]): Snippet {
  return withCautions(
    snippet,
    corrections.map((one) => {
      const migration = migrationOf(one);
      return migration ? { ...one, migration } : one;
    }),
  );
}

/** The location of the first change, and a snippet to paste if every change has a snippet. */
export function writtenFix(
  changes: readonly Pick<MadeChange, 'written' | 'correction'>[],
  redact: Redact,
): Pick<Fix, 'place' | 'snippet'> {
  const written = changes.flatMap((change) => change.written);
  const [first] = written;
  if (first === undefined) return {};
  const place = first.fieldPlace ?? first.place;
  // A part of the change must not pass for the whole.
  if (written.some(({ snippet }) => snippet === undefined)) return { place };
  const parts: Snippet[] = [];
  for (const { snippet, place: at, fieldPlace } of written) {
    if (snippet === undefined) continue;
    const last = parts.at(-1);
    const both = last && joined(last, snippet);
    if (both) parts.splice(-1, 1, both);
    else
      parts.push(
        // An overlay's patch names its file itself.
        at.file === first.place.file || fieldPlace
          ? snippet
          : { ...snippet, text: `# in ${at.file}\n${snippet.text}` },
      );
  }
  if (parts.some(({ text }) => showsSecret(text, exceptOwnWords(redact)))) return { place };
  const order =
    parts.length > 1
      ? ['# make these edits in order; line numbers count the edits before them']
      : [];
  const whole = yaml(...order, parts.map(({ text }) => text).join('\n\n'));
  return {
    place,
    snippet: cautioned(
      whole,
      changes.map(({ correction }) => correction),
    ),
  };
}

/** The other overlays that the changes reach through a shared base. */
export function untestedOverlaysOf(changes: readonly Pick<MadeChange, 'written'>[]): string[] {
  const written = changes.flatMap((change) => change.written);
  return [...new Set(written.flatMap(({ untestedOverlays = [] }) => untestedOverlays))].sort();
}

/** A fix's summary, with the overlays that its changes reach untested. */
export function withUntested(summary: string, changes: readonly MadeChange[]): string {
  const overlays = untestedOverlaysOf(changes).join(', ');
  return overlays
    ? `${summary}. This edits a shared base, and so reaches these untested overlays: ${overlays}`
    : summary;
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
