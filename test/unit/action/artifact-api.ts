/**
 * A stand-in for "List artifacts for a repository" and "Download an artifact", as
 * https://docs.github.com/en/rest/actions/artifacts describes them. As on GitHub, a request needs a
 * User-Agent, and a download is redirected to a signed address on another origin.
 */
import { once } from 'node:events';
import { globSync, readFileSync, statSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { onTestFinished, vi } from 'vitest';

export const token = 'ghs_0123456789abcdefghij';
export const dayMs = 86_400_000;

export function zipOf(cwd: string): Uint8Array {
  const files = globSync('**', { cwd }).filter((path) => statSync(join(cwd, path)).isFile());
  return zipSync(Object.fromEntries(files.map((path) => [path, readFileSync(join(cwd, path))])));
}

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Also points the runner's variables at it. */
export async function openArtifactApi() {
  const stored: { id: number; name: string; zip: Uint8Array; expiresMs: number; json: object }[] =
    [];
  const api = {
    /** The status that replaces a good answer. */
    failing: {} as { listing?: number; download?: number; storage?: number },
    storageRequests: [] as IncomingHttpHeaders[],
    alive: () => stored.filter(({ expiresMs }) => expiresMs > Date.now()),
    upload(zip: Uint8Array, days: number, run: object = {}, name = 'redis-chaos-history'): void {
      const [id, expiresMs] = [stored.length + 1, Date.now() + days * dayMs];
      const time = (ms: number) => new Date(ms).toISOString().replace(/\.\d+/, '');
      const json = {
        id,
        name,
        size_in_bytes: zip.length,
        created_at: time(Date.now()),
        expires_at: time(expiresMs),
        workflow_run: {
          id: Number(process.env.GITHUB_RUN_ID),
          repository_id: 7,
          head_repository_id: 7,
          head_branch: 'main',
          ...run,
        },
      };
      stored.unshift({ id, name, zip, expiresMs, json });
    },
  };
  const storage = await serve(({ url = '', headers }, response) => {
    api.storageRequests.push(headers);
    const { zip } = stored.find(({ id }) => url.startsWith(`/${id}?`)) ?? {};
    response.setHeader('retry-after', '0');
    response.writeHead(api.failing.storage ?? 200).end(zip);
  });
  const origin = await serve(({ url = '', headers }, response) => {
    const answer = (status: number, body: object = { message: 'refused' }) =>
      void response.writeHead(status).end(JSON.stringify(body));
    if (!headers['user-agent']) return answer(403);
    if (headers.authorization !== `Bearer ${token}`) return answer(401);
    const { pathname, searchParams: query } = new URL(url, origin);
    const [path, id] =
      /^\/repos\/org\/shop\/actions\/artifacts(?:\/(\d+)\/zip)?$/.exec(pathname) ?? [];
    if (!path) return answer(404);
    if (id) {
      if (api.failing.download) return answer(api.failing.download);
      if (!api.alive().some((one) => one.id === Number(id))) return answer(410);
      return void response.writeHead(302, { location: `${storage}/${id}?sig=signed` }).end();
    }
    const named = stored.filter(({ name }) => name === (query.get('name') ?? name));
    const size = Math.min(Number(query.get('per_page') ?? 30), 100);
    const from = (Number(query.get('page') ?? 1) - 1) * size;
    const artifacts = named
      .slice(from, from + size)
      .map(({ json, expiresMs }) => ({ ...json, expired: expiresMs <= Date.now() }));
    response.setHeader('retry-after', '0');
    if (api.failing.listing) return answer(api.failing.listing);
    answer(200, { total_count: named.length, artifacts });
  });
  const variables = { API_URL: origin, REPOSITORY: 'org/shop', REF_NAME: 'main', RUN_ID: '1' };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(`GITHUB_${name}`, value);
  vi.stubEnv('no_proxy', '127.0.0.1');
  return api;
}
