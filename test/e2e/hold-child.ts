import { runLabel } from '../../src/kube/labels.ts';
import { openKubeconfig } from '../../src/provider/kubeconfig/kubeconfig.ts';
import { memoryJournal } from './lab.ts';
import { statefulSet, untilPods } from './objects.ts';

/** A runner of its own for the test that kills it: holds a pod of somebody's cluster down, says `held`, and stays. */
const [kubeconfig = '', context = '', namespace = '', runId = ''] = process.argv.slice(2);
const signal = AbortSignal.timeout(200_000);
const provider = await openKubeconfig({
  kubeconfig,
  context,
  allowContext: context,
  namespace,
  runId,
  signal,
  undo: memoryJournal(),
  log: () => {},
});
await provider.apply([statefulSet('doomed', { labels: { [runLabel]: runId } })], signal);
const ready = (pods: readonly { ready: boolean }[]) => pods[0]?.ready === true;
const [pod] = await untilPods(provider, 'doomed', 'ready', ready, signal);
if (!pod) throw new Error('no pod');
await provider.deletePod(pod, { graceSeconds: 0, hold: true }, signal);
process.stdout.write(`held ${pod.uid}\n`);
setInterval(() => {}, 1000);
