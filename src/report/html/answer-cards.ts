import type { Answer } from '../answers/answers.ts';
import { html, type Markup } from './markup.ts';

/** The answers of a first screen, each with its colour where it is good, bad or inconclusive. */
export function answerCards(answers: readonly Answer[]): Markup {
  const cards = answers.map(
    ({ label, answer, more, tone = 'plain' }) =>
      html`<div class="${tone}"><dt>${label}</dt><dd><b>${answer}</b> ${more}</dd></div>`,
  );
  return html`<dl class="answers">${cards}</dl>`;
}
