import { describeError, InfrastructureError } from '../../../model/errors.ts';
import { processState, trySignal } from '../../../platform/process-identity.ts';
import { delayArguments, delayCountsScript, delayProof, endDelayScript } from '../../delay.ts';
import { type DiskAction, fillProof } from '../../disk.ts';
import {
  type Cut,
  cutProof,
  cutTable,
  type Delay,
  type Disturbance,
  type DisturbanceProof,
  droppedPackets,
  lossProof,
  tableOf,
  witnessTimeoutMs,
} from '../../disturbance.ts';
import {
  clusterDnsIp,
  dnsRefusalParts,
  dnsRefusalProof,
  witnessLookups,
} from '../../dns-refusal.ts';
import { runCommand } from './container/command.ts';
import { processesBeside } from './container/container-process.ts';
import { findProgram, type Tools } from './image/tools.ts';

interface Place {
  /** The victim's network namespace, as a file. */
  readonly network: string;
  /** For a cut: the witness's network namespace. */
  readonly witness: string;
  /** For a pause: the first process of the container. */
  readonly pid: number | null;
  readonly node: Cordoned;
  /** For a fill: acts on the claim's disk. */
  readonly disk?: (action: DiskAction) => Promise<string>;
}

/** Whether a node takes new pods. */
export interface Cordoned {
  readonly name: string;
  is(): boolean;
  set(cordoned: boolean): void;
}

interface InForce {
  readonly timer: NodeJS.Timeout;
  proof(): Promise<DisturbanceProof>;
  undo(): Promise<void>;
}

/** What is done to running pods from their node, each until it is healed or its time is up. */
export class Disturbances {
  readonly #tools: Tools;
  readonly #log: (line: string) => void;
  readonly #inForce = new Map<string, InForce>();

  constructor(tools: Tools, log: (line: string) => void) {
    this.#tools = tools;
    this.#log = log;
  }

