/** Creates the cluster for a set-up that does not form itself. */

import { formedWithinMs } from '../../../expectations/green-within.ts';
import { DeadlineError, InfrastructureError } from '../../../model/errors.ts';
import { domainOf } from '../../../model/kube/placement.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { waitFor } from '../../../platform/wait.ts';
import { type Address, authorityOf } from '../../../redis/address.ts';
import { type CliTls, cliTlsOf, tlsFilesQuestion } from '../../../redis/cli.ts';
import type { Former, FormResult } from '../../../topology/form.ts';
import { livePods, podUidOf } from '../../../topology/state.ts';
import { type ObservedContext, SetupBroken, type TopologyContext } from '../../context.ts';
import { untilAnswered } from '../../watch/until-answered.ts';
import { type RedisServer, redisServers } from '../../watch/world.ts';
import { readLayout } from './placement.ts';
import { recordLogs } from './ready.ts';
import { crashFailure, endedServer, exitText } from './start-failure.ts';

/** How long a Service may take to route to a running pod. */
const routingTimeoutMs = 10_000;
/** How long a kubelet may take to report that a container has exited. */
const exitReportMs = 3000;

/** @throws InfrastructureError when our command fails, and the servers show no defect */
export async function createCluster(context: TopologyContext, former: Former): Promise<FormResult> {
  const members = [...redisServers(context)].sort((a, b) =>
    a.pod.localeCompare(b.pod, 'en', { numeric: true }),
  );
  const meetAddress = await meetAddressOf(context, former, members[0]);
  const layout = await readLayout(context);
  const before = livePods(context.recorder.world);
  const views = () => members.flatMap(({ uid }) => context.recorder.world.views.get(uid) ?? []);
  const viewsBefore = views();
  const options = {
    provider: context.provider,
    members: members.map(({ pod, uid, container, ip, port }, index) => {
      const node = context.recorder.world.pods.get(podUidOf(uid))?.pod.nodeName ?? null;
      const address = (index === 0 ? meetAddress : null) ?? { host: ip, port };
      const zone = domainOf(layout, 'zone', node);
      return { pod, container, ip: address.host, port: address.port, node, zone };
    }),
    replicas: context.plan.setup.clusterReplicas,
    tls: await tlsOf(context, members[0]),
    password: context.setup.password,
    user: context.setup.user,
    timeoutMs: formedWithinMs(context.plan.assert, { podMs: 0 }),
    signal: context.signal,
  };
  const result = await former.form(options).catch(async (error: unknown) => {
    if (error instanceof InfrastructureError) await throwIfServerExited(context, error);
    throw error;
  });
  const { failure } = result;
  if (!failure) return result;
  const exited = await awaitExit(context, members, before);
  if (exited === null) {
    // Too few pods are no failure of a command.
    if (!failure.symptoms.some(({ kind }) => kind === 'unformed')) return result;
    const shown = await former.shownDefect(options, {
      before: viewsBefore,
      after: views(),
      failure,
    });
    if (shown !== null) return { ...result, detail: `${result.detail}; ${shown}` };
    throw new InfrastructureError(
      `the run's own redis-cli in ${members[0]?.pod} could not form the cluster, and no server shows a defect (${result.detail}); a Job in the manifests can form it instead`,
    );
  }
  const { pod, container } = exited;
  await recordLogs(context, pod);
  return {
    ok: false,
    detail: `${pod.name}/${container.name} exited meanwhile (${exitText(container)}); ${result.detail}`,
    failure: { ...failure, symptoms: [...failure.symptoms, ...crashFailure(container).symptoms] },
  };
}

/**
 * A member's container that has exited since the state `before`; null when none has. The exit ends
 * redis-cli or its connection at once, and shows in the pod's status later.
 */
async function awaitExit(
  { recorder, clock, signal }: TopologyContext,
  members: readonly RedisServer[],
  before: readonly PodState[],
) {
  const containerOf = (pods: readonly PodState[], member: RedisServer) => {
    const pod = pods.find(({ uid }) => uid === podUidOf(member.uid));
    const container = pod?.containers.find(({ name }) => name === member.container);
    return pod && container && { pod, container };
  };
  const wait = { what: 'an exit', timeoutMs: exitReportMs, everyMs: 100, clock, signal };
  return await waitFor(wait, () => {
    const [exited] = members.flatMap((member) => {
      const now = containerOf(livePods(recorder.world), member);
      const restarts = containerOf(before, member)?.container.restarts ?? 0;
      return now && (now.container.state !== 'running' || now.container.restarts > restarts)
        ? now
        : [];
    });
    return exited ? { done: true, value: exited } : { done: false, seen: 'all run' };
  }).catch((error: unknown) => {
    if (error instanceof DeadlineError) return null;
    throw error;
  });
}

/** The address that the other nodes use to MEET the first one; null while it has no view. */
async function meetAddressOf(
  { clock, signal, observer, recorder }: TopologyContext,
  former: Former,
  first: RedisServer | undefined,
): Promise<Address | null> {
  const server = first && recorder.world.views.get(first.uid)?.server;
  if (!first || !server) return null;
  const untilUs = clock.nowUs() + routingTimeoutMs * 1000;
  return former.meetingPlace({ host: first.ip, port: first.port }, server, async (at, argv) => {
    const { reply } = await untilAnswered({ clock, signal, untilUs }, async () => {
      const answer = await observer.ask(authorityOf(at), argv);
      return answer.ok
        ? { reply: answer.reply, error: null }
        : { reply: null, error: answer.error };
    });
    return reply;
  });
}

/** For redis-cli in the pod from which the cluster is formed; null without TLS. */
async function tlsOf(
  { observer, setup }: TopologyContext,
  server: RedisServer | undefined,
): Promise<CliTls | null> {
  if (!setup.tls || server === undefined) return null;
  const answer = await observer.ask(server.address, tlsFilesQuestion);
  return cliTlsOf(answer.ok ? answer.reply : null);
}

/**
 * @throws SetupBroken when a server has ended meanwhile, because that explains why no command could
 * run in its pod
 */
async function throwIfServerExited(context: ObservedContext, cause: Error): Promise<void> {
  for (const pod of livePods(context.recorder.world)) {
    const ended = endedServer(pod);
    if (ended === null) continue;
    await recordLogs(context, pod);
    throw new SetupBroken(`pod ${pod.name}: ${ended.text}`, { ...ended.ofSetup, cause });
  }
}
