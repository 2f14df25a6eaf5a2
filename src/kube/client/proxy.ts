import { BlockList, isIP } from 'node:net';

/**
 * The proxy that kubectl would use for this API server: `HTTPS_PROXY` or `HTTP_PROXY` by its scheme,
 * unless it is on loopback or `NO_PROXY` names its host, domain or address range. Null for none.
 */
export function proxyFromEnvironment(server: string, env: NodeJS.ProcessEnv): string | null {
  const url = URL.parse(server);
  if (url === null) return null;
  const variable = (name: string) => env[name] || env[name.toLowerCase()] || '';
  const secure = url.protocol === 'https:';
  const proxy = variable(secure ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  if (proxy === '') return null;
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = url.port || (secure ? '443' : '80');
  const direct = ['localhost', '127.0.0.0/8', '::1', ...variable('NO_PROXY').split(',')];
  if (direct.some((entry) => matches(entry.trim().toLowerCase(), host, port))) return null;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

function matches(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  if (entry.includes('/') || isIP(entry) !== 0) return inRange(entry, host);
  const [, name = '', onlyPort = port] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(entry) ?? [];
  if (name === '' || onlyPort !== port) return false;
  if (isIP(host) !== 0) return inRange(name, host);
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : `.${host}`.endsWith(`.${domain}`);
}

/** `range` is a CIDR or one address. */
function inRange(range: string, host: string): boolean {
  const [address = '', prefix] = range.split('/');
  const version = isIP(address);
  if (version === 0 || version !== isIP(host)) return false;
  const [family, allBits] = version === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  if (prefix !== undefined && (!/^\d+$/.test(prefix) || Number(prefix) > allBits)) return false;
  const list = new BlockList();
  list.addSubnet(address, Number(prefix ?? allBits), family);
  return list.check(host, family);
}
