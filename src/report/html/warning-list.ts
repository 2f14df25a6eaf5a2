import type { Warning } from '../../model/verdict/warning.ts';
import { warningLink } from '../text/warning-text.ts';
import { fixBox } from './fix-box.ts';
import { html, type Markup, nothing } from './markup.ts';

/** The warnings of a run or a matrix. The evidence and fix of each unfold below it. */
export function warningList(warnings: readonly Warning[] = []): Markup {
  if (warnings.length === 0) return nothing;
  const items = warnings.map(({ id, message, evidence, fix }) => {
    const text = html`<b>${id}</b>: ${message}`;
    const lines = evidence.map((line) => html`${line}\n`);
    const link = html`<a href="${warningLink(id)}">About this warning</a>`;
    return html`<li><details><summary>${text}</summary>${lines.length === 0 ? nothing : html`<pre>${lines}</pre>`}${fixBox(fix, 'open')}${link}</details></li>`;
  });
  return html`<div id="warnings" class="why inconclusive"><h2>Warnings</h2><ul class="plain">${items}</ul></div>`;
}
