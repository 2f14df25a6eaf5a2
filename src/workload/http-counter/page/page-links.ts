import { podTemplatePath } from '../../../kube/pod-template.ts';
import { valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { type Place, pathOn } from './page-request.ts';

const calls =
  /\b(?:fetch|get|getJSON|ajax|load|open|url:)\s*\(?\s*(?:["']GET["'],\s*)?(["'`])([^"'`\s]+)\1([^)]{0,80})/gi;
const parts = /<(?:script|iframe|frame|img|embed|object)\b[^>]*?\s(?:src|data)=["']?([^"'\s>]+)/gi;

/**
 * What a browser requests for a page, on the same host, and where a form on it leads: the counter
 * may be there (`fetch('/api/visits')`). What is more likely to count comes first.
 */
export function linksOf(body: string, at: Place): readonly string[] {
  const called = [...body.matchAll(calls)].flatMap(([, , to = '', rest = '']) => {
    const path = pathOn(to, at);
    return path === null ? [] : [/method["']?:\s*["']post/i.test(rest) ? `POST ${path}` : path];
  });
  const shown = [...body.matchAll(parts)].flatMap(([, to = '']) => pathOn(to, at) ?? []);
  return [...called, ...shown, `POST ${pathOn(formOn(body), at) ?? at.path}`];
}

/** The address to which a form on the page is sent with a POST; empty for the page's own. */
function formOn(body: string): string {
  const form = /<form\b[^>]*\bmethod=["']?post\b[^>]*>/i.exec(body)?.[0] ?? '';
  return /\baction=["']?([^"'\s>]*)/i.exec(form)?.[1] ?? '';
}

/** The headers that a proxy in front of the app adds to a request for this address. */
export function forwarded({ host, protocol }: URL): Readonly<Record<string, string>> {
  return { host, 'x-forwarded-proto': protocol.slice(0, -1) };
}

/**
 * The addresses under which the manifests make an app known: some apps refuse any other. They are
 * told by the rules of an Ingress, and by the `Host` header of the kubelet's probes.
 */
export function addressesIn(objects: readonly KubeObject[]): readonly URL[] {
  const names = objects.flatMap((object) => {
    if (object.kind === 'Ingress') {
      const { rules = [], tls } = object.spec as {
        readonly rules?: readonly { readonly host?: string }[];
        readonly tls?: unknown;
      };
      return rules.flatMap(({ host }) => (host ? [`${tls ? 'https' : 'http'}://${host}`] : []));
    }
    const at = podTemplatePath(object);
    const text = at === null ? '' : JSON.stringify(valueAt(object, at) ?? '', withoutEnv);
    const probed = text.matchAll(/\{"name":"host","value":"([^"]+)"\}/gi);
    return [...probed].map(([, host = '']) => `http://${host}`);
  });
  return [...new Set(names)].flatMap((name) => URL.parse(name) ?? []);
}

/** A variable `HOST` is written like a probe's header, and is none. */
const withoutEnv = (key: string, value: unknown) => (key === 'env' ? undefined : value);
