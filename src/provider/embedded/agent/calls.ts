import type { Server } from 'node:net';
import { imagesOf } from '../../../kube/pod-template.ts';
import { DeadlineError, InfrastructureError } from '../../../model/errors.ts';
import { standInPrefix } from '../../../model/report.ts';
import { lastWords } from '../../../model/text/text-ends.ts';
import type { PodRef } from '../../disturbance.ts';
import type { AgentCalls, CallName } from '../protocol.ts';
import { type AddressSource, applyObjects } from './apply.ts';
import type { ContainerRunner } from './container/container-runner.ts';
import { readLogSince } from './container/log-since.ts';
import { scaleDeployment } from './controllers/deployment.ts';
import { evictPod } from './controllers/disruption.ts';
import { type Cordoned, Disturbances } from './disturbances.ts';
import { youngerOptionsIn } from './image/younger-options.ts';
import type { Kubelet } from './kubelet/kubelet.ts';
import type { NodeContext } from './kubelet/node-context.ts';
import { isFinished } from './kubelet/pod-facts.ts';
import { listSince, removeMatching } from './listing.ts';
import { serveLoadBalancer, servePod } from './network/load-balancer.ts';
import { labelNode } from './nodes.ts';
import { deleteClaimsOf, deletePodByUid, findPod, releaseHold } from './pod-deletion.ts';
import type { PodSpec } from './store/pod-objects.ts';
import type { ObjectStore } from './store/store.ts';

export type CallHandlers = {
  [Name in CallName]: (
    request: AgentCalls[Name]['request'],
    context: { readonly signal: AbortSignal; readonly handle: unknown },
  ) => Promise<AgentCalls[Name]['reply']> | AgentCalls[Name]['reply'];
};

