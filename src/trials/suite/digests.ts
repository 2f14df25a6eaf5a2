/**
 * Digests of what all parts of a suite or a check have in common. What may differ between runners
 * is left out: the seed, the folders, the cluster, the namespace and whatever a chart draws. So are
 * secrets and their checksums, because a digest would let one test a guess.
 */

import { suggestsSecret } from '../../kube/helm/chart-values.ts';
import type { ProbePlan } from '../../model/application/probes/probe.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import type { StoredPart } from '../../model/suite-part.ts';
import { hideSecretsOfUrls } from '../../model/text/hidden-values.ts';
import { type Clock, systemClock } from '../../platform/clock.ts';
import { sha256 } from '../../platform/sha256.ts';
import { hideChartSecrets } from '../../redact/chart-secrets.ts';
import { withSafeProbeNames } from '../../redact/probe-secrets.ts';
import type { Redact } from '../../redact/redact.ts';
import { hidingSecretsOf } from '../../run/evidence/records.ts';
import { prepareSteps } from '../../source/prepare-steps.ts';
import type { Setup } from '../../source/setup.ts';
import { objectsOf } from '../../source/source.ts';
import { whereOf } from '../../source/target/where.ts';

type Rendering = readonly KubeObject[];

/** A chart's timestamps have changed after this time. */
const tickMs = 1000;

/** The user's objects in a fixed namespace. Charts are rendered twice, which shows what they draw. */
export async function renderingsOf(
  plan: Plan,
  signal: AbortSignal,
  clock: Pick<Clock, 'sleep'> = systemClock,
): Promise<readonly Rendering[]> {
  const where = await whereOf(plan, 'r0', signal);
  const renderIn = async (namespace: string | null): Promise<Rendering> => {
    const probes = (plan.probes ?? []).map(withShortHost);
    const moved = { ...plan, probes, provider: { ...plan.provider, namespace } };
    return plan.setup.steps
      ? (await prepareSteps(moved, 'r0', where, { signal })).setup.objects
      : (await objectsOf(moved, where, { signal })).objects;
  };
  const render = () =>
    renderIn('rkc-r0').catch((error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
      // A chart may insist on its namespace.
      return renderIn(plan.provider.namespace);
    });
  const first = await render();
  if (where.capabilities === undefined) return [first];
  await clock.sleep(tickMs, signal);
  return [first, await render()];
}

export function suiteDigests(
  plan: Plan,
  provider: ProviderName,
  setup: Setup,
  renderings: readonly Rendering[],
): Pick<StoredPart, 'settingsSha256' | 'setupSha256'> {
  const redact = hidingSecretsOf(plan, { ...setup, objects: renderings.flat() });
  const shown = hideChartSecrets(withSafeProbeNames(plan, redact), redact);
  const { nodes, zones, notReadyAfterMs, evictAfterMs, nodeImage } = plan.provider;
  const settings = {
    provider: { provider, nodes, zones, notReadyAfterMs, evictAfterMs, nodeImage },
    podPatch: setup.podPatch,
    // The objects stand for the manifests, wherever they are.
    setup: { ...shown.setup, manifests: null },
    claims: plan.faults.claims,
    load: plan.load,
    probes: shown.probes?.map(withShortHost),
    assert: plan.assert,
  };
  return {
    settingsSha256: digestOf(publicPart(settings, redact, ['namespace'])),
    setupSha256: objectsDigest(renderings, redact),
  };
}

export function objectsDigest(renderings: readonly Rendering[], redact: Redact): string {
  const [first, second = first] = renderings.map((objects) =>
    objects.filter(({ kind }) => kind !== 'Secret' && kind !== 'Namespace'),
  );
  // A chart's annotations may hold a date, which two renderings do not reveal.
  const ignoredKeys = renderings.length > 1 ? ['namespace', 'annotations'] : ['namespace'];
  // Redaction hides only some of the values that a chart draws, so the comparison comes first.
  return digestOf(publicPart(commonPart(first, second), redact, ignoredKeys));
}

function withShortHost(probe: ProbePlan): ProbePlan {
  const { target } = probe;
  if (target.kind !== 'url') return probe;
  return { ...probe, target: { ...target, service: target.service.replace(/\..*/, '') } };
}

/** The value without these keys and without secrets. Each text becomes a list of its lines. */
function publicPart(whole: unknown, redact: Redact, ignoredKeys: readonly string[]): unknown {
  const visit = (value: unknown, name: string): unknown => {
    if (Array.isArray(value)) {
      return value.map((item, at) => visit(item, optionBefore(value, at) ?? name));
    }
    if (typeof value === 'object' && value !== null) {
      const map = asMap(value);
      return Object.fromEntries(
        Object.entries(map)
          .filter(([key]) => !ignoredKeys.includes(key))
          .map(([key, inner]) => [key, visit(inner, key === 'value' ? String(map.name) : key)]),
      );
    }
    if (typeof value !== 'boolean' && isSensitive(name)) return null;
    if (typeof value !== 'string') return value;
    return redact(hideSecretsOfUrls(value)).split('\n').map(portable);
  };
  return visit(whole, '');
}

/** The option whose value an argument is: `--requirepass X`, `-a X` or `auth-pass MASTER X`. */
function optionBefore(list: readonly unknown[], at: number): string | null {
  const before = list[at - 1];
  if (before === '-a' || list[at - 2] === 'auth-pass') return 'password';
  return typeof before === 'string' && /^--[\w-]+$/.test(before) ? before : null;
}

function isSensitive(name: string): boolean {
  return suggestsSecret(name) || /checksum|hash$|[._-]key$/i.test(name);
}

/** A checksum that is not an image's, and the one that kustomize adds to a generated name. */
const checksum = /(?<!@sha256:)\b[0-9a-f]{32,}\b|-[24-9bcdfghkmt]{10}$/g;

/** The line without the checkout's path, a namespace in a host name, checksums and assigned secrets. */
function portable(line: string): string {
  const assignments = [...line.matchAll(/(?<![\w.-])([\w.-]+)["']?[ \t]*[:=]/g)];
  const secret = assignments.find(([, name = '']) => isSensitive(name));
  return (secret ? line.slice(0, secret.index + secret[0].length) : line)
    .replace(`${process.cwd()}/`, '')
    .replaceAll(/\.[a-z0-9-]+\.svc\b/g, '.svc')
    .replaceAll(/:\/\/[^/@\s]*@/g, '://')
    .replaceAll(checksum, '');
}

/** Two drawn certificates may share a line by chance, or differ in their number of lines. */
const pemBlock = /-----BEGIN [^-]+-----[^-]*-----END [^-]+-----/g;

function linesOf(text: string): readonly string[] {
  return text.replaceAll(pemBlock, '').split('\n');
}

/** What two renderings agree on. A text keeps the lines that both have. */
function commonPart(one: unknown, other: unknown): unknown {
  if (typeof one === 'string' && typeof other === 'string') {
    const others = linesOf(other);
    return linesOf(one)
      .map((line, at) => (line === others[at] ? line : ''))
      .join('\n');
  }
  if (Array.isArray(one)) return one.map((item, at) => commonPart(item, asList(other)[at]));
  if (typeof one !== 'object' || one === null) return one === other ? one : null;
  return Object.fromEntries(
    Object.entries(one)
      .filter(([key]) => Object.hasOwn(asMap(other), key))
      .map(([key, inner]) => [key, commonPart(inner, asMap(other)[key])]),
  );
}

function digestOf(value: unknown): string {
  return sha256(JSON.stringify(value));
}
