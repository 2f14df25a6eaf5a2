/** Finds the random tokens in Redis's own scripts, which otherwise stay readable. Pure. */

import type { Vocabulary } from './words.ts';

const minKeyRunLength = 12;

/** A word that looks like a generated password. `sha256sum` and `TLSv1` do not match. */
const generated = /^(?=.*[a-z])(?=.*[A-Z])(?=.*\d).{8,}$/;

/** A whole word in the alphabet of Base64, also as a URL's login or within its query. */
const encodedWord = /(?<=^|[\s"'=]|:(?!\/\/)|:\/\/)[A-Za-z\d+/%]{12,}={0,2}(?=$|[\s"'&;:@])/g;
/** A long command's name, or a short id. */
const commandOrId = /^(?:[a-z]+|[A-Z]+|[\da-f]+)$/;
const hexToken = /^(?=.*[a-f])[\da-f]{16,}$/i;

/** What takes a node's id. */
const takesId = String.raw`(?:\bmyid|\bcluster["']?\s+["']?(?:replicate|forget|setslot \S+ \S+)|\bknown-sentinel(?: \S+){3}|--cluster-(?:master-id|from|to)|\bdel-node \S+)["']?\s+["']?`;
const takesIdOfVariable = new RegExp(String.raw`${takesId}\$`, 'i');
/** Where a manifest shows that hexadecimal digits are a node's id, a script's hash or a digest. */
const idPlaces = new RegExp(
  [
    String.raw`(?:${takesId}|\bevalsha(?:_ro)?\s+["']?|\bscript exists\s+)[\da-f]{40}\b`,
    String.raw`^[ \t]*[\da-f]{40} \S*:\d+@\d+.*`,
    String.raw`\bsha\d+:[\da-f]+`,
    String.raw`^.*\|\s*(?:sha\d*|md5)sum (?:-\w*c|--check)`,
  ].join('|'),
  'gim',
);

/** The node ids, script hashes and digests that these texts use as such. */
export function publicIds(texts: readonly string[]): readonly string[] {
  const all = texts.join('\n');
  // A chart may give each pod its id in a variable.
  const given = takesIdOfVariable.test(all) ? all.match(/ID(?:_\d+)?[=\n]["']?[\da-f]{40}\b/g) : [];
  const uses = [...(all.match(idPlaces) ?? []), ...(given ?? [])];
  return uses.flatMap((use) => use.match(/\b[\da-f]{32,}\b/gi) ?? []);
}

const url = /\bhttps?:\/\/[^\s"']+/g;
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
const urlLogin = /(?<=\bhttps?:\/\/)[\w.~%-]+(?=@)/g;

/** Secrets under any name: a key as a URL's user, a command's new name, a random value, a webhook and base64. */
const secretForms = [
  /\bhttps?:\/\/[\w.~%-]+@/,
  /\brename-command\s+\S+\s+\\?["']?\w/i,
  /[:=\s]["']?(?=[\w+-]*[a-z])(?=[\w+-]*[A-Z])(?=(?:[A-Za-z_+-]*\d){2})[\w+-]{20,}=*(?![^\s"',;#])/,
  /\bhttps?:\/\/\S{1,500}\/(?=\w*[a-z])(?=\w*[A-Z])[A-Za-z\d]{20}/,
  /[:=]\s*["']?(?=[A-Za-z+/]*\d)[A-Za-z\d+/]{80,}=*["']?\s*$/,
];

export function hasSecretForm(line: string): boolean {
  return secretForms.some((form) => form.test(line));
}

/**
 * Replaces what has the form of a password, a key or a webhook.
 * @param searched the part of a line in which a single run of letters and digits counts
 */
export function replaceRandomTokens(
  text: string,
  known: Vocabulary,
  replacement: (token: string) => string,
  searched: (line: string) => string = (line) => line,
): string {
  // The slashes of a key split it into runs, some of which look like words.
  const isKey = (word: string): boolean =>
    known.otherRuns(word).some((run) => run.length >= minKeyRunLength && !commandOrId.test(run));
  return text.replaceAll(/^.+$/gm, (line) => {
    const isSecret = hasSecretForm(`: ${line}`);
    const withoutKeys = line
      .replaceAll(url, (found) => found.replaceAll(uuid, replacement))
      .replaceAll(encodedWord, (word) => (isKey(word) ? replacement(word) : word));
    return known
      .otherRuns(searched(line))
      .filter((run) => isSecret || generated.test(run) || hexToken.test(run))
      .reduce((rest, run) => rest.replaceAll(run, replacement), withoutKeys)
      .replaceAll(urlLogin, replacement);
  });
}

/** The tokens that reports and logs hide. A short one may be a name that explains a failure. */
export function scriptTokens(redisTexts: readonly string[], known: Vocabulary): readonly string[] {
  const tokens = new Set<string>();
  for (const text of new Set(redisTexts)) {
    replaceRandomTokens(text, known, (token) => {
      const isLong = token.length >= minKeyRunLength || text.includes(`//${token}@`);
      if (isLong && !known.isWords(token)) tokens.add(token);
      return token;
    });
  }
  return [...tokens];
}
