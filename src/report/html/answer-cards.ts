import { type Answer, inShort } from '../answers/answers.ts';
import { html, type Markup, nothing } from './markup.ts';

/** The answers of a first screen, each with its colour, and with its method behind a fold. */
export function answerCards(answers: readonly Answer[]): Markup {
  const cards = answers.map((whole) => {
    const { label, answer, more, tone = 'plain' } = inShort(whole);
    const rest = whole.more.slice(more.length + 2);
    return html`<div class="${tone}"><dt>${label}</dt><dd><b>${answer}</b> ${more}${rest ? html`<details><summary>more</summary>${rest}</details>` : nothing}</dd></div>`;
  });
  return html`<dl class="answers">${cards}</dl>`;
}
