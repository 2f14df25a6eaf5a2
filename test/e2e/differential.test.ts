import { expect, test } from 'vitest';
import { compare, describeDifference } from '../differential/compare.ts';
import { drawPods } from '../differential/draw.ts';
import { openCluster, runPods } from '../differential/run.ts';
import { findLab } from './lab.ts';

const lab = findLab();
if (lab.missing !== null) console.log(`skipped: the differential test: ${lab.missing}`);

test.skipIf(lab.missing !== null)(
  'generated pods behave on embedded as on kind',
  { tags: 'nightly', timeout: 1_800_000 },
  async () => {
    const pods = drawPods(1, 40);
    const traceOn = async (name: 'embedded' | 'kind') => {
      const provider = await openCluster(name, lab);
      return runPods(provider, pods, console.log).finally(() => provider.dispose());
    };
    const differences = compare(pods, await traceOn('embedded'), await traceOn('kind'));
    expect(differences.map(describeDifference)).toEqual([]);
  },
);
