/** What replaces a secret. */
export const redactionMark = '******';

/** Whether a text in the value has the mark. A longer row of stars is the user's own. */
export function hasRedactionMark(value: unknown): boolean {
  return /(?<!\*)\*{6}(?!\*)/.test(JSON.stringify(value));
}

/** The parameters of a URL's query. One without `=` is all value, since it may be a token. */
export function parametersOf(
  url: string,
): readonly { readonly name: string; readonly value: string }[] {
  const query = /\?(.*)/s.exec(url)?.[1] ?? '';
  return query.split('&').map((pair) => {
    const [, name = '', value = pair] = /^([^=]*)=(.*)/s.exec(pair) ?? [];
    return { name, value };
  });
}

/** A URL or a path without its user part and the values of its query. */
export function hideUrlSecrets(url: string): string {
  const pairs = parametersOf(url).map(
    ({ name, value }) => `${name && `${name}=`}${value && redactionMark}`,
  );
  return url
    .replace(/\?.*/s, () => `?${pairs.join('&')}`)
    .replace(/^((?:[\w+.-]+:)?\/\/)[^/?]*@/, `$1${redactionMark}@`);
}

/** A URL or a path in a text, without the punctuation that follows it. */
export const urlPattern = /(?:\b[a-z][\w+.-]{0,30}:)?\/[^\s"'<>`]*[^\s"'<>`.,:;)]/gi;

export function hideSecretsOfUrls(text: string): string {
  return text.replaceAll(urlPattern, hideUrlSecrets);
}
