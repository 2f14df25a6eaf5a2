import { runCommand } from './container/command.ts';
import type { Tools } from './image/tools.ts';
import { podGateway } from './network/addresses.ts';

/** `stopped`: without power. `cut`: running, but isolated from everything outside. */
type MachineState = 'up' | 'stopped' | 'cut';

/** When a lost machine has which consequences; on a real cluster after 50 s and 300 s. */
export interface NodeLossTimings {
  /**
   * The silence after which the node and its pods count as not ready, ms
   * (`node-monitor-grace-period`).
   */
  readonly notReadyAfterMs: number;
  /**
   * The time until the pods of a node that is not ready are deleted, ms
   * (`default-unreachable-toleration-seconds`).
   */
  readonly evictAfterMs: number;
}

/** The defaults of kube-controller-manager 1.37 and kube-apiserver. */
export const realNodeLoss: NodeLossTimings = { notReadyAfterMs: 50_000, evictAfterMs: 300_000 };

/**
 * The machines behind the nodes: which are up, since when others are not, and who waits for them.
 */
export class Machines {
  readonly timings: NodeLossTimings;
  readonly #nowMs: () => number;
  readonly #lost = new Map<string, { state: MachineState; sinceMs: number }>();
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(timings: NodeLossTimings, nowMs: () => number) {
    this.timings = timings;
    this.#nowMs = nowMs;
  }

  state(node: string): MachineState {
    return this.#lost.get(node)?.state ?? 'up';
  }

  isUp(node: string | undefined): boolean {
    return node === undefined || !this.#lost.has(node);
  }

  /** How long the node has been silent, ms; 0 while it is up. */
  silentMs(node: string): number {
    const lost = this.#lost.get(node);
    return lost ? this.#nowMs() - lost.sinceMs : 0;
  }

  set(node: string, state: MachineState): void {
    if (state === 'up') {
      this.#lost.delete(node);
      for (const wake of this.#waiting.get(node) ?? []) wake();
      this.#waiting.delete(node);
    } else {
      const sinceMs = this.#lost.get(node)?.sinceMs ?? this.#nowMs();
      this.#lost.set(node, { state, sinceMs });
    }
  }

  /** Resolves when the node is up, which may be now. */
  whenUp(node: string): Promise<void> {
    if (this.isUp(node)) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiting.set(node, [...(this.#waiting.get(node) ?? []), resolve]);
    });
  }
}

/**
 * The rules that isolate machines, from the addresses of the pods on each. Pods on the same machine
 * still reach each other, and the kubelet's probes (from the gateway address) still arrive.
 * Everything else is dropped without an answer, also on open connections.
 */
function cutRules(machines: readonly (readonly string[])[]): string {
  const sets = machines.filter((ips) => ips.length > 0);
  const rules = sets.flatMap((ips) => {
    const here = `{ ${ips.join(', ')} }`;
    const there = `{ ${[...ips, podGateway].join(', ')} }`;
    return [
      `    ip saddr ${here} ip daddr != ${there} drop`,
      `    ip daddr ${here} ip saddr != ${there} drop`,
    ];
  });
  const hooks = ['forward', 'input', 'output'].map(
    (hook) => `  chain ${hook} { type filter hook ${hook} priority 10; jump sever; }`,
  );
  return `add table ip machines
flush table ip machines
table ip machines {
  chain sever {
${rules.join('\n')}
  }
${hooks.join('\n')}
}
`;
}

export async function loadCutRules(
  tools: Tools,
  machines: readonly (readonly string[])[],
): Promise<void> {
  await runCommand(tools.nft, ['-f', '-'], cutRules(machines));
}
