import type { KubeConfig } from '@kubernetes/client-node';
import { Agent, type Dispatcher, request } from 'undici';
import { InfrastructureError } from '../../model/errors.ts';
import type { JsonMap } from '../../model/json-value.ts';
import { systemClock } from '../../platform/clock.ts';
import { authenticate, credentialOf, impersonation } from './credentials.ts';
import { apiError, isTransient, KubeApiError, KubeNetworkError } from './errors.ts';
import { forgetCredential } from './exec-plugin.ts';
import { type KubeContext, readKubeconfigs, resolveContext } from './kubeconfig.ts';
import { proxyFromEnvironment } from './proxy.ts';

/**
 * The cluster to use: a kubeconfig file (null for `$KUBECONFIG` or `~/.kube/config`) and one of its
 * contexts.
 */
export interface KubeTarget {
  readonly kubeconfig: string | null;
  /** Null for the file's current context. */
  readonly context: string | null;
  /** True for a run, its plan and its clean-up, which must never move to another cluster. */
  readonly deploys?: boolean;
  /** Where the pod's service account is mounted; left out for the usual place. */
  readonly accountFolder?: string;
}

interface KubeRequest {
  readonly method: 'GET' | 'PATCH' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly contentType?: string;
  /** For messages: `list Pods in ns`. */
  readonly what: string;
  /** The time limit for one attempt. */
  readonly timeoutMs?: number;
}

const requestTimeoutMs = 15_000;
/** How long a read is repeated after errors that may be temporary, ms. */
const retryWindowMs = 20_000;

/**
 * The API of one cluster. client-node gets the one resolved context and turns it into
 * headers and TLS settings, also for OIDC and proxies; our requests are plain JSON over kept-alive
 * connections. We do not use its typed API, because that drops fields it does not know, so that a
 * misspelt one is never refused, turns times into Date objects, and makes a new TLS connection for
 * each request.
 */
export interface KubeConnection {
  readonly server: string;
  readonly context: string;
  /** Whether the pod's service account is used. */
  readonly isInCluster: boolean;
  readonly config: Pick<KubeConfig, 'applyToHTTPSOptions' | 'getContextObject'>;
  /** Waits for the credential. Call it before a deadline starts, because a login can take minutes. */
  logIn(signal: AbortSignal): Promise<unknown>;
  /**
   * Sends the request once; after a 401, which changes nothing, once more with new credentials.
   * @throws KubeApiError, KubeNetworkError, or the signal's reason
   */
  send(request: KubeRequest, signal: AbortSignal): Promise<string>;
  /**
   * Like `send`, but repeats the request after temporary errors. Only for requests that may be sent
   * twice.
   */
  sendPersistently(request: KubeRequest, signal: AbortSignal): Promise<string>;
  close(): Promise<void>;
}

/** Our own kind clusters are on this host's container network, where no proxy leads. */
const ownContextPrefix = 'kind-rkc-';

async function loadContext(target: KubeTarget, env: NodeJS.ProcessEnv): Promise<KubeContext> {
  const files = readKubeconfigs(target.kubeconfig, env, target.accountFolder);
  const found = resolveContext(files, target.context, target.deploys);
  const { name, server } = found;
  const proxy = name.startsWith(ownContextPrefix) ? null : proxyFromEnvironment(server, env);
  const cluster: JsonMap = {
    ...found.cluster,
    'proxy-url': found.cluster['proxy-url'] || proxy || undefined,
  };
  if (!server.startsWith('http:') || cluster['insecure-skip-tls-verify'])
    return { ...found, cluster };
  // As behind `kubectl proxy`: no credential travels in plain text. client-node demands the field.
  const user = Object.fromEntries(Object.entries(found.user).filter(([key]) => /^as\b/.test(key)));
  return { ...found, user, cluster: { ...cluster, 'insecure-skip-tls-verify': true } };
}

