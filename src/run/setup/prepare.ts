import { mapImages } from '../../kube/images.ts';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { addRunLabels, namespaceOf } from '../../kube/labels.ts';
import { ownPod, shippedPod } from '../../kube/own-pods/own-pod.ts';
import { readPodPatch } from '../../kube/own-pods/read-pod-patch.ts';
import { withServerProgram } from '../../kube/server-program.ts';
import { clientName } from '../../model/application/pairing.ts';
import { UsageError } from '../../model/errors.ts';
import type { PodEvent } from '../../model/event/kube.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { stopAtFirst } from '../../model/obstacles.ts';
import { defaultAppService, hasUpgrade, isShipped, type Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { releaseHint } from '../../source/gitops/find-releases.ts';
import {
  type Credentials,
  credentialsOf,
  type OpenQuestions,
  withMountedCa,
} from '../../source/login/credentials.ts';
import { requireReferences } from '../../source/login/secret-references.ts';
import { withPartLabel } from '../../source/parts/part.ts';
import { requireAccess } from '../../source/parts/server-access.ts';
import { operatorsIn, serverWorkloads } from '../../source/parts/workloads.ts';
import { checkProbes, refuseHiddenValues } from '../../source/probe-targets.ts';
import { addressedNamespace } from '../../source/routes/peer-names.ts';
import { bringsOperator } from '../../source/select/select-redis.ts';
import { refuseUnsupported, unsupportedRemarks } from '../../source/server/unsupported.ts';
import type { Setup } from '../../source/setup.ts';
import { objectsOf, type Where } from '../../source/source.ts';
import { standInFields, withStandIns } from '../../source/stand-ins/stand-ins.ts';
import { refuseUnsuitableFault, withoutUnsupportedHolds } from '../../source/target/fault-fit.ts';
import { changesByToImages, serverImages } from '../../source/upgrade/image-changes.ts';
import { blameNextSetup, upgradedPlan } from '../../source/upgrade/render-upgrade.ts';
import { drillRemarks, isHeld } from './drill.ts';
import { dialableServices, newAccess } from './harness/access.ts';
import { appUnderLoad } from './harness/app-under-load.ts';
import { withBullmq } from './harness/bullmq-app.ts';
import { awayFromLostNodes } from './harness/control-plane.ts';
import { renamedForExisting } from './harness/existing-names.ts';
import { withExposure, withLoadBalancerSettings } from './harness/exposure.ts';
import {
  admittingOurPods,
  doorPolicies,
  loadPolicies,
  type Openings,
  ownPodsPolicies,
} from './harness/network-policies.ts';
import { harnessObjects } from './harness/objects.ts';
import { appService, connectionSettings, ownAppObjects } from './harness/own-app.ts';
import { memoryLimitsMib } from './harness/pod-memory.ts';
import { probeObjects } from './harness/probe-objects.ts';
import { mergeOpenings, openingsOf } from './harness/used-ports.ts';
import { refuseChangedSentinelUser, withAddedLogin } from './login/added-login.ts';
import { openQuestions, upgradedCredentials } from './login/pending-login.ts';
import { withPrintedSecrets, withPrintedTls } from './printed-secrets.ts';
import { withOperatorUpgrade } from './upgrade/operator-upgrade.ts';
import { type PreparedSetup, withUpgrade } from './upgrade/prepare-upgrade.ts';

const observerService = 'rkc-observer';

/**
 * Reads the manifests and prepares the objects to apply; touches nothing.
 * @throws UsageError with file, line and column for manifests that cannot be applied
 */
export async function prepareSetup(
  plan: Plan,
  runId: string,
  where: Where,
  search: Partial<ProgramSearch> = {},
): Promise<Setup> {
  const first = await prepareOne(plan, runId, where, search, null);
  if (!hasUpgrade(plan)) {
    const setup = { ...first.setup, ...standInFields(plan, [first.completed]) };
    return withLogin(setup, first, async (found) => (await first.assemble(found)).setup);
  }
  const { operatorChange: change } = where;
  if (change) {
    const upgradable = (one: PreparedSetup): Setup => withOperatorUpgrade(plan, runId, one, change);
    return withLogin(upgradable(first), first, async (found) =>
      upgradable(await first.assemble(found)),
    );
  }
  const nextPlan = upgradedPlan(plan, first.setup.namespace, first.source.chart?.release.name);
  const nextWhere = {
    ...where,
    chart: where.nextChart,
    previous: first.source,
    attempt: stopAtFirst,
  };
  const next = await prepareOne(nextPlan, runId, nextWhere, search, first).catch(blameNextSetup);
  const standIns = standInFields(plan, [first.completed, next.completed]);
  const openings = mergeOpenings(first.openings, next.openings);
  const added = {
    given: next.credentials,
    objects: next.setup.objects,
    before: first.setup.objects,
  };
  const assembleBoth = async (from: Credentials, to: Credentials) =>
    [
      await first.assemble(from, openings, next.source.objects),
      await next.assemble(to, openings),
    ] as const;
  // Until the first servers have answered, it may be unknown whether the upgrade adds a login.
  const { toLogin } = plan.faults;
  const isOpen = toLogin !== undefined && first.open?.password === true;
  const { user, password, sentinelPassword } = first.credentials;
  const given = await assembleBoth(
    first.credentials,
    isOpen
      ? { ...next.credentials, user, password, sentinelPassword }
      : withAddedLogin(plan, { ...next.credentials, ...(toLogin?.auth && { password }) }, added),
  );
  return withLogin({ ...withUpgrade(plan, runId, ...given), ...standIns }, first, async (found) => {
    refuseChangedSentinelUser(plan, found);
    const after = upgradedCredentials(plan, found, first.setup.objects, next.setup.objects);
    const [from, to] = await assembleBoth(found, withAddedLogin(plan, after.credentials, added));
    return withUpgrade(after.plan, runId, from, to);
  });
}

/** A set-up with the credentials that the flags give. */
interface Provisional extends PreparedSetup {
  readonly open: OpenQuestions | null;
  /** @param upgraded the objects after an upgrade, which routes and a pull request's probes may name */
  assemble(
    credentials: Credentials,
    openings?: Openings,
    upgraded?: readonly KubeObject[],
  ): Promise<PreparedSetup>;
}

function withLogin(
  setup: Setup,
  { open }: Provisional,
  complete: (credentials: Credentials) => Promise<Setup>,
): Setup {
  return open === null ? setup : { ...setup, login: { open, complete } };
}

/** @param first the set-up from which this one is an upgrade */
async function prepareOne(
  plan: Plan,
  runId: string,
  where: Where,
  search: Partial<ProgramSearch>,
  first: Provisional | null,
): Promise<Provisional> {
  const { setup } = plan;
  const shipped = isShipped(setup);
  const existing = where.existing !== undefined;
  const patch = await readPodPatch(plan.provider.podPatch);
  const rendered = await objectsOf(plan, where, search);
  where.onRendered?.(rendered);
  const source = withPrintedSecrets(plan, rendered, first?.source.objects);
  const completed = existing
    ? null
    : withStandIns(plan, runId, source, { first: first?.completed ?? null });
  const written = completed?.objects ?? source.objects;
  const exposure = existing ? null : withExposure(written, plan);
  const deployed = exposure?.objects ?? written;
  const userObjects = shipped ? withLoadBalancerSettings(deployed, plan.provider) : deployed;
  const remarks = [...(shipped ? [] : source.remarks), ...(exposure?.remarks ?? [])];
  const app = appUnderLoad(plan, userObjects);
  const operators = [
    ...operatorsIn(userObjects, plan.faults.operator ?? null),
    ...(where.operators ?? []),
  ];
  const servers = serverWorkloads(userObjects, setup.selector, operators, setup);
  const { redis, sentinels, partIn } = servers;
  const named =
    plan.provider.namespace ?? namespaceOf(userObjects) ?? source.chart?.release.namespace;
  const addressed =
    shipped || existing ? null : addressedNamespace(userObjects, [...redis, ...sentinels]);
  // On a cluster that outlives the run, that namespace may be in use.
  const isDisposable = where.clusterScoped === 'allow' && !plan.provider.reuseCluster;
  const namespace = named ?? (isDisposable ? addressed : null) ?? where.namespace;
  const namespaceRemarks =
    addressed === null || addressed === (named ?? where.namespace)
      ? []
      : [
          `the servers call each other in namespace ${addressed}, ${addressed === namespace ? 'so the run works there' : `but the run works in ${namespace}`}; --namespace chooses another`,
        ];
  if (redis.length === 0) {
    refuseUnsupported([...userObjects, ...(source.leftOut ?? [])]);
    if (!existing && first === null && bringsOperator(userObjects)) throw ownOperatorError(plan);
    throw noServersError(setup, existing ? namespace : null);
  }
  const { attempt = stopAtFirst } = where;
  // This rejects an impossible plan before anything is created.
  await attempt(() => withoutUnsupportedHolds(plan, redis));
  // An upgrade may rely on an object of the first set-up.
  if (!existing && first === null)
    await attempt(() => requireReferences(plan, userObjects, { namespace, where }));
  // The probes' pods stay as they are through an upgrade.
  const planned = first === null ? (plan.probes ?? []) : [];
  const probed = { namespace, objects: userObjects, leftOut: source.leftOut };
  await attempt(() => refuseHiddenValues(planned));
  // The run of the pull request's own set-up has checked its probes.
  if (!plan.faults.fromBase) await attempt(() => checkProbes(planned, probed));
  const open = openQuestions(setup, userObjects, [...redis, ...sentinels]);
  const withTls = withPrintedTls(setup, userObjects);
  if (!shipped) await attempt(() => requireAccess(userObjects, redis, withTls, open));
  const given = await credentialsOf(withMountedCa(withTls, userObjects, redis), userObjects);
  const appInput = {
    ...plan.load,
    theirs: userObjects,
    leftOut: source.leftOut,
    redis,
    sentinels,
    topology: setup.topology,
    hasTls: Boolean(withTls.tls),
  };
  const redisService = app.own && !plan.faults.assertOnly ? appService(appInput) : null;
  const appObjects = redisService
    ? await ownAppObjects(appInput)
        .then((own) => (plan.load.workload === 'bullmq' ? withBullmq(own, search) : own))
        .then((own) => awayFromLostNodes(own, plan))
        .then((own) => withExposure(own, plan).objects)
    : app.entry;
  const forwarded = isUsersCluster(plan.provider.name);
  const access = newAccess(runId, shipped, userObjects, plan.provider);
  const images = [
    ...serverImages(redis, servers.redisPorts, 'server'),
    ...serverImages(sentinels, servers.sentinelPorts, 'sentinel'),
  ];
  const imageChanges = changesByToImages(plan, images);
  const clientSource = {
    objects: userObjects,
    leftOut: source.leftOut,
    redis,
    namespace,
  };
  const ownOpenings = openingsOf(plan, userObjects, servers);
  return { ...(await assemble(given)), open, assemble };

  async function assemble(
    credentials: Credentials,
    openings = ownOpenings,
    upgraded: readonly KubeObject[] = [],
  ): Promise<PreparedSetup> {
    const alsoProbed = plan.faults.fromBase ? upgraded : [];
    const services = [...new Set([...access.services, ...dialableServices(upgraded)])];
    const probes = plan.faults.fromBase && alsoProbed.length === 0 ? [] : planned;
    const targets = { ...probed, objects: [...alsoProbed, ...userObjects] };
    const policies =
      existing && forwarded
        ? []
        : [
            ...(existing ? doorPolicies(userObjects, openings) : []),
            ...loadPolicies(userObjects, app.admitted),
            ...ownPodsPolicies(userObjects, openings),
          ];
    const hasImageProbe = probes.some(({ target }) => target.kind === 'image');
    const connection = hasImageProbe ? connectionSettings(appInput) : {};
    const appAndObserver = withLoadBalancerSettings(
      await harnessObjects(
        appObjects,
        credentials,
        { ...access, services },
        {
          alone: forwarded,
          withData: (plan.load.dataBytes ?? 0) > 0,
        },
      ),
      plan.provider,
    );
    const harness = [
      ...appAndObserver,
      ...(await probeObjects({ ...targets, probes, plan, access, credentials, connection })),
    ];
    // From here on labels tell the parts apart, because a replaced image no longer shows what it is.
    const labelled = userObjects.flatMap((object) => {
      const part = partIn(object);
      return part === null ? object : withPartLabel([object], part);
    });
    const { clients = [] } = plan.load;
    const hasNamedClient = clients.some(({ informational }) => !informational);
    // An existing set-up stays as it is, and its objects may have the same names as ours.
    const named = existing ? renamedForExisting(harness, app.entry[0] ?? null, runId) : harness;
    const memoryMib = memoryLimitsMib(plan.load, [...redis, ...sentinels]);
    const unmapped = [
      ...(existing ? [] : labelled)
        .map((object) => admittingOurPods(object, openings))
        .map((object) => (shipped ? shippedPod(object, patch) : object)),
      ...named.map((object) => ownPod(object, { patch, memoryMib })),
      ...policies,
    ];
    // An image may be in only one of the two set-ups, or be a client's or a step's.
    const allowUnused = hasUpgrade(plan) || hasNamedClient || setup.steps !== undefined;
    const { objects, used } = mapImages(unmapped, setup.images, { allowUnused: true });
    const matched = mapImages([...unmapped, ...(source.leftOut ?? [])], setup.images, {
      allowUnused,
    }).used.map(({ from }) => from);
    const unusedImages = hasUpgrade(plan)
      ? []
      : setup.images.filter(({ from }) => !matched.includes(from));
    await attempt(() => refuseUnsuitableFault(plan, asMapped(redis, objects), operators));
    const applied = addRunLabels(shipped ? objects.map(withServerProgram) : objects, {
      runId,
      namespace,
      clusterScoped: where.clusterScoped,
    });
    const runName = (name: string) => (existing ? `${name}-${runId}` : name);
    const { user, password, sentinelPassword, sentinelUser, tls } = credentials;
    const prepared: Setup = {
      topology: setup.topology,
      shipped,
      namespace,
      objects: existing ? [...labelled, ...applied] : applied,
      ...(!existing && !shipped && used.length > 0 && { unmapped }),
      applied,
      existing: existing ? partsByName(userObjects, partIn) : null,
      app: {
        service: app.own ? runName(defaultAppService) : app.service,
        own: app.own,
      },
      ...(redisService && { redisService }),
      ...(source.chart && { chart: source.chart }),
      ...(source.leftOut && { leftOut: source.leftOut }),
      ...(!shipped && !setup.existing && { clientSource }),
      ...(imageChanges.length > 0 && { imageChanges }),
      ...(!shipped && exposure?.closed.length && { closedServices: exposure.closed }),
      token: access.token,
      ...(plan.provider.podPatch !== undefined && { podPatch: patch }),
      observerService: runName(observerService),
      observerPod: forwarded ? runName(observerService) : null,
      redisPorts: servers.redisPorts,
      sentinelPorts: servers.sentinelPorts,
      ...(servers.presumed.length > 0 && {
        presumed: new Map(servers.presumed.map((one) => [clientName(one), 'redis'])),
      }),
      selector: servers.selector,
      password,
      user,
      tls: tls !== null,
      sentinelPassword: sentinelPassword ?? (shipped && sentinels.length > 0 ? password : null),
      ...(sentinelUser && { sentinelUser }),
      ...(clients.length > 0 && {
        clientAccess: {
          connection: connectionSettings(appInput),
          credentials,
          access,
          unusedImages,
        },
      }),
      ...(hasImageProbe && { probeRedisMode: connection.REDIS_MODE }),
      remarks: [
        ...remarks,
        ...namespaceRemarks.map((text) => ({ kind: 'selection' as const, text })),
        ...used.map(({ image, to }) => `image ${image} runs as ${to}`),
        ...app.remarks,
        ...unsupportedRemarks(userObjects, redis),
        ...drillRemarks(plan),
        ...cronJobRemarks(userObjects.filter((one) => !isHeld(plan, one))),
      ],
    };
    return {
      setup: prepared,
      source,
      completed,
      credentials,
      harness: [...harness, ...policies],
      admitted: app.admitted,
      openings,
      serverImages: images,
      mappedImages: matched,
    };
  }
}

/** A CronJob may break the set-up outside the minute that a run observes. */
function cronJobRemarks(userObjects: readonly KubeObject[]): readonly string[] {
  return userObjects.flatMap(({ kind, metadata: { name }, spec }) => {
    if (kind !== 'CronJob') return [];
    const { schedule } = asMap(spec);
    return `CronJob ${name} (${schedule}): its effects were tested only if it ran during the run`;
  });
}

function ownOperatorError({ provider }: Plan): UsageError {
  const why = 'an operator creates the servers of this set-up';
  return isUsersCluster(provider.name)
    ? new UsageError(`${why}; install it yourself and use --existing, or use --provider kind`)
    : new UsageError(why, { kind: 'brings-operator' });
}

/** `namespace` is where an existing set-up was looked for; null for manifests. */
function noServersError(setup: Plan['setup'], namespace: string | null): UsageError {
  const where =
    namespace === null
      ? (setup.manifests?.replaceAll('\n', ', ') ?? setup.chart ?? setup.topology)
      : `namespace ${namespace}`;
  const wanted = setup.selector === null ? '' : ` whose pods match ${setup.selector}`;
  const hint =
    namespace === null
      ? `; ${releaseHint(setup.manifests) ?? 'if an operator creates the pods, a plan file can install it first (setup.steps); if your Redis is a managed service, save the output of `redis-k8s-chaos manifests sentinel` (or cluster, or standalone) beside your manifests, add any Secret that its first lines name, and point your app at it'}`
      : '';
  return new UsageError(
    `${where}: no workload${wanted} runs a Redis server (port 6379 in a container, its probe or its Service, an image named redis or valkey, or a command or script that starts one)${hint}`,
  );
}

/** The servers' workloads with their images replaced, because an upgrade starts from those. */
function asMapped(
  redis: readonly KubeObject[],
  mapped: readonly KubeObject[],
): readonly KubeObject[] {
  return redis.map(
    (workload) =>
      mapped.find(
        ({ kind, metadata }) => kind === workload.kind && metadata.name === workload.metadata.name,
      ) ?? workload,
  );
}

function partsByName(
  userObjects: readonly KubeObject[],
  partIn: (object: KubeObject) => PodEvent['part'] | null,
): ReadonlyMap<string, PodEvent['part']> {
  return new Map(
    userObjects.flatMap((object) => {
      const part = partIn(object);
      return part === null ? [] : [[object.metadata.name, part] as const];
    }),
  );
}
