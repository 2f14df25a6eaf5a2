import { podState } from '../../../kube/pod-state.ts';
import { describeError, InfrastructureError } from '../../../model/errors.ts';
import { SetupBroken, type Stage } from '../../stage.ts';
import { partOf } from '../servers/part.ts';
import { isPulling } from '../start/kube-events.ts';
import { startTrouble } from '../start/start-trouble.ts';

/**
 * Watches the pods of the plan's steps while somebody waits for them.
 * @returns a function that looks once. It throws when something has kept a pod from starting for
 * too long: SetupBroken with the last line of its log, or InfrastructureError for an image or node
 * that is missing
 */
export function watchStuckPods({
  provider,
  recorder,
  signal,
}: Pick<Stage, 'provider' | 'recorder' | 'signal'>): () => Promise<void> {
  const since = new Map<string, number>();
  return async () => {
    for (const object of await provider.list('Pod', null, signal)) {
      const pod = podState(object);
      const trouble = pod.terminating ? null : startTrouble(pod, provider.name);
      // Sentinels that start together with their master crash until its name can be resolved.
      const mayCrash = trouble?.kind === 'crash' && partOf(object, null) === 'sentinel';
      if (trouble === null || mayCrash) {
        since.delete(pod.uid);
        continue;
      }
      const sinceUs = since.get(pod.uid) ?? recorder.nowUs();
      since.set(pod.uid, sinceUs);
      if ((recorder.nowUs() - sinceUs) / 1000 < trouble.lastsMs) continue;
      if (trouble.transientPull && (await isPulling({ provider, signal }, pod))) continue;
      const text = `pod ${pod.name} cannot start: ${trouble.text}`;
      if (trouble.kind === 'infrastructure') throw new InfrastructureError(text + trouble.next);
      const log = await provider
        .logs(pod.name, pod.containers[0]?.name ?? '', { previous: true }, signal)
        .catch(describeError);
      throw new SetupBroken(`${text}; it wrote: ${tellingLine(log)}`);
    }
  };
}

/** The line that names the error, even if a stack trace follows it; otherwise the last line. */
function tellingLine(log: string): string {
  const lines = log.split('\n').filter((line) => line.trim() !== '');
  return (
    lines.find((line) => /error|fatal|panic/i.test(line)) ??
    lines.at(-1) ??
    'nothing'
  ).trim();
}
