import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { lint, readSource } from '../../../src/lint/lint.ts';
import { findingKeys, lintProposals } from '../../../src/lint/proposals.ts';
import { openDraft } from '../../../src/patch/draft.ts';
import { makePatch } from '../../../src/patch/engine.ts';
import type { Writer } from '../../../src/patch/ports.ts';

/** It neither persists its data nor has a volume for them. */
export const server = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: store
spec:
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      containers:
        - name: redis
          image: redis:7.4
          args: [--maxclients, "99", --save, "", --appendonly, "no"]
`;

/** A git repository with these files, and what lint and the engine make of one path in it. */
export function drafted(files: Readonly<Record<string, string>>, path: string) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'rkc-drafted-')));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (command: string, input = '') =>
    execFileSync('git', [command], { cwd: root, env, input, stdio: 'pipe' });
  git('init');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const form = join(path, 'Chart.yaml') in files ? 'chart' : 'manifests';
  const flags = { values: { [form]: join(root, path) }, origins: {} };
  const { signal } = new AbortController();
  const open = async () => {
    const { plan, where } = await readSource(null, flags, signal, 'kind');
    const draft = await openDraft(plan, where, signal);
    onTestFinished(draft.remove);
    return draft;
  };
  return {
    root,
    open,
    findings: async () => (await lint(null, flags, signal, 'kind')).findings,
    /** Makes the patch for lint's findings, and applies it. */
    async patch(writers?: readonly Writer[], findings = findingKeys) {
      const draft = await open();
      const proposals = lintProposals((await draft.render())?.objects ?? []);
      const result = await makePatch(
        {
          draft,
          proposals,
          earlier: [],
          findings,
          followUps: lintProposals,
          redact: (text) => text,
        },
        writers,
      );
      if (result.diff !== '') git('apply', result.diff);
      return result;
    },
  };
}

/** The same on a claim, so that only the setting is wrong. */
export const serverWithClaim = `${server}          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  strategy: { type: Recreate }
`;

/** Six nodes of a cluster. */
export const cluster = `${server.replace('Deployment', 'StatefulSet').replace(/args: .*/, 'args: [--cluster-enabled, "yes"]')}  replicas: 6
  serviceName: store
`;