  /** @throws InfrastructureError when that fails */
  async begin(
    name: string,
    disturbance: Disturbance,
    healAfterMs: number,
    place: Place,
  ): Promise<void> {
    if (this.#inForce.has(name)) throw new InfrastructureError(`${name} is in force already`);
    const action =
      disturbance.how === 'cut'
        ? await this.#cut(name, disturbance, place)
        : disturbance.how === 'slow'
          ? delayOf(this.#tools, name, disturbance, place)
          : { pause: pauseOf, cordon: cordonOf, fill: fillOf }[disturbance.how](place);
    await this.#start(name, action, healAfterMs);
  }

  /** @throws InfrastructureError when that fails */
  refuseDns(name: string, healAfterMs: number): Promise<void> {
    const [read, heal, refuse] = dnsRefusalParts(name, this.#tools);
    const run = async (script: string): Promise<void> =>
      void (await runCommand(this.#tools.sh, ['-ec', script]));
    const proof = async () => ({ hit: true, detail: 'new pods have no DNS' });
    const action = { act: () => run(`${read}\n${refuse}`), undo: () => run(heal), proof };
    return this.#start(name, action, healAfterMs);
  }

  async proveNoDns(name: string, pod: string, network: string): Promise<DisturbanceProof> {
    const { nsenter, nft } = this.#tools;
    const table = ['table', 'inet', tableOf(name)];
    const listing = await runCommand(nft, ['list', 'counters', ...table]).catch(() => '');
    const refused = await runCommand(nsenter, [`--net=${network}`, process.execPath, '-e', lookUp]);
    return dnsRefusalProof(pod, listing, Number(refused));
  }

  /** Sets the timer first and then disturbs. */
  async #start(name: string, action: Action, healAfterMs: number): Promise<void> {
    const timer = setTimeout(() => {
      this.heal(name).catch((error: unknown) => this.#log(`${name}: ${describeError(error)}`));
    }, healAfterMs);
    this.#inForce.set(name, { timer, proof: action.proof, undo: action.undo });
    try {
      await action.act();
    } catch (error) {
      await this.heal(name).catch(() => {});
      throw error;
    }
  }

  async proof(name: string): Promise<DisturbanceProof> {
    const found = this.#inForce.get(name);
    return found ? found.proof() : { hit: false, detail: 'it is healed already' };
  }

  async heal(name: string): Promise<boolean> {
    const found = this.#inForce.get(name);
    if (!found) return false;
    await found.undo();
    clearTimeout(found.timer);
    this.#inForce.delete(name);
    return true;
  }

  /**
   * @throws InfrastructureError when the witness cannot connect to the victim even before the cut
   */
  async #cut(name: string, disturbance: Cut, { network, witness }: Place): Promise<Action> {
    const { nsenter, nft } = this.#tools;
    const table = tableOf(name);
    const inside = (args: readonly string[], input = '') =>
      runCommand(nsenter, [`--net=${network}`, nft, ...args], input);
    const { ip, port, pod } = disturbance.witness;
    const dial = () => dialFrom(nsenter, witness, ip, port);
    const before = await dial();
    if (before !== 'connected') {
      throw new InfrastructureError(
        `cannot tell a cut: ${pod.name} is ${before} at ${ip}:${port} before it; expected a connection`,
      );
    }
    return {
      act: async () => {
        await inside(['-f', '-'], cutTable(name, disturbance));
      },
      proof: async () => {
        const dialled = disturbance.percent === undefined ? await dial() : 'silent';
        const listing = await inside(['list', 'counters', 'table', 'inet', table]).catch(() => '');
        if (disturbance.percent !== undefined) return lossProof(listing, disturbance.percent);
        const { answer, witnessName } = disturbance;
        return cutProof(droppedPackets(listing), dialled, answer, witnessName);
      },
      // If the namespace is gone, so is the disturbance. `ip netns delete` unmounts its file before it
      // removes it, and in between the file is no namespace (setns(2), EINVAL).
      undo: async () => {
        await inside(['delete', 'table', 'inet', table]).catch((error: unknown) => {
          const gone = /No such file or directory|cannot open|reassociate .*Invalid argument/;
          if (!gone.test(describeError(error))) throw error;
        });
      },
    };
  }
}

interface Action extends Omit<InForce, 'timer'> {
  act(): Promise<void>;
}

function delayOf({ nsenter, ip, sh }: Tools, name: string, delay: Delay, place: Place): Action {
  return {
    act: async () => {
      const relay = [findProgram('perl') ?? 'perl', ...delayArguments(name, ip, delay)];
      await runCommand(nsenter, [`--net=${place.network}`, ...relay]);
    },
    proof: async () => delayProof(await runCommand(sh, ['-c', delayCountsScript(name)]), delay),
    undo: async () => {
      await runCommand(sh, ['-c', endDelayScript(name)]);
    },
  };
}

function cordonOf({ node }: Place): Action {
  return {
    act: async () => node.set(true),
    proof: async () => ({
      hit: node.is(),
      detail: `node ${node.name} takes ${node.is() ? 'no new pods' : 'pods'}`,
    }),
    undo: async () => node.set(false),
  };
}

function fillOf({ disk }: Place): Action {
  if (!disk) throw new Error('a fill needs its disk');
  return {
    act: async () => {
      await disk('fill');
    },
    proof: async () => fillProof(await disk('space')),
    undo: async () => {
      await disk('free');
    },
  };
}

function pauseOf({ pid }: Place): Action {
  const paused: number[] = [];
  return {
    act: async () => {
      if (pid === null || pid <= 0) throw new InfrastructureError('the container is not running');
      for (const one of processesBeside(pid)) {
        if (trySignal(one, 'SIGSTOP')) paused.push(one);
      }
    },
    proof: async () => {
      const state = pid === null ? null : processState(pid);
      const others = paused.length > 1 ? ` and ${paused.length - 1} more` : '';
      return state === 'T'
        ? { hit: true, detail: `process ${pid}${others} in state T` }
        : {
            hit: false,
            detail: `process ${pid} ${state === null ? 'is gone' : `in state ${state}`}`,
          };
    },
    // If the container was restarted meanwhile, its new processes are not paused.
    undo: async () => {
      for (const one of paused) trySignal(one, 'SIGCONT');
    },
  };
}

/**
 * Bash needs a hundredth of the CPU that starting Node takes, and a run should spend little on its
 * own proofs.
 */
const byBash = `timeout "$2" "$BASH" -c 'exec 3<>"/dev/tcp/$0/$1"' "$0" "$1" 2>/dev/null
case $? in 0) echo connected ;; 124) echo silent ;; *) echo refused ;; esac`;
const byNode = `
const [, host, port, seconds] = process.argv;
const socket = require('node:net').connect({ host, port: Number(port) });
const say = (word) => { console.log(word); process.exit(0); };
socket.on('connect', () => say('connected')).on('error', () => say('refused'));
setTimeout(() => say('silent'), Number(seconds) * 1000);
`;

/** Prints how many datagrams were refused in a row. */
const lookUp = `
const socket = require('node:dgram').createSocket('udp4');
let refused = 0;
const end = () => { console.log(String(refused)); process.exit(0); };
const timer = setTimeout(end, ${witnessTimeoutMs});
const send = () => { timer.refresh(); socket.send('x'); };
socket.on('error', () => (++refused < ${witnessLookups} ? send() : end()));
socket.connect(53, '${clusterDnsIp}', send);
`;

async function dialFrom(
  nsenter: string,
  network: string,
  ip: string,
  port: number,
): Promise<'connected' | 'refused' | 'silent'> {
  const bash = findProgram('bash');
  const dial = bash === null ? [process.execPath, '-e', byNode] : [bash, '-c', byBash];
  const to = [ip, String(port), String(witnessTimeoutMs / 1000)];
  const said = await runCommand(nsenter, [`--net=${network}`, ...dial, ...to]);
  const word = said.trim();
  return word === 'connected' || word === 'refused' ? word : 'silent';
}
