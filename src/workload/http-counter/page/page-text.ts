import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';

const decoders: ReadonlyMap<string, (body: Buffer, options: Limit) => Buffer> = new Map([
  ['gzip', gunzipSync],
  ['x-gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);
type Limit = { readonly maxOutputLength: number };

/** No page with a counter is larger than this, bytes. */
const maxBytes = 4 * 1024 * 1024;

/**
 * The text of a page. We ask for no compression, but some apps and proxies compress all the same.
 * If it cannot be decoded, the result is the text as it came, on which no number will be found.
 */
export function pageText(body: Buffer, encoding: string | string[] | undefined): string {
  const name = String(encoding ?? 'identity')
    .trim()
    .toLowerCase();
  const decode = decoders.get(name);
  if (decode === undefined) return withPlainDigits(body.toString());
  try {
    return withPlainDigits(decode(body, { maxOutputLength: maxBytes }).toString());
  } catch {
    return body.toString('latin1');
  }
}

const otherDigit = /(?!\d)\p{Nd}/u;
const otherDigits = /(?!\d)\p{Nd}|٬/gu;
/** Digits that stand in elements of their own, as on a milometer; tables rarely have four such. */
const odometer = /(<(\w+)([^<>]*)>)\d<\/\2>(?:\s*<\2\3>\d<\/\2>){3,}/g;

/** Writes the digits of other scripts (`۴۲`), and those that are shown one by one, as one number. */
function withPlainDigits(text: string): string {
  const plain = otherDigit.test(text) ? text.replaceAll(otherDigits, plainDigit) : text;
  if (!plain.includes('</')) return plain;
  return plain.replaceAll(odometer, (row) =>
    [...row.matchAll(/>(\d)</g)].map(([, d]) => d).join(''),
  );
}

/** Each script has its ten digits in a row, and nothing of the kind right before them. */
function plainDigit(digit: string): string {
  const code = digit.codePointAt(0) ?? 0;
  if (digit === '٬') return ',';
  let value = 0;
  while (value < 9 && otherDigit.test(String.fromCodePoint(code - value - 1))) value++;
  return String(value);
}
