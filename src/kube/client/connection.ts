import type { KubeConfig, RequestContext } from '@kubernetes/client-node';
import { Agent, type Dispatcher, request } from 'undici';
import { InfrastructureError } from '../../model/errors.ts';
import { systemClock } from '../../platform/clock.ts';
import { apiError, isTransient, KubeApiError, KubeNetworkError } from './errors.ts';
import { credentialError, withExecInfo } from './exec-plugin.ts';
import { proxyFromEnvironment } from './proxy.ts';

/**
 * The cluster to use: a kubeconfig file (null for `$KUBECONFIG` or `~/.kube/config`) and one of its
 * contexts.
 */
export interface KubeTarget {
  readonly kubeconfig: string | null;
  /** Null for the file's current context. */
  readonly context: string | null;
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
 * The API of one cluster. client-node reads the kubeconfig and handles authentication
 * (certificates, tokens, exec plugins, OIDC, proxies); our requests are plain JSON over kept-alive
 * connections. We do not use its typed API, because that drops fields it does not know, so that a
 * misspelt one is never refused, turns times into Date objects, and makes a new TLS connection for
 * each request.
 */
export interface KubeConnection {
  readonly server: string;
  readonly context: string;
  readonly config: KubeConfig;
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

/** All context names in the kubeconfig, and the current one. Does not contact any cluster. */
export async function readKubeConfig(kubeconfig: string | null): Promise<KubeConfig> {
  // Loaded only when a cluster is used, and without the rest of the package, whose models would add
  // 2 MB to the bundle.
  const { KubeConfig } = await import('@kubernetes/client-node/dist/config.js');
  const config = new KubeConfig();
  try {
    if (kubeconfig === null) config.loadFromDefault();
    else config.loadFromFile(kubeconfig);
  } catch (cause) {
    const file = kubeconfig ?? process.env.KUBECONFIG ?? '~/.kube/config';
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new InfrastructureError(`cannot read the kubeconfig ${file}: ${reason}`, { cause });
  }
  return config;
}

/** Our own kind clusters are on this host's container network, where no proxy leads. */
const ownContextPrefix = 'kind-rkc-';

/** Reads the kubeconfig, and adds what kubectl does and client-node leaves out. */
async function loadContext(target: KubeTarget, env: NodeJS.ProcessEnv) {
  const config = await readKubeConfig(target.kubeconfig);
  if (target.context !== null) config.setCurrentContext(target.context);
  const context = config.getCurrentContext();
  const given = config.getCurrentCluster();
  if (!given) {
    throw new InfrastructureError(
      `the kubeconfig ${target.kubeconfig ?? '(default)'} has no cluster for context ${context}`,
    );
  }
  const proxyUrl =
    given.proxyUrl ||
    (context.startsWith(ownContextPrefix) ? null : proxyFromEnvironment(given.server, env));
  const cluster = proxyUrl ? { ...given, proxyUrl } : given;
  const user = config.getCurrentUser();
  config.clusters = config.clusters.map((one) => (one === given ? cluster : one));
  config.users = config.users.map((one) => (one === user ? withExecInfo(one, given) : one));
  return { config, context, server: given.server.replace(/\/$/, '') };
}

/** Reads the kubeconfig and sends nothing yet. */
export async function connectKube(
  target: KubeTarget,
  env: NodeJS.ProcessEnv = process.env,
): Promise<KubeConnection> {
  const first = await loadContext(target, env);
  const { context, server } = first;
  let { config } = first;
  const ownAgent = new Agent();
  let dispatcher: Dispatcher | null = null;

  async function send(spec: KubeRequest, signal: AbortSignal): Promise<string> {
    const used = config;
    try {
      return await sendOnce(spec, signal);
    } catch (error) {
      if (!(error instanceof KubeApiError && error.status === 401)) throw error;
      // client-node keeps a plugin's token until it expires; a new KubeConfig asks the plugin again.
      const renewed = await loadContext({ ...target, context }, env).catch(() => null);
      if (renewed?.server !== server) throw error;
      if (config === used) config = renewed.config;
      dispatcher = null; // a client certificate may have been renewed
      return sendOnce(spec, signal);
    }
  }

  async function sendOnce(spec: KubeRequest, signal: AbortSignal): Promise<string> {
    signal.throwIfAborted();
    const deadline = AbortSignal.timeout(spec.timeoutMs ?? requestTimeoutMs);
    const ended = AbortSignal.any([signal, deadline]);
    const url = new URL(server + spec.path);
    for (const [name, value] of Object.entries(spec.query ?? {})) url.searchParams.set(name, value);
    try {
      const auth = await beforeAbort(authenticate(config), ended);
      dispatcher ??= auth.dispatcher ?? ownAgent;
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
        dispatcher,
        signal: ended,
      });
      const text = await answer.body.text();
      if (answer.statusCode >= 200 && answer.statusCode < 300) return text;
      throw apiError(spec.what, answer.statusCode, text);
    } catch (error) {
      if (signal.aborted) throw signal.reason;
      if (error instanceof InfrastructureError) throw error;
      throw new KubeNetworkError(spec.what, server, deadline.aborted ? deadline.reason : error);
    }
  }

  return {
    server,
    context,
    get config() {
      return config;
    },
    send,
    async sendPersistently(spec, signal) {
      const endUs = systemClock.nowUs() + retryWindowMs * 1000;
      for (let pauseMs = 100; ; pauseMs = Math.min(pauseMs * 2, 1000)) {
        try {
          return await send(spec, signal);
        } catch (error) {
          const late = systemClock.nowUs() + pauseMs * 1000 > endUs;
          if (late || signal.aborted || !isTransient(error)) throw error;
        }
        await systemClock.sleep(pauseMs, signal);
      }
    },
    async close() {
      await Promise.allSettled([ownAgent.destroy(), dispatcher?.destroy()]);
    },
  };
}

interface Authentication {
  readonly headers: Readonly<Record<string, string>>;
  readonly dispatcher: Dispatcher | undefined;
}

/**
 * Gets the headers for this request from client-node, because tokens expire, and a dispatcher with
 * the TLS settings.
 */
async function authenticate(config: KubeConfig): Promise<Authentication> {
  const headers: Record<string, string> = {};
  let dispatcher: Dispatcher | undefined;
  const context = {
    setHeaderParam: (name: string, value: string) => {
      headers[name] = value;
    },
    setDispatcher: (given: Dispatcher) => {
      dispatcher = given;
    },
  };
  await config.applySecurityAuthentication(context as unknown as RequestContext).catch((cause) => {
    throw credentialError(config.getCurrentUser(), cause);
  });
  return { headers, dispatcher };
}

/** client-node's exec plugins have no deadline, so this adds one. */
export function beforeAbort<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason);
    signal.addEventListener('abort', onAbort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
    if (signal.aborted) onAbort();
  });
}
