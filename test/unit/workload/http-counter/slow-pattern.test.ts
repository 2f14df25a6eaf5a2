import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { startLoad } from '../../../../src/run/load/load.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import type { RunServices } from '../../../../src/workload/driver.ts';
import { pageSession } from '../../../../src/workload/http-counter/driver.ts';
import type { Page } from '../../../../src/workload/http-counter/page/find-page.ts';
import { UserPattern } from '../../../../src/workload/http-counter/page/page-pattern.ts';
import { plan } from '../../checker/script-plan.ts';
import { folderOf } from '../../kube/manifest-files.ts';

test('a --pattern that is too slow for a page under load ends the run unjudged', async () => {
  const server = createServer((_, response) =>
    response.end('The counter is not available at the moment, sorry.'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const searched = Promise.withResolvers<void>();
  const context = {
    plan: { ...plan, load: { ...plan.load, rate: 5, requestTimeoutMs: 30_000 } },
    runId: 'r0',
    folder: { path: await folderOf({}) },
    recorder: { world: emptyWorld, nowUs: () => performance.now() * 1000, record: () => {} },
    progress: { say: () => {}, status: () => {}, pulse: () => {} },
    history: { add: ({ error }: { error: string }) => error === 'no-number' && searched.resolve() },
  } as unknown as TopologyContext;
  const page = {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    key: 'hits',
    path: '/',
    headers: {},
    pattern: new UserPattern(String.raw`(?:.*)*(\d+) visits`) as RegExp,
  } as Page;

  await using load = await startLoad(context, pageSession(context, {} as RunServices, page));
  await searched.promise;
  expect(load.contradiction()).toContain('takes too long');
  await expect(load.drain()).rejects.toMatchObject({ name: 'UsageError' });
});
