import type { Fix, PatchReport } from '../../model/verdict/fix.ts';
import {
  diffLines,
  isRefuted,
  noSnippet,
  patchOutlook,
  patchTitle,
  placeText,
} from '../text/fix-text.ts';
import { html, type Markup, nothing } from './markup.ts';

const maxOpenLines = 20;

/** A fix below its cause or warning. A folded snippet leaves room on the first screen. */
export function fixBox(
  fix: Fix | undefined,
  snippetShown: 'open' | 'folded',
  absent = noSnippet,
): Markup {
  if (!fix) return nothing;
  const { summary, place, snippet } = fix;
  const where = place ? html` At <code>${placeText(place)}</code>.` : nothing;
  const sentence = html`<b>Fix:</b> ${summary}.${where}`;
  if (!snippet) return html`<div class="fix">${sentence} ${absent}</div>`;
  const block = html`<pre>${snippet.text}</pre>`;
  return snippetShown === 'open' && snippet.text.split('\n').length <= maxOpenLines
    ? html`<div class="fix">${sentence}${block}</div>`
    : html`<details class="fix"><summary>${sentence}</summary>${block}</details>`;
}

const diffTones: Readonly<Record<string, string>> = { '+': 'pass', '-': 'fail' };

/** fix.patch: what to expect of it, and its diff. */
export function patchBox(patch: PatchReport): Markup {
  const use = isRefuted(patch)
    ? 'only to read'
    : html`for <code>git apply</code> in the repository's root`;
  const sentence = html`<p><b>${patchTitle(patch)}:</b> <code>${patch.file}</code> in the report folder, ${use}. ${patchOutlook(patch)}</p>`;
  if (!patch.diff) return sentence;
  return html`${sentence}<details class="fix"><summary>Diff of ${patch.files.join(', ')}</summary>${diffBlock(patch)}</details>`;
}

export function diffBlock(patch: Pick<PatchReport, 'diff' | 'file'>): Markup {
  const lines = diffLines(patch).map((line) => {
    const tone = /^(\+\+\+|---) "?[ab]\/|^@@/.test(line) ? 'dim' : diffTones[line.charAt(0)];
    return tone ? html`<span class="${tone}">${line}</span>\n` : html`${line}\n`;
  });
  return html`<pre>${lines}</pre>`;
}
