import { NODATA, NOTFOUND, Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';

const timeoutMs = 300;
/** The clients of all routes share an answer for this long. */
const sharedMs = 100;

/**
 * Resolves names in the pod's own namespace, and in no other search domain. The system's resolver
 * would pass the name of a deleted pod on to the outside, where somebody else may answer.
 * While the DNS server is silent its last answer holds, since that silence is not the set-up's.
 */
export function namespaceResolver(): (name: string) => Promise<readonly string[]> {
  const resolver = new Resolver({ timeout: timeoutMs, tries: 1 });
  const known = new Map<string, readonly string[]>();
  const shared = new Map<string, Promise<readonly string[]>>();
  let domain: string | undefined;
  const ask = async (name: string): Promise<readonly string[]> => {
    try {
      domain ??= /^search\s+(\S+)/m.exec(await readFile('/etc/resolv.conf', 'utf8'))?.[1];
      if (!domain?.includes('.svc.')) return [];
      const whole = `${name}.${domain}`;
      const found = await resolver.resolve4(whole).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== NODATA) throw error;
        return resolver.resolve6(whole);
      });
      known.set(name, found);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === NOTFOUND || code === NODATA) known.delete(name);
    } finally {
      setTimeout(() => shared.delete(name), sharedMs).unref();
    }
    return known.get(name) ?? [];
  };
  return (name) => {
    if (isIP(name)) return Promise.resolve([name]);
    const answer = shared.get(name) ?? ask(name);
    shared.set(name, answer);
    return answer;
  };
}
