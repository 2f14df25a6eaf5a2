import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';

export interface AuditEvent {
  readonly verb: string;
  readonly requestURI: string;
  readonly user: { readonly username: string };
  readonly objectRef?: Partial<
    Record<'apiGroup' | 'resource' | 'subresource' | 'namespace' | 'name', string>
  >;
}

/** A kind cluster whose API server logs each request of the ServiceAccounts in namespace `default`. */
export interface AuditedCluster {
  readonly kubeconfig: string;
  /** The container of its only node. */
  readonly node: string;
  requestsOf(account: string): AuditEvent[];
  close(): void;
}

const policy = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  rules: [{ level: 'Metadata', userGroups: ['system:serviceaccounts:default'] }],
};
const policyPath = '/etc/kubernetes/audit/policy.yaml';
const logPath = '/var/log/audit.log';
const apiServer = {
  extraArgs: { 'audit-policy-file': policyPath, 'audit-log-path': logPath },
  extraVolumes: [
    { name: 'audit-policy', hostPath: policyPath, mountPath: policyPath, readOnly: true },
    { name: 'audit-log', hostPath: logPath, mountPath: logPath, pathType: 'FileOrCreate' },
  ],
};

export function output(program: string, args: readonly string[], input = ''): string {
  const limits = { timeout: 300_000, maxBuffer: 2 ** 28 };
  return execFileSync(program, args, { input, encoding: 'utf8', stdio: 'pipe', ...limits });
}

/** @param dir gets the policy and the kubeconfig */
export function openAuditedCluster(nodeImage: string, dir: string): AuditedCluster {
  const name = `rkc-e2e-live-${process.pid}`;
  const kubeconfig = join(dir, 'admin.kubeconfig');
  const hostPath = join(dir, 'audit-policy.yaml');
  writeFileSync(hostPath, stringify(policy));
  const config = stringify({
    apiVersion: 'kind.x-k8s.io/v1alpha4',
    kind: 'Cluster',
    nodes: [{ role: 'control-plane', extraMounts: [{ hostPath, containerPath: policyPath }] }],
    kubeadmConfigPatches: [stringify({ kind: 'ClusterConfiguration', apiServer })],
  });
  const which = ['cluster', '--name', name, '--kubeconfig', kubeconfig];
  output(
    'kind',
    ['create', ...which, '--image', nodeImage, '--config', '-', '--wait', '3m'],
    config,
  );
  return {
    kubeconfig,
    node: `${name}-control-plane`,
    requestsOf: (account) =>
      output('docker', ['exec', `${name}-control-plane`, 'cat', logPath])
        .split('\n')
        .flatMap((line) => (line.endsWith('}') ? (JSON.parse(line) as AuditEvent) : []))
        .filter(({ user }) => user.username === `system:serviceaccount:default:${account}`),
    close: () => void output('kind', ['delete', ...which]),
  };
}
