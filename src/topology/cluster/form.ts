import { reportedFailureKind } from '../../expectations/start-timeouts.ts';
import { formatMs } from '../../model/duration.ts';
import { DeadlineError, UsageError } from '../../model/errors.ts';
import type { SetupFailure } from '../../model/event/lifecycle.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { ServerView } from '../../model/view.ts';
import type { Provider } from '../../provider/provider.ts';
import { type Address, authorityOf, busOffset } from '../../redis/address.ts';
import { ownLine } from './owner.ts';
import { type Located, spreadOrder } from './pairing.ts';

/** A Redis pod that will join the cluster. */
interface Member extends Located {
  readonly pod: string;
  readonly container: string;
  readonly ip: string;
  readonly port: number;
}

export interface FormOptions {
  readonly provider: Provider;
  readonly members: readonly Member[];
  /** The replicas of each master; without it, as many as leave three masters. */
  readonly replicas?: number | undefined;
  /** The servers' password. It is passed through stdin and never as an argument. */
  readonly password: string | null;
  /** The ACL user that the password belongs to; null for the default user. */
  readonly user: string | null;
  /**
   * The options with which redis-cli speaks TLS, with paths in the first member's container; empty
   * without TLS.
   */
  readonly tls: readonly string[];
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface FormResult {
  readonly ok: boolean;
  readonly detail: string;
  /** Set unless `ok`. */
  readonly failure?: SetupFailure;
}

/** A cluster needs three masters to elect (cluster-spec, "majority of masters"). */
const minMasters = 3;

/** @throws UsageError when the wanted number would leave fewer than three masters */
function replicasPerMaster(members: number, wanted: number | undefined): number {
  const most = Math.floor(members / minMasters) - 1;
  if (wanted === undefined || wanted <= most) return wanted ?? most;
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
 * --cluster-replicas N` in the first pod, with the members' addresses. A refusal is a result,
 * because the set-up is to blame, and not an error. So is a command that never ends, for example
 * because an announced address is unreachable.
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
  // The shell reads the password from stdin into its environment, so that no process list shows it.
  const password = options.password ?? '';
  const script =
    `${readAuth(password)}if [ -n "$REDISCLI_AUTH" ]; then export REDISCLI_AUTH; VALKEYCLI_AUTH=$REDISCLI_AUTH; export VALKEYCLI_AUTH; else unset REDISCLI_AUTH; fi; ` +
    'cli=$(command -v redis-cli || command -v valkey-cli) || { echo "no redis-cli and no valkey-cli in this image" >&2; exit 127; }; ' +
    'exec "$cli" "$@" </dev/null';
  const replicas = replicasPerMaster(options.members.length, options.replicas);
  const members = spreadOrder(options.members, replicas);
  const argv = [
    'sh',
    '-c',
    script,
    'form',
    ...(options.user === null ? [] : ['--user', options.user]),
    ...options.tls,
    '--cluster',
    'create',
    ...members.map(({ ip, port }) => authorityOf({ host: ip, port })),
    '--cluster-replicas',
    String(replicas),
    '--cluster-yes',
  ];
  try {
    const result = await options.provider.exec(
      first.pod,
      first.container,
      argv,
      { stdin: Buffer.from(`${password}\n`), stdinMayStayOpen: true, timeoutMs: options.timeoutMs },
      options.signal,
    );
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

/**
 * Shell commands that read a password from stdin, line by line, because an exec may not be able to close it. A password
 * with a newline at its end is common: `echo secret | base64` puts one into the Secret.
 */
function readAuth(password: string): string {
  const extraLines = password.split('\n').length - 1;
  const line = "IFS= read -r more; REDISCLI_AUTH=$REDISCLI_AUTH'\n'$more; ";
  return `IFS= read -r REDISCLI_AUTH; ${line.repeat(extraLines)}`;
}

function lastLines(text: string, count: number): string {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean)
    .slice(-count)
    .join(' | ');
}
