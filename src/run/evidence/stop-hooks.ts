import type { TopologyContext } from '../context.ts';
import { failoverHooks, preStopHooks } from '../setup/pre-stop-hooks.ts';
import { type KubeEvent, listEvents } from '../setup/start/kube-events.ts';

type HookContext = Pick<TopologyContext, 'provider' | 'recorder' | 'signal' | 'redact' | 'setup'>;

const maxLines = 5;
const maxLineLength = 300;

/**
 * Records the preStop hooks of servers that the manifests do not show, as on an operator's pods, and
 * those that have a failover command.
 */
export async function recordStopHooks(context: HookContext): Promise<void> {
  const { provider, recorder, signal, setup } = context;
  const known = new Set(
    recorder.events.flatMap((one) => (one.kind === 'pre-stop' ? one.containers : [])),
  );
  // Without the list only a warning may be missed.
  const pods = await provider.list('Pod', null, signal).catch(() => []);
  const servers = pods.filter(({ metadata }) => {
    const part = recorder.world.pods.get(metadata.uid ?? '')?.part;
    return part === 'redis' || part === 'sentinel';
  });
  const containers = [...new Set(preStopHooks(servers))].filter((name) => !known.has(name));
  const withFailover = servers.flatMap((pod) =>
    failoverHooks(pod, setup.objects).map((name) => `${pod.metadata.uid}/${name}`),
  );
  if (containers.length + withFailover.length > 0)
    recorder.record({ kind: 'pre-stop', containers, withFailover });
}

/** Records each preStop hook that failed on a target of the fault, with the end of its output. */
export async function recordFailedHooks(context: HookContext, faultId: string): Promise<void> {
  const { recorder, redact } = context;
  const { events } = recorder;
  if (!events.some(({ kind }) => kind === 'pre-stop')) return;
  const injected = events.find((event) => event.kind === 'fault' && event.faultId === faultId);
  const targets = injected?.kind === 'fault' ? injected.targets : [];
  for (const event of (await listEvents(context)) ?? []) {
    const target = targets.find(({ uid }) => uid === event.uid);
    if (event.reason !== 'FailedPreStopHook' || !target) continue;
    const container = /\{(.+)\}$/.exec(event.fieldPath)?.[1] ?? null;
    // Redact before truncating, because half a secret would not be recognised.
    const lines = redact(await outputOf(context, event, container))
      .split(/[\r\n]+/)
      .filter((line) => line.trim() !== '')
      .slice(-maxLines)
      .map((line) => (line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line));
    recorder.record({ kind: 'hook-failed', faultId, pod: target.pod, container, lines });
  }
}

/** A kubelet keeps a hook's output out of the Event and writes it only to its own log. */
async function outputOf(
  { provider, recorder, signal }: HookContext,
  { uid, message }: KubeEvent,
  container: string | null,
): Promise<string> {
  const eventOutput = message.replace(/^PreStopHook failed:?\s*/, '');
  const seen = recorder.events.findLast((event) => event.kind === 'pod' && event.pod.uid === uid);
  const node = seen?.kind === 'pod' ? seen.pod.nodeName : null;
  if (eventOutput !== '' || node === null) return eventOutput;
  const log = await provider.kubeletLog?.(node, signal).catch(() => '');
  return hookErrorIn(log ?? '', uid, container);
}

/** klog quotes a value of one line, and indents one of several lines between `<` and `>`. */
const hookError = /"PreStop hook failed" err=(?:"((?:[^"\\\n]|\\.)*)"|<\n((?:\s.*\n)*?) ?>)(.*)/g;

/** The exit code and stderr of a container's failed hook in a kubelet's log; empty when it has none. */
function hookErrorIn(log: string, podUid: string, container: string | null): string {
  const entry = [...log.matchAll(hookError)].findLast(
    ([, , , rest = '']) =>
      rest.includes(`podUID="${podUid}"`) && rest.includes(`containerName="${container}"`),
  );
  const text = entry?.[1]?.replaceAll(/\\(["\\])/g, '$1') ?? entry?.[2]?.replaceAll(/^\t/gm, '');
  // The error begins with the whole command, which may hold a password.
  return (text ?? '').replace(/^command '[\s\S]*' (?=exited with \d+)/, '').trim();
}
