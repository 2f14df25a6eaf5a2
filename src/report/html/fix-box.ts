import type { Fix } from '../../model/fix.ts';
import { noSnippet, placeText } from '../fix-text.ts';
import { html, type Markup, nothing } from './markup.ts';

/** A fix below its cause or warning. A folded snippet leaves room on the first screen. */
export function fixBox(fix: Fix | undefined, snippetShown: 'open' | 'folded'): Markup {
  if (!fix) return nothing;
  const { summary, place, snippet } = fix;
  const where = place ? html` At <code>${placeText(place)}</code>.` : nothing;
  const sentence = html`<b>Fix:</b> ${summary}.${where}`;
  if (!snippet) return html`<div class="fix">${sentence} ${noSnippet}</div>`;
  const block = html`<pre>${snippet.text}</pre>`;
  return snippetShown === 'open'
    ? html`<div class="fix">${sentence}${block}</div>`
    : html`<details class="fix"><summary>${sentence}</summary>${block}</details>`;
}
