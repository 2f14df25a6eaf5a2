import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ownImage } from '../../src/kube/images.ts';
import { openActionStep } from '../support/action-step.ts';
import { takeRunSlot } from '../support/machine/run-slot.ts';
import { readReport } from '../support/run-tool.ts';
import { root, toolProgram } from '../support/tool-program.ts';

/** Goal: the Action works on the Node that GitHub's runner gives it, which the command refuses. */
const node = process.env.KINDLAB_RUNNER_NODE ?? '';

describe.skipIf(node === '')("on the runner's Node", () => {
  test("the Action passes on embedded, where that Node also plays the pods' image", async () => {
    const version = execFileSync(node, ['--version'], { encoding: 'utf8' }).trim();
    const using = `using: node${Number.parseInt(version.slice(1), 10)}\n`;
    expect(readFileSync(join(root, 'action.yml'), 'utf8')).toContain(using);
    using _slot = await takeRunSlot();
    await using step = openActionStep({
      node,
      main: toolProgram('action'),
      post: toolProgram('post'),
      inputs: { provider: 'embedded', topology: 'standalone', 'assert-only': 'true', rate: '40' },
    });
    const { exitCode, output } = await step.startMain().ended;
    expect(exitCode, output).toBe(0);
    const { report } = readReport(join(step.dir, 'report'));
    expect(report.verdict).toBe('pass');
    expect(report.environment.fidelity).toContain(`${ownImage} is the local Node ${version}`);
    expect(await step.post()).toMatchObject({ exitCode: 0 });
  });

  test('the command asks for a newer one', () => {
    const { status, stderr } = spawnSync(node, [toolProgram(), '--version'], { encoding: 'utf8' });
    expect(stderr).toMatch(/^redis-k8s-chaos needs Node 26 or newer; this is Node 24\./);
    expect(status).toBe(3);
  });
});
