/** The pods that the run adds for probes: one that sends all URLs' requests, and one for each image. */

import { createHmac } from 'node:crypto';
import { withoutSidecars } from '../../../kube/no-sidecars.ts';
import { withSecret } from '../../../kube/secret.ts';
import { observerManifests } from '../../../kube/shipped.ts';
import type { ProbePlan, UrlTarget } from '../../../model/application/probes/probe.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { isUsersCluster } from '../../../model/provider-traits.ts';
import { type ProbeRequest, requestVariable } from '../../../pod/prober.ts';
import { type Credentials, withPassword, withTls } from '../../../source/login/credentials.ts';
import { probeLabel, withPartLabel } from '../../../source/parts/part.ts';
import { addressOf, type ProbedSetup } from '../../../source/probe-targets.ts';
import type { Access } from '../../../source/setup.ts';
import { withAccess } from './access.ts';
import { awayFromLostNodes } from './control-plane.ts';

export const probeContainer = 'probe';

/** The value of `probeLabel` on the pod that tries the plan's probe number `index`. */
export function podIdOf({ target }: ProbePlan, index: number): string {
  return target.kind === 'url' ? 'urls' : `image-${index}`;
}

/**
 * Whoever has this token can send a probe's request anywhere. It does not reveal the observer's
 * token.
 */
export function proberToken(observerToken: string): string {
  return createHmac('sha256', observerToken).update('prober').digest('hex');
}

/** Replaces the image's entry point. As PID 1 the shell also reaps the commands that were killed. */
const idle = ['sh', '-c', 'trap "exit 0" TERM; while :; do sleep 3600 & wait $! || sleep 1; done'];

interface ProbeInput extends ProbedSetup {
  readonly probes: readonly ProbePlan[];
  readonly plan: Plan;
  readonly access: Access;
  readonly credentials: Credentials;
  /** The variables that say where Redis is. */
  readonly connection: Readonly<Record<string, string>>;
}

/**
 * The pods count as our app, so the same NetworkPolicies admit them. They read the Secrets that come
 * with the observer: the prober only the run's token, and an image only Redis's credentials.
 */
export async function probeObjects(input: ProbeInput): Promise<readonly KubeObject[]> {
  if (input.probes.every(({ target }) => target.kind === 'exec')) return [];
  const observer = (await observerManifests()).find(({ kind }) => kind === 'Deployment');
  const { affinity, ...anywhere } = asMap(valueAt(observer, ['spec', 'template', 'spec']));
  // Managed clusters may refuse the observer's affinity for the control plane.
  const pod = isUsersCluster(input.plan.provider.name) ? anywhere : { ...anywhere, affinity };
  const all = [...proberObjects(pod, input), ...imageObjects(pod, input)];
  return withPartLabel(awayFromLostNodes(all, input.plan), 'app').map(withoutSidecars);
}

function proberObjects(pod: JsonMap, input: ProbeInput): readonly KubeObject[] {
  const urls = input.probes.flatMap((probe, index) =>
    probe.target.kind === 'url' ? [{ probe, target: probe.target, index }] : [],
  );
  const [first] = urls;
  if (!first) return [];
  const container = {
    ...asMap(asList(pod.containers)[0]),
    name: probeContainer,
    command: ['node', '/app/pod.cjs', 'prober'],
    resources: { requests: { cpu: '10m', memory: '64Mi' } },
  };
  const prober = deployment(podIdOf(first.probe, first.index), { ...pod, containers: [container] });
  const requests = urls.map(({ probe, target, index }) => ({
    variable: requestVariable(index),
    key: `request-${index}`,
    value: JSON.stringify(requestOf(probe, target, input)),
  }));
  const withToken = withAccess([prober], input.access).filter(isNoSecret);
  const value = proberToken(input.access.observerToken);
  const ownToken = { variable: 'RKC_PROBER_TOKEN', key: 'prober-token', value };
  return withSecret(withToken, 'rkc-probe-requests', [...requests, ownToken]);
}

function requestOf(probe: ProbePlan, target: UrlTarget, setup: ProbedSetup): ProbeRequest {
  const { service, port, path, method, body, expect, status } = target;
  const hasHost = Object.keys(target.headers).some((name) => name.toLowerCase() === 'host');
  const host = port === null ? service : `${service}:${port}`;
  return {
    ...addressOf(probe, target, setup),
    path,
    method,
    headers: { ...(!hasHost && { host }), ...target.headers },
    body,
    expect,
    status,
    timeoutMs: probe.timeoutMs,
  };
}

function imageObjects(pod: JsonMap, input: ProbeInput): readonly KubeObject[] {
  const { probes, credentials } = input;
  const workloads = probes.flatMap((probe, index) => {
    if (probe.target.kind !== 'image') return [];
    const variables = { HOME: '/tmp', ...input.connection };
    const container = {
      name: probeContainer,
      image: probe.target.image,
      command: idle,
      env: Object.entries(variables).map(([name, value]) => ({ name, value })),
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      resources: { requests: { cpu: '10m', memory: '64Mi' } },
    };
    const { volumes: _, ...withoutProgram } = pod;
    return deployment(podIdOf(probe, index), { ...withoutProgram, containers: [container] });
  });
  return withTls(withPassword(workloads, credentials), credentials.tls).filter(isNoSecret);
}

function deployment(id: string, spec: JsonMap): KubeObject {
  const name = `rkc-probe-${id}`;
  const labels = { app: name, [probeLabel]: id };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: {
      replicas: 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  };
}

function isNoSecret({ kind }: KubeObject): boolean {
  return kind !== 'Secret';
}
