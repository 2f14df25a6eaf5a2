import { editDistance } from '../../model/text/suggestion.ts';

/**
 * Common directives, none of which is one edit away from another that Redis or Valkey has. Each
 * version adds directives, so an unknown name alone proves nothing.
 */
const commonDirectives = `appendonly appendfsync appendfilename appenddirname aof-load-truncated
  aof-use-rdb-preamble auto-aof-rewrite-percentage auto-aof-rewrite-min-size cluster-enabled
  cluster-config-file cluster-node-timeout cluster-require-full-coverage cluster-announce-ip
  cluster-announce-port cluster-announce-bus-port cluster-announce-hostname cluster-migration-barrier
  cluster-replica-validity-factor cluster-allow-reads-when-down cluster-preferred-endpoint-type
  client-output-buffer-limit daemonize databases dbfilename loglevel masterauth masteruser maxclients
  maxmemory maxmemory-policy maxmemory-samples min-replicas-to-write min-replicas-max-lag
  notify-keyspace-events protected-mode rdbchecksum rdbcompression rename-command replicaof
  replica-announce-ip replica-announce-port replica-priority replica-read-only
  replica-serve-stale-data repl-backlog-size repl-diskless-load repl-diskless-sync
  repl-diskless-sync-delay repl-timeout requirepass stop-writes-on-bgsave-error tcp-backlog
  tcp-keepalive tls-auth-clients tls-ca-cert-file tls-cert-file tls-cluster tls-key-file
  tls-replication`.split(/\s+/);
const isCommon = new Set(commonDirectives);

export function isCommonDirective(name: string): boolean {
  return isCommon.has(name);
}

/** The common directive that a name is one edit away from. */
export function meantDirective(name: string): string | undefined {
  if (isCommon.has(name)) return undefined;
  return commonDirectives.find(
    (one) =>
      Math.abs(one.length - name.length) <= 1 &&
      // One edit leaves the start or the end as it is.
      (one.slice(0, 3) === name.slice(0, 3) || one.slice(-3) === name.slice(-3)) &&
      editDistance(name.replaceAll('_', '-'), one) <= 1,
  );
}
