/**
 * `npm run measure -- differential [SEED...] [--pods N] [--keep DIR]` runs each seed's pods on
 * embedded and on kind, and exits 1 after a difference. A trace of kind in the `--keep` folder is
 * used again, so a correction of embedded can be tried without a cluster.
 */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Provider } from '../../src/provider/provider.ts';
import { compare, describeDifference } from '../../test/differential/compare.ts';
import { drawPods } from '../../test/differential/draw.ts';
import { objectsOf } from '../../test/differential/objects.ts';
import { openCluster, runPods } from '../../test/differential/run.ts';
import { findLab } from '../../test/e2e/lab.ts';

export async function measureDifferential(args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      pods: { type: 'string', default: '12' },
      keep: { type: 'string', default: 'reports/differential' },
    },
  });
  const seeds = positionals.length > 0 ? positionals : ['1'];
  // A kubelet takes 110 pods.
  if (
    ![...seeds, values.pods].every((text) => /^[1-9]\d*$/.test(text)) ||
    Number(values.pods) > 100
  ) {
    console.error(
      'measure: expected whole numbers of 1 or more as seeds, and --pods from 1 to 100',
    );
    return 64;
  }
  mkdirSync(values.keep, { recursive: true });
  await using clusters = new AsyncDisposableStack();
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => clusters.disposeAsync().finally(() => process.exit(130)));
  let kind: Provider | undefined;
  let differing = 0;
  for (const seed of seeds) {
    const pods = drawPods(Number(seed), Number(values.pods));
    const drawn = createHash('sha256').update(JSON.stringify([pods, pods.map(objectsOf)]));
    const stem = join(values.keep, `${seed}-${drawn.digest('hex').slice(0, 8)}`);
    if (!existsSync(`${stem}-kind.json`)) {
      kind ??= clusters.adopt(await openCluster('kind', findLab()), (one) => one.dispose());
      writeFileSync(`${stem}-kind.json`, JSON.stringify(await runPods(kind, pods, console.error)));
    }
    const embedded = await openCluster('embedded', findLab());
    const trace = await runPods(embedded, pods, console.error).finally(() => embedded.dispose());
    writeFileSync(`${stem}-embedded.json`, JSON.stringify(trace));
    const differences = compare(pods, trace, JSON.parse(readFileSync(`${stem}-kind.json`, 'utf8')));
    for (const difference of differences) console.log(describeDifference(difference));
    differing += new Set(differences.map(({ pod }) => pod)).size;
  }
  const total = seeds.length * Number(values.pods);
  console.log(
    `differential: ${differing} of ${total} pods differ; the traces are in ${values.keep}`,
  );
  return differing === 0 ? 0 : 1;
}
