import { expect, test, vi } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { lintCommand } from '../../../src/cli/lint-command.ts';
import type { LiveResult } from '../../../src/lint/result.ts';
import { releasedFiles, shapeOf } from '../../unit/cli/released-fixture.ts';
import { serveLiveNamespace } from '../support/live-namespace.ts';

test('lint --live --json has each name, type and finding that 2f699c03 printed for the same servers', async () => {
  const released: LiveResult = JSON.parse(releasedFiles('2f699c03-live')['live.json'] ?? '');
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
