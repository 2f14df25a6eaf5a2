import { html, type Markup, nothing } from './markup.ts';

/** A table that scrolls on its own when the page is narrow, also with the keyboard. */
export function table(
  caption: string | null,
  heads: readonly (string | Markup)[],
  rows: readonly Markup[],
): Markup {
  const columns = heads.map((head) => html`<th scope="col">${head}</th>`);
  const captionMarkup = caption === null ? nothing : html`<p class="caption">${caption}</p>`;
  return html`${captionMarkup}<div class="wide" tabindex="0" role="group" aria-label="${caption ?? heads.filter((head) => typeof head === 'string').join(', ')}"><table><thead><tr>${columns}</tr></thead><tbody>${rows}</tbody></table></div>`;
}
