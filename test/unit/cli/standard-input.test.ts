import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { toolProgram } from '../../support/tool-program.ts';

/** Goal: `--manifests -` reads standard input. Method: the command itself, behind a pipe. */
function startPlan() {
  const child = spawn(process.execPath, [toolProgram(), 'plan', '--manifests', '-']);
  onTestFinished(() => void child.kill('SIGKILL'));
  const result = Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]);
  return { child, result };
}

const manifests = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: piped}
spec:
  serviceName: piped
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      containers:
        - name: redis
          image: redis:8.0
          command: [/conf/start.sh]
          volumeMounts: [{name: conf, mountPath: /conf}]
      volumes: [{name: conf, configMap: {name: conf}}]
---
apiVersion: v1
kind: Service
metadata: {name: piped}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: conf}
data: {start.sh: "#!/bin/sh\\r\\nexec redis-server\\r\\n"}
`;

test('plan lists the piped objects and warns of their script with CRLF', async () => {
  const { child, result } = startPlan();
  child.stdin.end(manifests);
  const [[code], stdout, stderr] = await result;
  expect(code, stderr).toBe(0);
  expect(stdout).toContain('#   StatefulSet/piped\n');
  expect(stdout).toContain('# warning: start.sh in ConfigMap conf has CRLF line ends');
});

test('SIGINT ends the wait for a pipe that stays open', async () => {
  const { child, result } = startPlan();
  // More than a pipe holds, so the write ends only once the command is reading.
  await new Promise((resolve) => child.stdin.write('#'.repeat(2 ** 21), resolve));
  child.kill('SIGINT');
  const [[code]] = await result;
  expect(code).toBe(130);
});
