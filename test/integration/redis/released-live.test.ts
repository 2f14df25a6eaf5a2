import { expect, test, vi } from 'vitest';
import { lintLive } from '../../../src/api.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { lintCommand } from '../../../src/cli/lint-command.ts';
import { LiveMetrics } from '../../../src/lint/live/metrics.ts';
import type { LiveResult } from '../../../src/lint/result.ts';
import { releasedFiles, shapeOf } from '../../unit/cli/released-fixture.ts';
import { serveLiveNamespace } from '../support/live-namespace.ts';

test('lint --live --json has each name, type and finding that 1.8.0 printed for the same servers', async () => {
  const released: LiveResult = JSON.parse(releasedFiles('4fc3ec93-json')['live.json'] ?? '');
  await using cleanup = new AsyncDisposableStack();
  const kubeconfig = await serveLiveNamespace(cleanup);
  const invocation = parseArguments(['lint', '--live', '--json', '--kubeconfig', kubeconfig]);
  if (invocation.command !== 'lint') throw new Error('not lint');
  using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await lintCommand(invocation, new AbortController().signal);
  const printed: LiveResult = JSON.parse(write.mock.calls.map(([text]) => text).join(''));
  expect(printed).toEqual(shapeOf(released));
  const findings = (result: LiveResult) =>
    result.findings.map(({ id, severity, fix }) => `${severity} ${id} ${fix.place.object}`);
  expect(findings(printed)).toEqual(expect.arrayContaining(findings(released)));
});

test('the metrics have each type, series and value that --serve of 1.8.0 had for the same servers', async () => {
  const released = releasedFiles('4fc3ec93-json')['metrics.txt'] ?? '';
  await using cleanup = new AsyncDisposableStack();
  const metrics = new LiveMetrics(null);
  const readAtS = Number(/timestamp_seconds\{.*\} (.+)/.exec(released)?.[1]);
  metrics.record(await lintLive({ kubeconfig: await serveLiveNamespace(cleanup) }), readAtS * 1000);
  const linesOf = (text: string) => text.split('\n').filter((line) => !line.startsWith('# HELP'));
  expect(linesOf(await metrics.registry.metrics())).toEqual(
    expect.arrayContaining(linesOf(released)),
  );
});
