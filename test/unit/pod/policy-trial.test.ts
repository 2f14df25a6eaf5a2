import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startPolicyTrial } from '../../../src/pod/policy-trial.ts';

test('one round dials the API server often enough to meet each of several', async () => {
  let connections = 0;
  const api = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  await once(api.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void api.close());
  const round = Promise.withResolvers();
  vi.spyOn(console, 'log').mockImplementation(round.resolve);
  const trial = await startPolicyTrial({
    TARGET: '127.0.0.1',
    KUBERNETES_SERVICE_HOST: '127.0.0.1',
    KUBERNETES_SERVICE_PORT: String(api.address().port),
  });
  expect(await round.promise).toMatch(/^[01]{2}1$/);
  await trial.stop(0, 0);
  await expect.poll(() => connections).toBeGreaterThanOrEqual(10);
});