/** Reads the kubeconfig and sends nothing yet. */
export async function connectKube(
  target: KubeTarget,
  env: NodeJS.ProcessEnv = process.env,
): Promise<KubeConnection> {
  // Loaded only when a cluster is used, and without the rest of the package, whose models would add
  // 2 MB to the bundle.
  const client = await import('@kubernetes/client-node/dist/config.js');
  let resolved = await loadContext(target, env);
  const { name: context, server, isInCluster } = resolved;
  const closing = new AbortController();
  let loaded: { readonly text: string; readonly config: KubeConfig } | null = null;
  let pool: { readonly config: KubeConfig; readonly dispatcher: Dispatcher } | null = null;

  /** A new credential needs a new KubeConfig, because client-node keeps its first certificate. */
  function configWith(credential: JsonMap): KubeConfig {
    const { name, namespace, cluster, user } = resolved;
    const text = JSON.stringify({
      'current-context': name,
      contexts: [{ name, context: { cluster: name, user: name, namespace } }],
      clusters: [{ name, cluster }],
      users: [{ name, user: { ...user, exec: undefined, ...credential } }],
    });
    if (loaded?.text !== text) {
      const config = new client.KubeConfig();
      config.loadFromString(text);
      loaded = { text, config };
    }
    return loaded.config;
  }

  /** Lets the requests in flight finish on their connection. The next request opens a new one. */
  function retirePool(): void {
    pool?.dispatcher.close().catch(() => {});
    pool = null;
  }

  async function logIn(signal: AbortSignal): Promise<JsonMap> {
    signal.throwIfAborted();
    closing.signal.throwIfAborted();
    return beforeAbort(credentialOf(resolved, closing.signal), signal);
  }

  async function send(spec: KubeRequest, signal: AbortSignal): Promise<string> {
    const credential = await logIn(signal);
    try {
      return await sendOnce(spec, configWith(credential), signal);
    } catch (error) {
      if (!(error instanceof KubeApiError && error.status === 401)) throw error;
      forgetCredential(credential);
      const renewed = await loadContext({ ...target, context }, env).catch(() => null);
      if (renewed?.server !== server) throw error;
      resolved = renewed;
      loaded = null; // a certificate's file may have been renewed
      return sendOnce(spec, configWith(await logIn(signal)), signal);
    }
  }

  async function sendOnce(
    spec: KubeRequest,
    config: KubeConfig,
    signal: AbortSignal,
  ): Promise<string> {
    const deadline = AbortSignal.timeout(spec.timeoutMs ?? requestTimeoutMs);
    const ended = AbortSignal.any([signal, deadline, closing.signal]);
    let used: typeof pool = null;
    const url = new URL(server + spec.path);
    for (const [name, value] of Object.entries(spec.query ?? {})) url.searchParams.set(name, value);
    try {
      const auth = await beforeAbort(authenticate(config, resolved), ended);
      if (pool?.config !== config) {
        retirePool();
        pool = { config, dispatcher: auth.dispatcher ?? new Agent() };
      }
      used = pool;
      const answer = await request(url, {
        method: spec.method,
        headers: {
          accept: 'application/json, */*;q=0.8',
          'user-agent': 'redis-k8s-chaos',
          ...(spec.body === undefined
            ? {}
            : { 'content-type': spec.contentType ?? 'application/json' }),
          ...auth.headers,
        },
        body: spec.body === undefined ? null : JSON.stringify(spec.body),
        dispatcher: pool.dispatcher,
        signal: ended,
      });
      const text = await answer.body.text();
      if (answer.statusCode >= 200 && answer.statusCode < 300) return text;
      const retryAfterMs = Number(answer.headers['retry-after']) * 1000 || 0;
      throw Object.assign(apiError(spec.what, answer.statusCode, text), { retryAfterMs });
    } catch (error) {
      // HTTP/2 keeps a connection that was dropped silently. The caller's signal may be a deadline too.
      if (ended.aborted && used === pool) retirePool();
      if (signal.aborted) throw signal.reason;
      if (error instanceof InfrastructureError) throw error;
      throw new KubeNetworkError(spec.what, server, deadline.aborted ? deadline.reason : error);
    }
  }

  return {
    server,
    context,
    isInCluster,
    config: {
      getContextObject: (name) => (loaded?.config ?? configWith({})).getContextObject(name),
      async applyToHTTPSOptions(options) {
        await configWith(await credentialOf(resolved, closing.signal)).applyToHTTPSOptions(options);
        Object.assign(options, { headers: { ...options.headers, ...impersonation(resolved) } });
      },
    },
    logIn,
    send,
    async sendPersistently(spec, signal) {
      await logIn(signal).catch(() => {}); // outside the window; `send` reports a failure
      const endUs = systemClock.nowUs() + retryWindowMs * 1000;
      for (let pauseMs = 100; ; pauseMs = Math.min(pauseMs * 2, 1000)) {
        try {
          return await send(spec, signal);
        } catch (error) {
          const waitMs = Math.max(pauseMs, error instanceof KubeApiError ? error.retryAfterMs : 0);
          const late = systemClock.nowUs() + waitMs * 1000 > endUs;
          if (late || signal.aborted || !isTransient(error)) throw error;
          await systemClock.sleep(waitMs, signal);
        }
      }
    },
    async close() {
      closing.abort(new InfrastructureError(`the connection to ${server} is closed`));
      await pool?.dispatcher.destroy().catch(() => {});
    },
  };
}

/** Stops waiting for work that takes no signal. */
export function beforeAbort<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason);
    signal.addEventListener('abort', onAbort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
    if (signal.aborted) onAbort();
  });
}
