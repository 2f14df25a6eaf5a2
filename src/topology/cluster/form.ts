import { reportedFailureKind } from '../../expectations/start-timeouts.ts';
import { ExecDeadlineError } from '../../kube/client/exec.ts';
import { formatMs } from '../../model/duration.ts';
import { DeadlineError, UsageError } from '../../model/errors.ts';
import type { SetupFailure } from '../../model/event/lifecycle.ts';
import { minMasters } from '../../model/redundancy.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { NodeView, ServerView } from '../../model/view.ts';
import type { Provider } from '../../provider/provider.ts';
import { type Address, authorityOf, busOffset } from '../../redis/address.ts';
import { type CliAccess, cliExec } from '../../redis/cli.ts';
import { slotCount } from '../../redis/slot.ts';
import { ownLine } from './owner.ts';
import { type Located, spreadOrder } from './pairing.ts';
import { sizeOf } from './slot-ranges.ts';

/** A Redis pod that will join the cluster. */
interface Member extends Located {
  readonly pod: string;
  readonly container: string;
  readonly ip: string;
  readonly port: number;
}

/** redis-cli runs in the first member's container. */
export interface FormOptions extends CliAccess {
  readonly provider: Provider;
  readonly members: readonly Member[];
  /** The replicas of each master; without it, as many as leave three masters. */
  readonly replicas?: number | undefined;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface FormResult {
  readonly ok: boolean;
  readonly detail: string;
  /** Set unless `ok`. */
  readonly failure?: SetupFailure;
}

/** @throws UsageError when the wanted number would leave fewer than three masters */
export function replicasPerMaster(members: number, wanted: number | undefined): number {
  const most = Math.floor(members / minMasters) - 1;
  if (wanted === undefined || wanted <= most || members < minMasters) return wanted ?? most;
  throw new UsageError(
    `--cluster-replicas ${wanted} needs ${minMasters * (wanted + 1)} Redis pods, for ${minMasters} masters; the set-up has ${members}, which allows at most ${most}`,
  );
}

/** Sends one command to a server; the reply is null when there is none, or an error. */
export type Ask = (address: Address, argv: readonly string[]) => Promise<unknown>;

/**
 * The first member's address, which redis-cli passes to CLUSTER MEET on the other members. Since
 * Redis 7, they connect to the given IP at the announced bus port. If a Service maps that port, the
 * pod does not listen on it, so use the announced address, provided that the member answers there.
 * Otherwise use the pod's address.
 */
export async function meetingPlace(pod: Address, server: ServerView, ask: Ask): Promise<Address> {
  const own = ownLine(server);
  if (own === null || own.ip === '' || Number.parseInt(server.version, 10) < 7) return pod;
  if (own.busPort === pod.port + busOffset) return pod;
  const configured = await ask(pod, ['CONFIG', 'GET', 'cluster-port']);
  if (Array.isArray(configured) && Number(configured[1]) === own.busPort) return pod;
  const announced = { host: own.ip, port: own.port };
  return (await ask(announced, ['CLUSTER', 'MYID'])) === own.id ? announced : pod;
}

/**
 * Forms the cluster as an administrator would: `redis-cli --cluster create IP:PORT…
 * --cluster-replicas N` in the first pod, with the members' addresses. A command that fails or
 * never ends is a result, and `shownDefect` tells whether the set-up is to blame.
 */
export async function formCluster(options: FormOptions): Promise<FormResult> {
  const [first] = options.members;
  if (!first || options.members.length < minMasters) {
    return {
      ok: false,
      detail: `${quantity(options.members.length, 'Redis pod')}: a cluster needs at least ${minMasters} masters`,
      failure: { kind: 'defect', symptoms: [{ kind: 'too-few-servers' }] },
    };
  }
  const replicas = replicasPerMaster(options.members.length, options.replicas);
  const members = spreadOrder(options.members, replicas);
  const args = [
    '--cluster',
    'create',
    ...members.map(({ ip, port }) => authorityOf({ host: ip, port })),
    '--cluster-replicas',
    String(replicas),
    '--cluster-yes',
  ];
  try {
    const result = await runCli(options, first, args, options.timeoutMs);
    const output = `${result.stdout.toString('utf8')}\n${result.stderr.toString('utf8')}`.trim();
    return result.exitCode === 0
      ? { ok: true, detail: lastLines(output, 1) }
      : {
          ok: false,
          detail: `--cluster create exited ${result.exitCode}: ${lastLines(output, 4)}`,
          failure: {
            kind: reportedFailureKind(lastLines(output, 4)),
            symptoms: [{ kind: 'unformed' }],
          },
        };
  } catch (error) {
    options.signal.throwIfAborted();
    if (error instanceof DeadlineError) {
      const last = lastLines(error.lastSeen, 2).replaceAll(/\.{4,}/g, '…');
      const limit = formatMs(options.timeoutMs);
      return {
        ok: false,
        detail: `--cluster create did not end within ${limit}: ${last}`,
        failure: { kind: 'deadline', symptoms: [{ kind: 'unformed' }] },
      };
    }
    throw error;
  }
}

function runCli(options: FormOptions, from: Member, args: readonly string[], timeoutMs: number) {
  const { provider, signal } = options;
  const { argv, input } = cliExec(options, args);
  return provider.exec(from.pod, from.container, argv, { ...input, timeoutMs }, signal);
}

/** The members' views before and after a command that did not form the cluster. */
export interface Attempt {
  readonly before: readonly NodeView[];
  readonly after: readonly NodeView[];
  readonly failure: SetupFailure;
}

/**
 * What the servers show of a defect that explains the failed command. Null if they show none, so
 * that the command itself is at fault.
 */
export async function shownDefect(options: FormOptions, attempt: Attempt): Promise<string | null> {
  const { before, after, failure } = attempt;
  const hasSlots = ({ server }: NodeView) => server?.nodes.some(({ slots }) => slots.length > 0);
  const silent = after.find(({ status }) => status === 'unreachable' || status === 'loading');
  if (silent) return `${silent.pod} does not answer (${silent.error ?? silent.status})`;
  // A node that has loaded keys claims their slots.
  const used = before.find((view) => hasSlots(view) || (view.server?.nodes.length ?? 0) > 1);
  if (used) return `${used.pod} had slots or peers already`;
  const plain = before.find(({ server }) => server?.clusterEnabled === false);
  if (plain) return `${plain.pod} is not in cluster mode`;
  // redis-cli assigns the slots, introduces the nodes, and from then on only waits for them.
  const waitedFor = failure.kind === 'deadline' && after.some(hasSlots);
  const [stray] = waitedFor ? after.flatMap((view) => whyNotJoined(view) ?? []) : [];
  return stray ?? (await silentPeer(options));
}

function whyNotJoined({ pod, address, server }: NodeView): string | null {
  const own = server && ownLine(server);
  if (!server || !own) return null;
  if (sizeOf(server.slots) < slotCount) return `${pod} has not learnt of all masters`;
  const announced = authorityOf({ host: own.ip, port: own.port });
  return own.ip === '' || announced === address ? null : `${pod} announces ${announced}`;
}

const pingTimeoutMs = 10_000;

/** Silence counts only if the same client, with the same options, gets an answer from the first member. */
async function silentPeer(options: FormOptions): Promise<string | null> {
  const [first] = options.members;
  if (!first) return null;
  for (const member of options.members) {
    const ping = ['-h', member.ip, '-p', String(member.port), 'ping'];
    // A client that was killed or never started says nothing about the server.
    const isSilent = await runCli(options, first, ping, pingTimeoutMs).then(
      ({ exitCode, stdout }) => (exitCode > 1 ? null : !stdout.includes('PONG')),
      (error: unknown) => {
        if (error instanceof ExecDeadlineError) return error.hasStarted || null;
        if (error instanceof DeadlineError) return true;
        throw error;
      },
    );
    if (isSilent === false) continue;
    return isSilent && member !== first ? `${member.pod} does not answer ${first.pod}` : null;
  }
  return null;
}

function lastLines(text: string, count: number): string {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean)
    .slice(-count)
    .join(' | ');
}
