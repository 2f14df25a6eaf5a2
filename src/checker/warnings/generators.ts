import { momentText } from '../../model/duration.ts';
import { lostGenerators, unloadedKeys } from '../generators.ts';
import type { RunIndex } from '../run-index.ts';

/** The generator pods that the run gave up, as one occurrence. */
export function generatorLosses(run: RunIndex) {
  const lost = lostGenerators(run);
  if (lost.length === 0) return [];
  const unreported = lost.reduce((sum, pod) => sum + pod.unreported, 0);
  const keys = unloadedKeys(run).map(({ key }) => key);
  const unloaded = keys.length === 0 ? '' : `. No load was left for ${keys.join(', ')}`;
  return [
    {
      message: `${lost.length} of ${run.generators?.pods.length} load generators ${lost.length === 1 ? 'was' : 'were'} lost, which left ${unreported} requests unreported. They count as indeterminate, so a lost write among them cannot be seen${unloaded}`,
      evidence: lost.map(
        (pod) =>
          `generator ${pod.index}: ${pod.lost}; ${pod.unreported} requests unreported from ${momentText(pod.reportedUntilUs)} on`,
      ),
    },
  ];
}
