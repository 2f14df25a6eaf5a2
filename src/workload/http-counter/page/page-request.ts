import { classifyAnswer } from '../../http-answer.ts';
import type { HttpProtocol, HttpRequest } from '../../http-target.ts';
import { readPageNumber } from './page-number.ts';
import { UserPattern } from './page-pattern.ts';
import { pageText } from './page-text.ts';

/** A page is named by its path, or by `POST /visits` where only a POST counts. */
export function pageRequest(page: string): Omit<HttpRequest, 'headers'> {
  return page.startsWith('POST ')
    ? { method: 'POST', path: page.slice('POST '.length) }
    : { method: 'GET', path: page };
}

/** The address of a page, and the name of its host that the app was told instead of that one. */
export interface Place {
  readonly origin: string;
  readonly path: string;
  readonly host?: string | undefined;
}

/** Where a link on a page leads: a path on the same host; null when it leads elsewhere. */
export function pathOn(link: string, { origin, path, host }: Place): string | null {
  const to = URL.parse(link, `${origin}${path}`);
  const isHere = to !== null && (to.origin === origin || to.host === host);
  return isHere ? `${to.pathname}${to.search}` : null;
}

/** Where a browser goes after an answer on the same host; null when it stays or leaves. */
export function nextPath(
  status: number,
  location: string | string[] | undefined,
  at: Place,
): string | null {
  if (status < 300 || status >= 400 || typeof location !== 'string') return null;
  return pathOn(location, at);
}

/** A browser gives up after this many redirects. */
export const maxRedirects = 3;

/**
 * The `cookie` header that a browser sends next, after an answer that sets cookies. Some pages
 * redirect a new client until the cookie comes back.
 */
export function cookiesAfter(sent: string, set: string | string[] | undefined): string {
  const pairs = [sent, ...[set ?? []].flat()].flatMap((text, at) =>
    at === 0 ? text.split('; ') : (text.split(';')[0] ?? ''),
  );
  const jar = new Map(
    pairs.filter((pair) => pair.includes('=')).map((pair) => [pair.split('=')[0], pair.trim()]),
  );
  return [...jar.values()].join('; ');
}

/**
 * Requests a page as a browser without cookies would, and reads the number on it.
 * @param namesServer false ignores `x-node`: one that means something else would turn an allowed
 * loss into a forbidden one
 */
export function pageProtocol(
  page: {
    readonly origin: string;
    readonly path: string;
    readonly pattern: RegExp;
    readonly headers: HttpRequest['headers'];
  },
  namesServer = true,
): HttpProtocol {
  return {
    spec: {
      kind: 'page',
      path: page.path,
      headers: page.headers,
      pattern: page.pattern.source,
      isUserPattern: page.pattern instanceof UserPattern,
      namesServer,
    },
    request: () => ({ ...pageRequest(page.path), headers: page.headers }),
    answer(response, body) {
      const text = pageText(body, response.headers['content-encoding']);
      const answer = classifyAnswer(response, readPageNumber(text, page.pattern));
      return namesServer ? answer : { ...answer, node: null };
    },
    redirect({ path, headers }, response, redirects) {
      const at = { origin: page.origin, path, host: headers.host };
      const next = nextPath(response.status, response.headers.location, at);
      if (next === null || redirects === maxRedirects) return null;
      const cookie = cookiesAfter(headers.cookie ?? '', response.headers['set-cookie']);
      return {
        method: 'GET',
        path: next,
        headers: cookie === '' ? headers : { ...headers, cookie },
      };
    },
  };
}
