import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { LogPosition, LogRead } from '../../model/kube/log-read.ts';
import type { Disturbance, DisturbanceProof, PodRef } from '../disturbance.ts';
import type { DiskOptions, EvictionAnswer, HoldRef } from '../provider.ts';
import type { NodeLossTimings } from './agent/machines.ts';

/**
 * The tool's calls to the node's agent, with their results. Buffers can be sent over the channel.
 */
export interface AgentCalls {
  apply: { request: { objects: readonly KubeObject[] }; reply: { fidelity: readonly string[] } };
  remove: { request: { selector: string }; reply: null };
  /**
   * `since` is the version of an earlier answer. The reply is null when no object of the kind has
   * changed after it.
   */
  list: {
    request: { kind: string; selector: string | null; since: number | null };
    reply: { version: number; objects: readonly KubeObject[] } | null;
  };
  exec: {
    request: {
      pod: string;
      container: string;
      argv: readonly string[];
      stdin: Uint8Array | null;
      timeoutMs: number;
      tailBytes?: number | undefined;
    };
    reply: { exitCode: number; stdout: Uint8Array; stderr: Uint8Array };
  };
  logs: {
    request: { pod: string; container: string; previous: boolean };
    reply: string;
  };
  readLog: {
    request: { name: string; uid: string; container: string; after: LogPosition | null };
    reply: LogRead;
  };
  deletePod: {
    request: {
      name: string;
      uid: string;
      graceSeconds: number | null;
      hold: boolean;
      ownerAway: boolean;
    };
    reply: HoldRef | null;
  };
  /** The reply is the previous number of pods. */
  scaleDeployment: { request: { deployment: string; replicas: number }; reply: number };
  evictPod: { request: { name: string; uid: string }; reply: EvictionAnswer };
  deleteClaims: {
    request: { name: string; uid: string; container?: string | undefined };
    reply: readonly string[];
  };
  signalProcess: {
    request: { name: string; uid: string; container: string; signal: 'SIGKILL' | 'SIGTERM' };
    reply: null;
  };
  delayRestart: { request: { pod: PodRef; container: string; delayMs: number }; reply: null };
  endRestartDelay: { request: PodRef; reply: null };
  /** A null address withdraws the offer. */
  offerAddress: { request: { pod: string; ip: string | null }; reply: null };
  release: { request: HoldRef; reply: null };
  disturb: {
    request: { pod: PodRef; name: string; disturbance: Disturbance; healAfterMs: number };
    reply: null;
  };
  refuseDns: { request: { name: string; healAfterMs: number }; reply: null };
  dnsRefusalProof: { request: { name: string; pod: PodRef }; reply: DisturbanceProof };
  disturbanceProof: { request: { name: string }; reply: DisturbanceProof };
  healDisturbance: { request: { name: string }; reply: boolean };
  breakNode: { request: { node: string; how: 'stop' | 'cut' }; reply: null };
  provideDisks: { request: DiskOptions; reply: null };
  syncDisks: { request: null; reply: null };
  cutPower: { request: { node: string }; reply: null };
  powerLossProof: { request: { claim: string }; reply: DisturbanceProof };
  labelNode: { request: { node: string; labels: Readonly<Record<string, string>> }; reply: null };
  healNode: { request: { node: string }; reply: null };
  /** The message carries a listening server as its handle. */
  serve: { request: { service: string; portName: string }; reply: null };
  /** The same for the port of one pod. */
  servePod: { request: { pod: string; port: number }; reply: null };
}

export type CallName = keyof AgentCalls;

export interface AgentOptions {
  readonly namespace: string;
  /** The number of nodes to simulate, at least 1. */
  readonly nodes: number;
  readonly zones?: number | undefined;
  readonly nodeLoss: NodeLossTimings;
}

export type ToAgent =
  | { readonly kind: 'start'; readonly options: AgentOptions }
  | {
      readonly kind: 'call';
      readonly id: number;
      readonly name: CallName;
      readonly request: unknown;
    }
  | { readonly kind: 'cancel'; readonly id: number };

/** An error as it is sent over the channel: the name of its class and its message. */
export interface RemoteError {
  readonly type: 'usage' | 'infrastructure';
  readonly message: string;
  /** The fields of a DeadlineError; null for other errors. */
  readonly deadline: { what: string; waitedMs: number; lastSeen: string } | null;
}

export type FromAgent =
  | { readonly kind: 'booted' }
  | { readonly kind: 'ready' }
  | { readonly kind: 'reply'; readonly id: number; readonly reply: unknown }
  | { readonly kind: 'failure'; readonly id: number | null; readonly error: RemoteError }
  /** The run cannot go on; every call fails with this reason from now on. */
  | { readonly kind: 'fatal'; readonly reason: string }
  | { readonly kind: 'not-tested'; readonly line: string }
  | { readonly kind: 'log'; readonly line: string };
