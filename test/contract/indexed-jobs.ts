import { expect, test } from 'vitest';
import { asList, asMap } from '../../src/model/json-value.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { isReady, statusOf, type Workbench } from './workbench.ts';

const indexKey = 'batch.kubernetes.io/job-completion-index';

/** Answers with its index and host name. `/exit/N` makes it exit with N, and SIGTERM with 1. */
const server = `
process.on('SIGTERM', () => process.exit(1));
require('node:http').createServer((request, response) => {
  response.end(process.env.JOB_COMPLETION_INDEX + ' ' + require('node:os').hostname());
  if (request.url.startsWith('/exit/')) response.on('finish', () => process.exit(Number(request.url.slice(6))));
}).listen(8080);`;

/** Indexed Jobs, as the load generators use them. */
export function indexedJobContract(bench: Workbench): void {
  test('each pod of an indexed Job knows its index and is reached alone; a failed or deleted one is not replaced', async () => {
    const labels = bench.owns('indexed');
    const container = {
      name: 'main',
      image: 'node:26',
      command: ['node', '-e', server],
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
    };
    await bench.apply({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'indexed', labels },
      spec: {
        completionMode: 'Indexed',
        completions: 3,
        parallelism: 3,
        backoffLimitPerIndex: 0,
        template: {
          metadata: { labels },
          spec: { restartPolicy: 'Never', containers: [container] },
        },
      },
    });
    let pods: readonly KubeObject[] = [];
    await bench.until('three ready pods', async () => {
      pods = (await bench.pods('indexed')).toSorted((a, b) =>
        a.metadata.name.localeCompare(b.metadata.name),
      );
      const ready = pods.filter((pod) => isReady(statusOf(pod))).length;
      return ready === 3 || `${ready} ready`;
    });
    const ask = async (index: number, path: string) => {
      const name = pods[index]?.metadata.name ?? '';
      const to = await bench.provider.forward?.(name, 8080, bench.signal);
      return (
        await fetch(`http://${to?.host}:${to?.port}${path}`, { signal: bench.signal })
      ).text();
    };
    for (const [index, { metadata }] of pods.entries()) {
      expect(metadata).toMatchObject({
        name: expect.stringMatching(`^indexed-${index}-`),
        labels: { [indexKey]: String(index) },
        annotations: { [indexKey]: String(index) },
      });
      expect(await ask(index, '/')).toBe(`${index} indexed-${index}`);
    }
    const status = async () =>
      asMap((await bench.provider.list('Job', 'contract-test=indexed', bench.signal))[0]?.status);

    await ask(0, '/exit/1');
    await bench.deletePod(pods[1] as KubeObject, null);
    await bench.until('two failed indexes', async () => {
      const now = await status();
      return now.failedIndexes === '0,1' || JSON.stringify(now);
    });
    expect(await ask(2, '/exit/0')).toBe('2 indexed-2');
    await bench.until('the Job to fail', async () => {
      const now = await status();
      const end = asList(now.conditions).find((one) => asMap(one).type === 'Failed');
      return asMap(end).reason === 'FailedIndexes' || JSON.stringify(now);
    });
    expect(await status()).toMatchObject({ completedIndexes: '2', succeeded: 1, failed: 2 });
    const first = pods.map(({ metadata }) => metadata.uid);
    for (const { metadata } of await bench.pods('indexed')) expect(first).toContain(metadata.uid);
  });
}
