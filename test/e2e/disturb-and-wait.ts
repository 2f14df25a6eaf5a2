import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import type { Disturbance } from '../../src/provider/disturbance.ts';
import type { ContainerRuntime } from '../../src/provider/kind/container-runtime.ts';
import { createNodeDisturbances } from '../../src/provider/kind/node-disturbance.ts';
import { podOnNode } from '../../src/provider/kind/pod-on-node.ts';
import { memoryJournal } from './lab.ts';

/** What this process does to a pod before it is killed. */
export interface Deeds {
  readonly controlPlane: string;
  readonly pod: KubeObject;
  readonly witness: KubeObject;
  readonly disturbances: readonly Disturbance[];
  readonly healAfterMs: number;
}

/** `node disturb-and-wait.ts DEEDS`: does them all, says `done`, and would never heal anything. */
const deeds = JSON.parse(process.argv[2] ?? '') as Deeds;
const runtime: ContainerRuntime = { program: 'docker', version: '', direct: true };
const disturb = createNodeDisturbances(runtime, memoryJournal(), deeds.controlPlane);
const [pod, witness] = [podOnNode(deeds.pod), podOnNode(deeds.witness)];
for (const [at, disturbance] of deeds.disturbances.entries()) {
  const options = { name: `rkc-left-${at}`, healAfterMs: deeds.healAfterMs };
  await disturb(pod, witness, disturbance, options, AbortSignal.timeout(60_000));
}
console.log('done');
setInterval(() => {}, 60_000);
