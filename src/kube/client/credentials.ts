import { readFileSync } from 'node:fs';
import type { KubeConfig, RequestContext } from '@kubernetes/client-node';
import type { Dispatcher } from 'undici';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import { KubeCredentialError } from './errors.ts';
import { pluginCredential } from './exec-plugin.ts';
import type { KubeContext } from './kubeconfig.ts';

type Headers = Record<string, string | string[]>;

/** The fields of the user that change over time. As in kubectl, a plugin is the last resort. */
export async function credentialOf(context: KubeContext, closed: AbortSignal): Promise<JsonMap> {
  const { user } = context;
  try {
    if (user.tokenFile) return { token: readFileSync(String(user.tokenFile), 'utf8').trim() };
  } catch (cause) {
    if (!user.token) throw credentialError(context, cause);
  }
  const fixed = user.token || user.username || user['client-key'] || user['client-key-data'];
  return user.exec && !fixed ? pluginCredential(context, closed) : {};
}

/** The headers that client-node does not send beside `Impersonate-User`. */
export function impersonation({ user }: KubeContext): Headers {
  const headers: Headers = {};
  if (user['as-uid']) headers['Impersonate-Uid'] = String(user['as-uid']);
  if (user['as-groups']) headers['Impersonate-Group'] = asList(user['as-groups']).map(String);
  for (const [key, values] of Object.entries(asMap(user['as-user-extra']))) {
    headers[`Impersonate-Extra-${encodeURIComponent(key)}`] = asList(values).map(String);
  }
  return headers;
}

/** Gets the headers of one request from client-node, and a dispatcher with the TLS settings. */
export async function authenticate(
  config: KubeConfig,
  context: KubeContext,
): Promise<{ readonly headers: Headers; readonly dispatcher: Dispatcher | undefined }> {
  const headers = impersonation(context);
  let dispatcher: Dispatcher | undefined;
  const request = {
    setHeaderParam: (name: string, value: string) => {
      headers[name] = value;
    },
    setDispatcher: (given: Dispatcher) => {
      dispatcher = given;
    },
  };
  await config.applySecurityAuthentication(request as unknown as RequestContext).catch((cause) => {
    throw credentialError(context, cause);
  });
  return { headers, dispatcher };
}

function credentialError({ userName }: KubeContext, cause: unknown): KubeCredentialError {
  const { syscall, message } = asMap(cause);
  const text = `cannot load the credentials of kubeconfig user ${userName}: ${message}`;
  return new KubeCredentialError(text, !syscall);
}
