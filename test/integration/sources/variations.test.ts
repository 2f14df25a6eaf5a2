import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, toolProgram } from '../../support/tool-program.ts';
import { describeVariation, drawVariation } from '../../support/variations/draw.ts';
import { runnableHere, runVariation } from '../../support/variations/run.ts';

for (const seed of [3, 8, 10, 19, 26, 29, 32, 40, 45, 51, 75, 96]) {
  test.concurrent(`variation ${seed} has its verdict, and the witness agrees`, {
    tags: 'nightly',
  }, async () => {
    const missing = new Set<string>();
    const variation = runnableHere(drawVariation(seed), 'embedded', missing);
    for (const lack of missing) console.log(`not drawn: ${lack}`);
    const folder = join(root, `reports/variations/${seed}-embedded`);
    const { outcome, detail } = await runVariation(variation, {
      provider: 'embedded',
      cli: toolProgram(),
      keepIn: (one) => (one.outcome === 'agrees' ? null : folder),
    });
    expect(outcome, `${describeVariation(variation)}: ${detail}; see ${folder}`).toBe('agrees');
  });
}
