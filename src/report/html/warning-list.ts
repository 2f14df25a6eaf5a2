import { manualLink } from '../../model/text/manual-link.ts';
import type { Warning } from '../../model/verdict/warning.ts';
import { fixBox } from './fix-box.ts';
import { html, type Markup, nothing } from './markup.ts';

/** The warnings of a run or a matrix. The evidence of each unfolds below it. */
export function warningList(warnings: readonly Warning[] = []): Markup {
  if (warnings.length === 0) return nothing;
  const items = warnings.map(({ id, message, evidence, fix }) => {
    const text = html`<b>${id}</b>: ${message}`;
    const lines = evidence.map((line) => html`${line}\n`);
    const link = html`<a href="${manualLink('warning', id)}">About this warning</a>`;
    return html`<li>${lines.length === 0 ? html`${text} (${link})` : html`<details><summary>${text}</summary><pre>${lines}</pre>${link}</details>`}${fixBox(fix, 'folded')}</li>`;
  });
  return html`<div id="warnings" class="why inconclusive"><h2>Warnings</h2><ul class="plain">${items}</ul></div>`;
}
