import { request } from 'undici';
import {
  type ProbePlan,
  timeoutHeader,
  type UrlTarget,
} from '../../../model/application/probes/probe.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { proberPort, type RequestResult } from '../../../pod/prober.ts';
import { tokenHeader } from '../../../pod/token.ts';
import type { Provider } from '../../../provider/provider.ts';
import { authorityOf } from '../../../redis/address.ts';
import type { RunContext } from '../../context.ts';
import { observerTokenIn } from '../../setup/harness/access.ts';
import { podIdOf, proberToken } from '../../setup/harness/probe-objects.ts';
import { type Endpoints, endpointsOf } from './endpoints.ts';
import { findOwnPod, type OwnPodContext } from './own-pod.ts';
import type { Trier, TryOnce } from './try-loop.ts';

export interface UrlContext extends OwnPodContext {
  readonly provider: Pick<Provider, 'name' | 'list' | 'forward'>;
  readonly setup: RunContext['setup'];
  readonly recorder: { nowUs(): number };
}

/** How much longer than the try our pod may take to answer, ms. */
const answerMs = 5000;

/** Has our pod send the request of the plan's probe number `index`. */
export function urlTries(
  context: UrlContext,
  probe: ProbePlan,
  target: UrlTarget,
  index: number,
): Trier {
  const { provider, setup, recorder } = context;
  const token = proberToken(observerTokenIn(setup.applied));
  let forwarded: { readonly uid: string; readonly origin: string } | null = null;
  let hasAnswered = false;
  let reachesPods = false;
  let endpoints: Endpoints = new Map();
  const readyPods = async (signal: AbortSignal): Promise<readonly string[]> => {
    if (!reachesPods) return [];
    endpoints = endpointsOf(
      probe,
      target,
      setup,
      await provider.list('EndpointSlice', null, signal),
    );
    return [...endpoints.keys()];
  };
  const tryOnce: TryOnce = async (signal, name, timeoutMs = probe.timeoutMs) => {
    // The Service itself leads to an only pod.
    const endpoint = name !== undefined && endpoints.size > 1 && endpoints.get(name);
    const path = `/try/${index}${endpoint ? `/${endpoint.ip}/${endpoint.port}` : ''}`;
    if (!hasAnswered || forwarded === null) {
      const pod = await findOwnPod(context, podIdOf(probe, index), signal);
      if ('outcome' in pod) return pod;
      if (pod.uid !== forwarded?.uid) {
        const address = await provider.forward?.(pod.name, proberPort, signal);
        if (!address) throw new InfrastructureError(`${provider.name} cannot reach our pods`);
        forwarded = { uid: pod.uid, origin: `http://${authorityOf(address)}` };
      }
      // A mesh's sidecar may use mutual TLS only for requests to a Service.
      reachesPods = pod.containers.filter(({ state }) => state === 'running').length <= 1;
    }
    const startUs = recorder.nowUs();
    try {
      const { statusCode, body } = await request(`${forwarded.origin}${path}`, {
        method: 'POST',
        headers: { ...tokenHeader(token), [timeoutHeader]: String(timeoutMs) },
        headersTimeout: 0,
        signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs + answerMs)]),
      });
      const text = await body.text();
      if (statusCode !== 200) throw new Error(`status ${statusCode}`);
      const result = JSON.parse(text) as RequestResult;
      hasAnswered = true;
      return { ...result, startUs };
    } catch (cause) {
      hasAnswered = false;
      throw new InfrastructureError('our pod that sends the requests did not answer', { cause });
    }
  };
  return { tryOnce, readyPods };
}
