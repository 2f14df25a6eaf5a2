import { expect, test } from 'vitest';
import type { KubeConnection } from '../../../../src/kube/client/connection.ts';
import { KubeApiError } from '../../../../src/kube/client/errors.ts';
import { podLogs } from '../../../../src/kube/client/logs.ts';

/** Goal: two answers with status 404 are told apart. Method: the words of API server 1.34. */
const logsAfter = (detail: string) =>
  podLogs(
    {
      sendPersistently: () => Promise.reject(new KubeApiError('read', 404, 'NotFound', detail)),
    } as unknown as KubeConnection,
    { namespace: 'ns', pod: 'new', container: 'main' },
    {},
    new AbortController().signal,
  );

test('a pod that its kubelet does not know yet has an empty log; one that does not exist has none', async () => {
  expect(await logsAfter('the server could not find the requested resource ( pods/log new)')).toBe(
    '',
  );
  await expect(logsAfter('pods "new" not found')).rejects.toThrow('not found');
});
