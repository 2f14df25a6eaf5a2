import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Account } from '../image/image-facts.ts';
import { dnsIp } from '../network/addresses.ts';
import type { Pod } from '../store/pod-objects.ts';
import { hostnameOf } from './pod-facts.ts';

/**
 * Writes a container's own /etc with names, users and the resolver; nothing comes from the host.
 */
export function writeEtc(pod: Pod, accounts: readonly Account[], etc: string): void {
  const hostname = hostnameOf(pod);
  const namespace = pod.metadata.namespace;
  const ip = pod.status.podIP ?? '';
  const fqdn = pod.spec.subdomain
    ? `${hostname}.${pod.spec.subdomain}.${namespace}.svc.cluster.local\t${hostname}`
    : hostname;
  const aliases = (pod.spec.hostAliases ?? []).map(
    (alias) => `${alias.ip}\t${(alias.hostnames ?? []).join('\t')}\n`,
  );
  const users = accounts.map(
    ({ name, uid, gid, home }) => `${name}:x:${uid}:${gid}::${home}:/bin/sh\n`,
  );
  // Alpine has the group nogroup too, without a user.
  const groupIds = new Map([['nogroup', 65_533]]);
  for (const { name, group = name, gid } of accounts) groupIds.set(group, gid);
  const groups = [...groupIds].map(([name, gid]) => `${name}:x:${gid}:\n`);
  const files: Record<string, string> = {
    hostname: `${hostname}\n`,
    hosts: `127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n${ip}\t${fqdn}\n${aliases.join('')}`,
    'resolv.conf': resolverOf(pod),
    'nsswitch.conf': 'passwd: files\ngroup: files\nshadow: files\nhosts: files dns\n',
    passwd: `root:x:0:0:root:/root:/bin/sh\n${users.join('')}`,
    group: `root:x:0:\n${groups.join('')}`,
    // This machine's su and runuser need PAM. As in the images, only root may change the user.
    'pam.d/other':
      'auth required pam_rootok.so\naccount required pam_permit.so\nsession required pam_permit.so\n',
  };
  mkdirSync(join(etc, 'pam.d'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(etc, name), text);
  if (existsSync('/etc/alternatives')) mkdirSync(join(etc, 'alternatives'));
}

/**
 * resolv.conf according to dnsPolicy and dnsConfig (pkg/kubelet/network/dns): the manifest's
 * servers and domains come after the cluster's, and its options win.
 */
function resolverOf(pod: Pod): string {
  const { namespace } = pod.metadata;
  const own = pod.spec.dnsConfig ?? {};
  const cluster = pod.spec.dnsPolicy !== 'None';
  const domain = 'cluster.local';
  const searches = cluster ? [`${namespace}.svc.${domain}`, `svc.${domain}`, domain] : [];
  const options = new Map<string, string | undefined>(cluster ? [['ndots', '5']] : []);
  for (const { name, value } of own.options ?? []) if (name) options.set(name, value);
  const line = (word: string, values: Iterable<string>) => {
    const all = [...new Set(values)];
    return all.length > 0 ? `${word} ${all.join(' ')}\n` : '';
  };
  const servers = new Set([...(cluster ? [dnsIp] : []), ...(own.nameservers ?? [])]);
  const shown = [...options].map(([name, value]) => (value ? `${name}:${value}` : name));
  return [
    line('search', [...searches, ...(own.searches ?? [])]),
    ...[...servers].map((server) => `nameserver ${server}\n`),
    line('options', shown),
  ].join('');
}
