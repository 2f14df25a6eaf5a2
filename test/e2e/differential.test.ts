import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { rebootContract } from '../contract/reboots.ts';
import { Workbench } from '../contract/workbench.ts';
import { compare, describeDifference } from '../differential/compare.ts';
import { drawPods } from '../differential/draw.ts';
import { openCluster, runPods } from '../differential/run.ts';
import { findLab } from './lab.ts';

const lab = findLab();
if (lab.missing !== null) console.log(`skipped: the differential test: ${lab.missing}`);

describe.skipIf(lab.missing !== null)('on kind with a worker', { tags: 'nightly' }, () => {
  const bench = new Workbench();
  beforeAll(async () => {
    bench.provider = await openCluster('kind', lab);
  });
  afterAll(() => bench.provider?.dispose());

  rebootContract(bench);

  test('generated pods behave as on embedded', { timeout: 1_800_000 }, async () => {
    // On two cores, a kubelet with many more pods is late by more than the comparison allows.
    const pods = drawPods(11, 12);
    const kind = await runPods(bench.provider, pods, console.log);
    const provider = await openCluster('embedded', lab);
    const embedded = await runPods(provider, pods, console.log).finally(() => provider.dispose());
    expect(compare(pods, embedded, kind).map(describeDifference)).toEqual([]);
  });
});