/** The agent's handler for each call of the tool. */
export function callHandlers(
  node: NodeContext,
  kubelet: Kubelet,
  addresses: AddressSource,
): CallHandlers {
  const { store } = node;
  const ignored = new Set<string>();
  const images = new Set<string>();
  const disturbances = new Disturbances(node.tools, node.log);

  const runnerOf = (podName: string, container: string): ContainerRunner => {
    const pod = store.get('Pod', podName);
    if (!pod) throw new InfrastructureError(`pod ${podName} does not exist`);
    const names = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map((c) => c.name);
    if (!names.includes(container)) {
      throw new InfrastructureError(
        `pod ${podName} has no container ${container}; it has ${names.join(', ')}`,
      );
    }
    const runner = kubelet.container(pod, container);
    if (runner) return runner;
    throw new InfrastructureError(
      `container ${container} of pod ${podName} has not been started; the pod is ${pod.status.phase}`,
    );
  };

  const networkOf = (of: PodRef): string => {
    const sandbox = kubelet.sandbox(findPod(store, of));
    if (sandbox) return sandbox.netFile;
    throw new InfrastructureError(`pod ${of.name} has no network yet`);
  };

  const restartDelays = new Map<string, AbortController>();
  return {
    apply: async ({ objects }) => {
      const oneNode = store.list('Node').length === 1;
      for (const field of applyObjects(store, objects, addresses)) {
        if (oneNode || !isSchedulingField(field)) ignored.add(field);
      }
      for (const reference of objects.flatMap(imagesOf)) {
        const image = await node.images.get(reference);
        if (typeof image === 'string') continue;
        images.add(image.description);
        if (image.standIn) images.add(`${standInPrefix}${image.standIn.text}`);
        if (image.younger === null) continue;
        for (const name of youngerOptionsIn(objects, image.younger, image.description)) {
          const lack = image.younger.unbuilt?.includes(name) ? 'was not built' : 'is too old';
          ignored.add(`${name}, for which the local server ${lack}`);
        }
      }
      const lines = [...ignored].map((field) => `accepted without effect: ${field}`);
      return { fidelity: [...[...images].sort(), ...lines.sort()] };
    },
    remove: ({ selector }) => {
      removeMatching(store, selector);
      return null;
    },
    list: (request) => listSince(store, request),
    exec: async ({ pod, container, argv, stdin, timeoutMs, tailBytes }, { signal }) => {
      const runner = runnerOf(pod, container);
      const running = runner.exec(argv, {
        timeoutMs,
        tailBytes,
        signal,
        ...(stdin ? { stdin } : {}),
      });
      if (!running) {
        throw new InfrastructureError(
          `container ${container} of pod ${pod} is not running: ${JSON.stringify(runner.status.state)}`,
        );
      }
      const outcome = await running;
      if (outcome.timedOut) {
        const written = outcome.stderr.length > 0 ? outcome.stderr : outcome.stdout;
        const what = `${argv.join(' ')} in ${pod}/${container}, now killed`;
        throw new DeadlineError(
          what,
          timeoutMs,
          lastWords(written.toString(), 300) || '(no output)',
        );
      }
      return outcome;
    },
    logs: ({ pod, container, previous }) => {
      const present = store.get('Pod', pod);
      const started = present && kubelet.container(present, container);
      if (!started) {
        runnerExists(present?.spec, pod, container);
        return '';
      }
      return started.log(previous)?.text() ?? '';
    },
    readLog: ({ name, uid, container, after }) => {
      const pod = findPod(store, { name, uid });
      const runner = kubelet.container(pod, container);
      if (!runner) runnerExists(pod.spec, name, container);
      const logs = { current: runner?.log(false) ?? null, previous: runner?.log(true) ?? null };
      return readLogSince(logs, after);
    },
    deletePod: ({ name, uid, ...how }) => deletePodByUid(store, { name, uid }, how),
    scaleDeployment: ({ deployment, replicas }) => scaleDeployment(store, deployment, replicas),
    evictPod: (pod) => evictPod(store, findPod(store, pod)),
    deleteClaims: (pod) => deleteClaimsOf(store, pod),
    signalProcess: ({ name, uid, container, signal }) => {
      findPod(store, { name, uid });
      const { pid } = runnerOf(name, container);
      if (pid) process.kill(pid, signal);
      else throw new InfrastructureError(`container ${container} of pod ${name} is not running`);
      return null;
    },
    delayRestart: ({ pod, container, delayMs }) => {
      findPod(store, pod);
      restartDelays.set(pod.uid, runnerOf(pod.name, container).delayRestart(delayMs));
      return null;
    },
    endRestartDelay: ({ uid }) => {
      restartDelays.get(uid)?.abort();
      return null;
    },
    disturb: async ({ pod, name, disturbance, healAfterMs }) => {
      await disturbances.begin(name, disturbance, healAfterMs, {
        network: networkOf(pod),
        witness: disturbance.how === 'cut' ? networkOf(disturbance.witness.pod) : '',
        pid: disturbance.how === 'pause' ? runnerOf(pod.name, disturbance.container).pid : null,
        node: cordonedNode(store, findPod(store, pod).spec.nodeName ?? ''),
        ...(disturbance.how === 'fill' && { disk: node.disks.of(disturbance.claim) }),
      });
      return null;
    },
    refuseDns: async ({ name, healAfterMs }) => {
      await disturbances.refuseDns(name, healAfterMs);
      return null;
    },
    dnsRefusalProof: ({ name, pod }) => disturbances.proveNoDns(name, pod.name, networkOf(pod)),
    disturbanceProof: ({ name }) => disturbances.proof(name),
    healDisturbance: ({ name }) => disturbances.heal(name),
    breakNode: async ({ node: name, how }) => {
      await kubelet.breakNode(lostNode(store, name), how);
      return null;
    },
    provideDisks: (options) => {
      node.disks.provide(options);
      return null;
    },
    syncDisks: async () => {
      await node.disks.sync();
      return null;
    },
    cutPower: async ({ node: name }, { signal }) => {
      await kubelet.breakNode(lostNode(store, name), 'stop');
      await node.disks.cutPower(name, signal);
      return null;
    },
    powerLossProof: ({ claim }) => node.disks.powerLossProof(claim),
    labelNode: async ({ node: name, labels }) => {
      labelNode(store, name, labels);
      return null;
    },
    healNode: async ({ node: name }) => {
      await kubelet.healNode(name);
      return null;
    },
    offerAddress: ({ pod, ip }) => {
      const owner = store.list('Pod').find((one) => one.status.podIP === ip && !isFinished(one));
      if (owner) throw new InfrastructureError(`${ip} is still in use by ${owner.metadata.name}`);
      node.podAddresses.offer(pod, ip);
      return null;
    },
    release: (hold) => {
      releaseHold(store, hold);
      return null;
    },
    serve: ({ service, portName }, { handle }) => {
      serveLoadBalancer(store, handle as Server, service, portName);
      return null;
    },
    servePod: ({ pod, port }, { handle }) => {
      servePod(store, handle as Server, pod, port);
      return null;
    },
  };
}

function cordonedNode(store: ObjectStore, name: string): Cordoned {
  const node = () => store.get('Node', name);
  return {
    name,
    is: () => node()?.spec.unschedulable === true,
    set: (cordoned) => {
      const found = node();
      if (!found) return;
      found.spec.unschedulable = cordoned;
      store.changed(found);
    },
  };
}

/** Fields that have an effect only when there are several nodes. */
function isSchedulingField(field: string): boolean {
  return /\.(affinity|nodeSelector|tolerations|topologySpreadConstraints)$/.test(field);
}

/**
 * @throws InfrastructureError when there is no such node, or no other that could notice its loss
 */
function lostNode(store: ObjectStore, name: string): string {
  const names = store.list('Node').map(({ metadata }) => metadata.name);
  if (names.includes(name) && names[0] !== name) return name;
  throw new InfrastructureError(
    names.length === 1
      ? 'there is only one node, and it runs the control plane; run with --nodes 2 or more to lose one'
      : `node ${name} cannot be lost; the workers are ${names.slice(1).join(', ')}`,
  );
}

function runnerExists(spec: PodSpec | undefined, pod: string, container: string): void {
  if (!spec) throw new InfrastructureError(`pod ${pod} does not exist`);
  const names = [...(spec.initContainers ?? []), ...spec.containers].map(({ name }) => name);
  if (names.includes(container)) return;
  throw new InfrastructureError(
    `pod ${pod} has no container ${container}; it has ${names.join(', ')}`,
  );
}
