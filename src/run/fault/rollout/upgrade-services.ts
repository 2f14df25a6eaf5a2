import { findFault } from '../../../fault/catalogue.ts';
import { operatorOwner } from '../../../kube/owned-workloads.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { ServiceEvent } from '../../../model/event/fault.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { TopologyContext } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { appliedUpgrade, currentObjects } from './applied-upgrade.ts';

/** What answered at one port of a Service. */
type Dialled = Pick<ServiceEvent, 'port' | 'reached' | 'role' | 'answer'>;

interface Port {
  readonly name: unknown;
  readonly port: number;
}

/** How long a Service may take to follow its pods, once these have recovered. */
const followWithinMs = 10_000;
const retryMs = 250;
/** The errors with which Redis itself answers a PING. */
const redisRefusals = ['NOAUTH', 'NOPERM', 'LOADING', 'MASTERDOWN', 'BUSY', 'ERR'];
/** The distance from a server's client port to its cluster bus. */
const busOffset = 10_000;

/**
 * Before an upgrade: records at which ports the Services that it keeps reach Redis. Our clients may
 * know the pods' addresses, so nothing else would show that it breaks one.
 */
export async function dialServicesBefore(context: TopologyContext, faultId: string): Promise<void> {
  const { plan, setup, recorder } = context;
  const step = stepOfFault(plan.faults, faultId);
  // Only the first upgrade of a run changes a Service.
  if (!step || findFault(step.fault).rollsTo !== 'to-setup' || appliedUpgrade(context)) return;
  const kept = setup.objects.filter((object) => {
    const { name } = object.metadata;
    // No diff shows that an operator drops a Service.
    const isKept = operatorOwner(object) ?? serviceIn(setup.upgrade?.objects ?? [], name);
    return isDialable(object) && isKept && name !== setup.app.service;
  });
  await Promise.all(
    kept.flatMap((service) =>
      portsOf(context, service).map(async ({ port }) => {
        const { name } = service.metadata;
        const dialled = await dial(context, name, port);
        if (dialled.reached === false) return;
        recorder.record({ kind: 'service', faultId, stage: 'before', service: name, ...dialled });
      }),
    ),
  );
}

/** After an upgrade: records for each of those ports whether its successor reaches the same kind of server. */
export async function dialServicesAfter(context: TopologyContext, faultId: string): Promise<void> {
  const { setup, recorder } = context;
  if (appliedUpgrade(context)?.faultId !== faultId) return;
  const worked = recorder.events.flatMap((event) =>
    event.kind === 'service' && event.faultId === faultId && event.reached ? [event] : [],
  );
  await Promise.all(
    worked.map(async (before) => {
      const { service: name, port: portBefore } = before;
      const old = serviceIn(setup.objects, name);
      const next = serviceIn(currentObjects(context), name);
      if (!old || !next || portBefore === null) return;
      const successors = successorsOf(portBefore, portsOf(context, old), portsOf(context, next));
      // A headless Service is only a name for the pods, whose ports do not change.
      const ports = isHeadless(next) && isHeadless(old) ? [portBefore] : successors.ports;
      const role = successors.isDropped ? null : before.role;
      const dialled = await dialUntilReached(context, name, ports, role);
      recorder.record({
        kind: 'service',
        faultId,
        stage: 'after',
        service: name,
        portBefore,
        ...dialled,
        ...(dialled.reached === false && !areServersReady(context) && { serversUnready: true }),
      });
    }),
  );
}

/**
 * The Service ports that may replace an old port: matched by name, else by number, else all added
 * ports. If the port was dropped, one of the remaining ports must reach Redis.
 */
function successorsOf(
  port: number,
  before: readonly Port[],
  after: readonly Port[],
): { readonly ports: readonly number[]; readonly isDropped: boolean } {
  const name = before.find((one) => one.port === port)?.name;
  const same =
    after.find((one) => one.name !== undefined && one.name === name) ??
    after.find((one) => one.port === port);
  const added = after.filter((one) =>
    before.every((old) => old.port !== one.port && (!old.name || old.name !== one.name)),
  );
  const found = same ? [same] : added;
  const isDropped = found.length === 0;
  return { ports: (isDropped ? after : found).map((one) => one.port), isDropped };
}

