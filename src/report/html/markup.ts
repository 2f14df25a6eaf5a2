import { escapeControls } from '../../model/text/printable.ts';

/**
 * Text that is already markup. Only `html` and `trusted` create it, so nothing that a server said
 * gets in unescaped.
 */
export interface Markup {
  readonly markup: string;
}

type Hole = string | number | null | Markup | readonly Markup[];

/** Markup from a template. Inserted values are escaped unless they are markup themselves. */
export function html(parts: TemplateStringsArray, ...holes: readonly Hole[]): Markup {
  let markup = parts[0] ?? '';
  for (const [index, hole] of holes.entries())
    markup += renderHole(hole) + (parts[index + 1] ?? '');
  return { markup };
}

/** Markup that another program made, such as a chart's SVG, or this page's own stylesheet. */
export function trusted(markup: string): Markup {
  return { markup };
}

export const nothing: Markup = { markup: '' };

function renderHole(hole: Hole): string {
  if (hole === null) return '–';
  if (typeof hole === 'number') return String(hole);
  if (typeof hole === 'string') return escaped(hole);
  return 'markup' in hole ? hole.markup : hole.map(({ markup }) => markup).join('');
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function escaped(text: string): string {
  return escapeControls(text.replaceAll('\r\n', '\n')).replaceAll(
    /[&<>"']/g,
    (sign) => entities[sign] ?? sign,
  );
}
