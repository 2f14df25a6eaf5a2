import { openHostLoad } from '../../platform/host-load.ts';
import type { Recorder } from './recorder.ts';

/** Records the host's load every second, and once more when the returned function stops it. */
export function startHostSampling(recorder: Pick<Recorder, 'record'>): () => void {
  const host = openHostLoad();
  const sample = () => recorder.record({ kind: 'host', ...host.sample() });
  const timer = setInterval(sample, 1000);
  let isStopped = false;
  return () => {
    if (isStopped) return;
    isStopped = true;
    clearInterval(timer);
    sample();
    host.close();
  };
}
