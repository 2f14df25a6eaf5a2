import { describeError } from '../../../../model/errors.ts';
import { stepAttempts } from '../container/command.ts';
import { createSandbox, type Sandbox } from '../image/sandbox.ts';
import { recordEvent } from '../store/kube-events.ts';
import type { Pod } from '../store/pod-objects.ts';
import { type NodeContext, pause } from './node-context.ts';
import { hostnameOf } from './pod-facts.ts';

/**
 * Creates the pod's sandbox with a new address; null when told to stop.
 * @throws InfrastructureError when the last attempt fails too
 */
export async function sandboxFor(
  node: NodeContext,
  pod: Pod,
  stop: AbortSignal,
): Promise<Sandbox | null> {
  for (let attempt = 1; !stop.aborted; attempt++) {
    try {
      return await createSandbox({
        tools: node.tools,
        hostname: hostnameOf(pod),
        ip: node.podAddresses.take(pod.metadata.name),
        serial: node.nextSerial(),
        sharedProcesses: pod.spec.shareProcessNamespace === true,
      });
    } catch (error) {
      if (attempt === stepAttempts) throw error;
      const message = `Failed to create pod sandbox: ${describeError(error)}`;
      recordEvent(node.store, pod, 'Warning', 'FailedCreatePodSandBox', message);
      await pause(1000, stop);
    }
  }
  return null;
}