async function dialUntilReached(
  context: TopologyContext,
  service: string,
  ports: readonly number[],
  role: Dialled['role'],
): Promise<Dialled> {
  let last: Dialled = { port: null, reached: false, role: null, answer: 'it has no TCP port' };
  if (ports.length === 0) return last;
  const wait = { what: `Service ${service} to reach Redis`, timeoutMs: followWithinMs };
  return waitExcludingStalls<Dialled>(context, { ...wait, everyMs: retryMs }, async () => {
    const results = await Promise.all(
      ports.map(async (port) => withRequiredRole(await dial(context, service, port), role)),
    );
    last =
      results.find(({ reached }) => reached) ??
      results.find(({ reached }) => reached === null) ??
      results[0] ??
      last;
    return last.reached ? { done: true, value: last } : { done: false, seen: last.answer };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    return last;
  });
}

function withRequiredRole(dialled: Dialled, role: Dialled['role']): Dialled {
  if (role === null || dialled.role === null || dialled.role === role) return dialled;
  const answer = `a ${roleNames[dialled.role]} answers in place of a ${roleNames[role]}`;
  return { ...dialled, reached: false, answer };
}

const roleNames = { server: 'data server', sentinel: 'Sentinel' } as const;

async function dial(
  { observer }: TopologyContext,
  service: string,
  port: number,
): Promise<Dialled> {
  const address = `${service}:${port}`;
  // Only what has answered as Redis gets the password.
  const ping = await observer.ask(address, ['PING'], { auth: false });
  if (!ping.ok && !redisRefusals.includes(ping.error.class)) {
    const reached = ping.error.class === 'observer' ? null : false;
    return { port, reached, role: null, answer: ping.error.message };
  }
  const answer = ping.ok ? 'PONG' : ping.error.class;
  let info = await observer.ask(address, ['INFO', 'server']);
  if (!info.ok) info = await observer.ask(address, ['INFO', 'server'], { kind: 'sentinel' });
  const mode = info.ok ? /^(?:redis|server)_mode:(\w+)/m.exec(String(info.reply))?.[1] : undefined;
  const role = mode === undefined ? null : mode === 'sentinel' ? 'sentinel' : 'server';
  return { port, reached: true, role, answer };
}

/** Without ready servers, a Service that reaches none may be right all the same. */
export function areServersReady({ recorder: { world } }: TopologyContext): boolean {
  const servers = [...world.pods.values()].filter(
    ({ part, pod }) => (part === 'redis' || part === 'sentinel') && !pod.terminating,
  );
  const isUp = ({ pod }: (typeof servers)[number]) =>
    pod.ready && world.views.get(pod.uid)?.status !== 'unreachable';
  return servers.length > 0 && servers.every(isUp);
}

function serviceIn(objects: readonly KubeObject[], name: string): KubeObject | undefined {
  return objects.find((object) => isDialable(object) && object.metadata.name === name);
}

/** An ExternalName Service may lead out of the run. */
function isDialable({ kind, spec }: KubeObject): boolean {
  return kind === 'Service' && asMap(spec).type !== 'ExternalName';
}

function isHeadless({ spec }: KubeObject): boolean {
  return asMap(spec).clusterIP === 'None';
}

/** Without the cluster bus, where a command would leave a warning in the server's log. */
function portsOf({ setup }: TopologyContext, service: KubeObject): readonly Port[] {
  const serverPorts = new Set(setup.redisPorts.values());
  const listed = asList(asMap(service.spec).ports).map(asMap);
  if (listed.length === 0 && isHeadless(service)) {
    return [...serverPorts].map((port) => ({ name: undefined, port }));
  }
  return listed
    .filter(({ protocol = 'TCP' }) => protocol === 'TCP')
    .map(({ name, port }) => ({ name, port: Number(port) }))
    .filter(({ port }) => !serverPorts.has(port - busOffset));
}
