/** The templates of an ExternalSecret that spell out a file and leave only its passwords open. */

import { asList, asMap, asText, valueAt } from '../model/json-value.ts';
import { valuesByPattern } from '../model/text/secret-patterns.ts';
import type { DeclaredSecret } from './resolved/declared-secrets.ts';

interface PasswordTemplate {
  /** The fetched keys that the template prints. */
  readonly fields: readonly string[];
  fill(password: string): string;
}

const action = /\{\{\s*\.(\w+)\s*(\|\s*quote\s*)?\}\}/g;

/** Null unless each action prints a fetched key in the place of a password. */
export function passwordTemplate(
  sources: readonly DeclaredSecret[],
  key: string,
): PasswordTemplate | null {
  const spec = asMap(sources.findLast(({ entries }) => entries.has(key))?.source.spec);
  const text = asText(valueAt(spec, ['target', 'template', 'data', key])) ?? '';
  const actions = [...text.matchAll(action)];
  const marked = text.replaceAll(action, (_all, _field, _quote, index) => `rkc${index}`);
  if (actions.length === 0 || marked.includes('{{')) return null;
  const passwords = valuesByPattern(marked);
  if (!actions.every(({ index }) => passwords.includes(`rkc${index}`))) return null;
  const fields = actions.map(([, field = '']) => field);
  const fetched = asList(spec.data).map((one) => asMap(one).secretKey);
  if (asList(spec.dataFrom).length === 0 && fields.some((one) => !fetched.includes(one)))
    return null;
  return {
    fields,
    fill: (password) =>
      text.replaceAll(action, (_all, _field, quote) =>
        quote ? JSON.stringify(password) : password,
      ),
  };
}
