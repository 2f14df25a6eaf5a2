import { providerTraits } from '../../model/provider-traits.ts';
import { capabilitiesOf } from '../capabilities.ts';
import { disturbanceName } from '../disturbance.ts';
import type { Provider, ProviderOptions } from '../provider.ts';
import { type NodeLossTimings, realNodeLoss } from './agent/machines.ts';
import { fidelityOf } from './fidelity.ts';
import { freezeDisk } from './frozen-disk.ts';
import { listingByVersion } from './listing.ts';
import { hostPort, loadBalancerPorts } from './load-balancer-ports.ts';
import { NodeProcess } from './node-process.ts';

export interface EmbeddedOptions extends ProviderOptions {
  /** The number of nodes to simulate; 1 by default. */
  readonly nodes?: number;
  /** The number of zones over which the workers are labelled; none by default. */
  readonly zones?: number | undefined;
  /** When a lost node is given up; by default as on a real cluster. */
  readonly nodeLoss?: { readonly [K in keyof NodeLossTimings]: number | null };
}

/**
 * Starts a small Kubernetes on this machine: its pods are real processes in their own namespaces.
 * Everything ends with `dispose`, when the signal aborts during the start, and with the death of
 * this process. Nothing is left on the host.
 * @throws InfrastructureError when this machine cannot do it (probeEmbedded tells why)
 */
export async function openEmbedded(options: EmbeddedOptions): Promise<Provider> {
  const { namespace, log, signal, undo } = options;
  const { nodes = 1, zones } = options;
  const nodeLoss = {
    notReadyAfterMs: options.nodeLoss?.notReadyAfterMs ?? realNodeLoss.notReadyAfterMs,
    evictAfterMs: options.nodeLoss?.evictAfterMs ?? realNodeLoss.evictAfterMs,
  };
  const agent = await NodeProcess.start({
    namespace,
    nodes,
    zones,
    nodeLoss,
    log,
    signal,
  });
  const undoId = await undo.record({ kind: 'embedded-node', ...agent.identity });
  let fidelity: readonly string[] = [];
  let disposed = false;

  const list = listingByVersion((request, abort) => agent.call('list', request, abort));

  return {
    name: 'embedded',
    traits: providerTraits.embedded,
    namespace,
    capabilities: capabilitiesOf.embedded,
    environment: () => ({
      provider: 'embedded',
      kubernetes: 'embedded (imitates 1.37)',
      fidelity: [...fidelityOf(nodes, nodeLoss), ...fidelity],
      gaps: [...agent.notTested],
    }),
    apply: async (objects, abort) => {
      ({ fidelity } = await agent.call('apply', { objects }, abort));
    },
    remove: async (selector, abort) => {
      await agent.call('remove', { selector }, abort);
    },
    list,
    exec: async (pod, container, argv, { stdin, timeoutMs, tailBytes }, abort) => {
      const request = { pod, container, argv, stdin: stdin ?? null, timeoutMs, tailBytes };
      const result = await agent.call('exec', request, abort, { timeoutMs: timeoutMs + 5000 });
      return {
        exitCode: result.exitCode,
        stdout: Buffer.from(result.stdout),
        stderr: Buffer.from(result.stderr),
      };
    },
    logs: (pod, container, { previous = false }, abort) =>
      agent.call('logs', { pod, container, previous }, abort),
    readLog: ({ name, uid }, container, { after }, abort) =>
      agent.call('readLog', { name, uid, container, after }, abort),
    deletePod: async ({ name, uid }, { graceSeconds, hold, ownerAway = false }, abort) => {
      // A hold needs no undo of its own, because it is in the node's memory and ends with the node.
      return agent.call('deletePod', { name, uid, graceSeconds, hold, ownerAway }, abort);
    },
    scale: async (deployment, replicas, abort) => {
      const before = await agent.call('scaleDeployment', { deployment, replicas }, abort);
      return {
        before,
        restore: async (until) => {
          const now = await agent.call('scaleDeployment', { deployment, replicas: before }, until);
          return [replicas, before].includes(now)
            ? null
            : `it was scaled to ${now} outside this run`;
        },
      };
    },
    evictPod: (pod, abort) => agent.call('evictPod', { ...pod }, abort),
    deleteClaims: (pod, abort) => agent.call('deleteClaims', { ...pod }, abort),
    signalProcess: async ({ name, uid }, container, signal, abort) => {
      await agent.call('signalProcess', { name, uid, container, signal }, abort);
    },
    delayRestart: async (pod, container, delayMs, abort) => {
      await agent.call('delayRestart', { pod, container, delayMs }, abort);
    },
    endRestartDelay: async (pod, abort) => {
      await agent.call('endRestartDelay', pod, abort);
    },
    disturb: async (pod, disturbance, { faultId, healAfterMs }, abort) => {
      // Like a hold, it ends with the node, and the node ends with the tool.
      const name = disturbanceName(faultId, pod);
      await agent.call('disturb', { pod, name, disturbance, healAfterMs }, abort);
      return {
        proof: (until) => agent.call('disturbanceProof', { name }, until),
        heal: (until) => agent.call('healDisturbance', { name }, until),
      };
    },
    refuseDns: async ({ name, healAfterMs }, abort) => {
      await agent.call('refuseDns', { name, healAfterMs }, abort);
      return {
        proof: (pod, until) => agent.call('dnsRefusalProof', { name, pod }, until),
        heal: async (until) => void (await agent.call('healDisturbance', { name }, until)),
      };
    },
    breakNode: async (node, how, _options, abort) => {
      await agent.call('breakNode', { node, how }, abort);
    },
    provideDisks: async (disks, abort) => {
      await agent.call('provideDisks', disks, abort);
    },
    syncDisks: async (abort) => {
      await agent.call('syncDisks', null, abort);
    },
    cutPower: async (node, _options, abort) => {
      await agent.call('cutPower', { node }, abort);
    },
    stallDisk: async ({ claim, healAfterMs }, abort) => {
      const claims = await list('PersistentVolumeClaim', null, abort);
      const uid = claims.find(({ metadata }) => metadata.name === claim)?.metadata.uid;
      return freezeDisk(uid ?? '', healAfterMs, undo, abort);
    },
    powerLossProof: (claim, abort) => agent.call('powerLossProof', { claim }, abort),
    labelNode: async (node, labels, abort) => {
      await agent.call('labelNode', { node, labels }, abort);
    },
    healNode: async (node, abort) => {
      await agent.call('healNode', { node }, abort);
    },
    offerAddress: async ({ pod, ip }, abort) => {
      await agent.call('offerAddress', { pod, ip }, abort);
      return {
        async [Symbol.asyncDispose]() {
          if (!abort.aborted) await agent.call('offerAddress', { pod, ip: null }, abort);
        },
      };
    },
    release: async (hold, abort) => {
      await agent.call('release', hold, abort);
    },
    endpoint: loadBalancerPorts(agent, list, signal),
    forward: async (pod, port, abort) => ({
      host: '127.0.0.1',
      port: await hostPort((handle) => agent.call('servePod', { pod, port }, abort, { handle })),
    }),
    async confine() {}, // the node's network namespace has no interface that leads outside
    keep() {}, // the node ends with the tool, whatever the plan says
    dispose: async () => {
      if (disposed) return;
      disposed = true;
      await agent.stop();
      await undo.done(undoId);
    },
  };
}
