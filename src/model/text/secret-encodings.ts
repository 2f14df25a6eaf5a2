import { escaped } from './secret-patterns.ts';

const escapable = /[^a-zA-Z\d]/gu;
/** A value with more such characters is a file, whose pattern would be slow to compile. */
const maxEscapable = 100;

/**
 * The source of an expression for a value with escapes. Encoders disagree on which characters they
 * escape and how, so each character may have any of its forms.
 */
export function escapesPattern(value: string): string {
  if ((value.match(escapable)?.length ?? 0) > maxEscapable) return escaped(value);
  return `${value.replaceAll(escapable, characterPattern)}|${escaped(value)}`;
}

function characterPattern(character: string): string {
  const hex = (number: number, digits: number): string =>
    number
      .toString(16)
      .padStart(digits, '0')
      .replaceAll(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
  const code = character.codePointAt(0) ?? 0;
  const forms = [
    `&(?:amp;)?(?:#0*${code}|#[xX]0*${hex(code, 1)}|[a-zA-Z]{2,8});`,
    [...Buffer.from(character)].map((byte) => String.raw`(?:%|%25|\\x)${hex(byte, 2)}`).join(''),
    character
      .split('')
      .map((unit) => String.raw`\\{1,2}u${hex(unit.charCodeAt(0), 4)}`)
      .join(''),
    ...(character === ' ' ? [String.raw`\+`] : []),
    // A backslash takes a whole pair if there is one, so that a row of them has only one reading.
    character === '\\' ? String.raw`\\(?:\\|(?!\\))` : String.raw`\\{0,3}${escaped(character)}`,
  ];
  return `(?:${forms.join('|')})`;
}

/** The usual encodings of a whole value, itself first. */
export function encodingsOf(value: string): readonly string[] {
  const json = JSON.stringify(value).slice(1, -1);
  const bytes = Buffer.from(value, 'utf8');
  const url = tryEncode(value);
  const forms = [
    value,
    json,
    JSON.stringify(json).slice(1, -1), // JSON in a string of JSON
    asciiJson(json),
    redisQuoted(bytes),
    value.replaceAll('\\', '\\\\'), // Node's inspect
    value.replaceAll(/['\\]/g, '\\$&'), // Python's repr
    value.replaceAll('"', "'"), // Valkey's logfmt
    value.replaceAll("'", "''"), // YAML, single quotes
    value.replaceAll("'", String.raw`'\''`), // a shell's
    value.replaceAll("'", `'"'"'`), // BusyBox's
    value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
    ...['&apos;', '&#39;', '&#039;', '&#x27;'].map((mark) => xml(value).replaceAll('&apos;', mark)),
    asciiJson(json).replaceAll('/', '\\/'), // PHP's JSON
    json.replaceAll(/[&<>]/g, (mark) => `\\u00${mark.charCodeAt(0).toString(16)}`), // Go's JSON
    url,
    url.replaceAll(/%[0-9A-F]{2}/g, (code) => code.toLowerCase()),
    url.replaceAll('%20', '+'),
    strictUrl(url),
    strictUrl(url).replaceAll('%20', '+'),
    strictUrl(url).replaceAll('%2F', '/'), // Python's quote
    tryEncode(url), // a URL in the query of another
    ...base64Forms(bytes),
  ];
  return [...new Set(forms)].filter((form) => form !== '');
}

/** JSON with everything beyond ASCII as `\uXXXX`, as Python and many loggers write it. */
function asciiJson(json: string): string {
  return json.replaceAll(
    /[^\x20-\x7e]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Bytes as Redis quotes them in its log and in MONITOR (sds.c, sdscatrepr). */
function redisQuoted(bytes: Buffer): string {
  const named: Readonly<Record<number, string>> = {
    34: '\\"',
    92: '\\\\',
    10: '\\n',
    13: '\\r',
    9: '\\t',
    7: '\\a',
    8: '\\b',
  };
  return [...bytes]
    .map((byte) =>
      byte >= 0x20 && byte <= 0x7e
        ? (named[byte] ?? String.fromCharCode(byte))
        : (named[byte] ?? `\\x${byte.toString(16).padStart(2, '0')}`),
    )
    .join('');
}

function xml(value: string): string {
  return value
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&apos;');
}

/** A lone surrogate cannot be encoded in a URL. */
function tryEncode(value: string): string {
  try {
    return encodeURIComponent(value);
  } catch {
    return value;
  }
}

/**
 * Encodes the reserved characters that encodeURIComponent leaves alone and other encoders do not
 * (RFC 3986).
 */
function strictUrl(url: string): string {
  return url.replaceAll(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Shorter parts of a base64 text could belong to anything. */
const minBase64Length = 6;

/**
 * Base64 with or without padding, URL-safe or not, and inside a longer text, where the value may
 * start at any of three byte offsets.
 */
function base64Forms(bytes: Buffer): readonly string[] {
  const whole = bytes.toString('base64');
  const withNewline = Buffer.concat([bytes, Buffer.from('\n')]).toString('base64'); // `echo | base64`
  const inside = [0, 1, 2].map((offset) => {
    const text = Buffer.concat([Buffer.alloc(offset), bytes])
      .toString('base64')
      .replace(/=+$/, '');
    const from = Math.ceil((offset * 8) / 6);
    return text.slice(from, Math.floor(((offset + bytes.length) * 8) / 6));
  });
  const all = [whole, whole.replace(/=+$/, ''), withNewline, ...inside];
  return [...all, ...all.map((text) => text.replaceAll('+', '-').replaceAll('/', '_'))].filter(
    (text) => text.length >= minBase64Length,
  );
}
