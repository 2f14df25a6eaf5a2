/** A hardened set-up under a name of its own, with a client that is independent of the tool. */

import { execFile, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, vi } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { shellWord } from '../../../src/model/text/shell-word.ts';
import { idle, shell } from '../../contract/workbench.ts';
import { root } from '../tool-program.ts';

const deadline = () => AbortSignal.timeout(900_000);
export const eventually = (check) => vi.waitFor(check, { timeout: 150_000, interval: 500 });

/** The shell blocks under a heading of the manual. */
export function commandsOf(heading) {
  const page = readFileSync(join(root, 'docs/reference/topologies.md'), 'utf8');
  const section = page.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
  return section.match(/(?<=```sh\n).*?(?=```)/gs);
}

/** Prints each acknowledged write with the number of replicas that WAIT confirmed. */
const writer = `for n in $(seq 6000); do
  [ -e /tmp/stop ] && break
  reply=$(printf 'sadd b %s\\nwait 1 500\\n' "$1-$n" | timeout 2 redis-cli -h "$1" 2>/dev/null | tr '\\n' ' ')
  case "$reply" in '1 '*) echo "$1-$n \${reply#1 }" ;; esac
  sleep 0.04
done >> /tmp/acknowledged`;

export class Installation {
  name = `r${randomBytes(3).toString('hex')}`;
  password = randomBytes(12).toString('hex');

  constructor(provider, topology) {
    this.provider = provider;
    this.isCluster = topology === 'cluster';
    this.file = `manifests/${topology}-hardened.yaml`;
    this.pods = Array.from({ length: this.isCluster ? 6 : 3 }, (_, at) => `${this.name}-${at}`);
    this.client = `${this.name}-client`;
    // The key `b` has slot 3300, which form.sh gives to the first pod.
    this.master = this.pods[0];
    this.replica = this.pods[this.isCluster ? 3 : 1];
  }

  /** @param commit whose manifest to take, in place of today's */
  async apply(commit) {
    const text = commit
      ? execFileSync('git', ['show', `${commit}:${this.file}`], { cwd: root, encoding: 'utf8' })
      : readFileSync(join(root, this.file), 'utf8');
    const renamed = text
      .replaceAll(/image: .*/g, 'image: redis:8.0')
      .replaceAll(/cpu: \d+m/g, 'cpu: 1m')
      .replaceAll(/(?<=requests:\s+cpu: 1m\s+memory: )\w+/g, '16Mi')
      .replaceAll(
        /redis-cluster|redis-sentinel|redis(?=-nodes)|(?<= {2}(name|app): )redis$/gm,
        this.name,
      );
    await this.provider.apply(parseManifests(renamed, this.file), deadline());
  }

  async install(commit = process.env.RKC_HARDENED_COMMIT) {
    const { name, password, client } = this;
    const env = [{ name: 'REDISCLI_AUTH', value: password }];
    const metadata = (own) => ({ name: own, labels: { 'client-of': name } });
    await this.provider.apply(
      [
        {
          apiVersion: 'v1',
          kind: 'Secret',
          metadata: metadata(`${name}-auth`),
          stringData: { password },
        },
        {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: metadata(client),
          spec: { containers: [shell(idle, { name: 'redis', env })] },
        },
      ],
      deadline(),
    );
    await this.apply(commit);
    await this.ready([...this.pods, client]);
    if (this.isCluster) {
      const lines = await Promise.all(
        this.pods.map(async (pod, at) => `z${at >> 1} ${await this.ip(pod)}:6379`),
      );
      const form = commit ? `sh -c ${shellWord(this.currentFormScript())}` : '/conf/form.sh';
      await this.sh(this.master, `echo '${lines.join('\n')}' | ${form}`);
      for (const pod of this.pods) await this.answers(pod, 'cluster nodes | grep -c slave', /3/);
    }
    await this.healthy();
  }

  /** That of 1.7.0 fails if the nodes do not yet agree about the last replica. */
  currentFormScript() {
    const objects = parseManifests(readFileSync(join(root, this.file), 'utf8'), this.file);
    return objects.find(({ data }) => data?.['form.sh']).data['form.sh'];
  }

  async [Symbol.asyncDispose]() {
    for (const label of ['app', 'client-of'])
      await this.provider.remove(`${label}=${this.name}`, deadline());
  }

  async pod(name) {
    const selector = `${name === this.client ? 'client-of' : 'app'}=${this.name}`;
    return (await this.provider.list('Pod', selector, deadline())).find(
      ({ metadata }) => metadata.name === name,
    );
  }

  ip(name) {
    return eventually(async () => {
      const { metadata, status } = await this.pod(name);
      return (!metadata.deletionTimestamp && status.podIP) || expect.fail(`${name} has no address`);
    });
  }

  async ready(names) {
    for (const name of names)
      await eventually(async () =>
        expect((await this.pod(name)).status.conditions, name).toContainEqual(
          expect.objectContaining({ type: 'Ready', status: 'True' }),
        ),
      );
  }

  /** Asks the probe itself, because a pod's status lags. */
  async healthy(pods = this.pods) {
    for (const pod of pods) await eventually(() => this.sh(pod, '/conf/ready.sh'));
  }

  async exec(pod, argv) {
    const { exitCode, stdout, stderr } = await this.provider.exec(
      pod,
      'redis',
      argv,
      { timeoutMs: 600_000 },
      deadline(),
    );
    expect(exitCode, `${pod}: ${argv.join(' ')}: ${stdout}${stderr}`).toBe(0);
    return String(stdout).trim();
  }

  sh(pod, script, ...args) {
    return this.exec(pod, ['sh', '-c', script, '-', ...args]);
  }

  answers(pod, command, pattern) {
    return eventually(async () =>
      expect(await this.sh(pod, `timeout 5 redis-cli ${command}`)).toMatch(pattern),
    );
  }

  log(pod) {
    return this.provider.logs(pod, 'redis', {}, deadline());
  }

  /** Deletes the pods together and keeps them down. Gives for each a function that lets it return. */
  async stop(names, { withClaimOf = null } = {}) {
    const pods = await Promise.all(
      names.map(async (name) => ({ name, uid: (await this.pod(name)).metadata.uid })),
    );
    const options = { graceSeconds: null, hold: true };
    const holds = await Promise.all(
      pods.map((pod) => this.provider.deletePod(pod, options, deadline())),
    );
    for (const name of names)
      await eventually(async () =>
        expect(
          (await this.pod(name)).status.containerStatuses.filter(({ state }) => state.running),
        ).toEqual([]),
      );
    for (const pod of pods)
      if (pod.name === withClaimOf) await this.provider.deleteClaims(pod, deadline());
    return holds.map((hold) => async () => {
      await this.provider.release(hold, deadline());
      await eventually(async () =>
        expect((await this.pod(hold.pod)).metadata.uid).not.toBe(hold.uid),
      );
    });
  }

  /** Writes to the pod's present address during `work`. */
  async writing(pod, work) {
    await this.sh(this.client, 'rm -f /tmp/stop; touch /tmp/acknowledged');
    const loop = this.sh(this.client, writer, await this.ip(pod));
    const [result] = await Promise.all([
      work().finally(() => this.sh(this.client, 'touch /tmp/stop')),
      loop,
    ]);
    return result;
  }

  async acknowledged() {
    const lines = (await this.sh(this.client, 'cat /tmp/acknowledged')).split('\n').filter(Boolean);
    return lines.map((line) => ({
      id: line.split(' ')[0],
      isConfirmed: Number(line.split(' ')[1]) > 0,
    }));
  }

  async moreWrites(count) {
    const { length } = await this.acknowledged();
    await eventually(async () =>
      expect((await this.acknowledged()).length).toBeGreaterThan(length + count),
    );
  }

  async lost() {
    const kept = (
      await eventually(() => this.sh(this.replica, 'redis-cli -c -e smembers b'))
    ).split('\n');
    const all = await this.acknowledged();
    expect(all.filter(({ isConfirmed }) => isConfirmed)).not.toEqual([]);
    return all.filter(({ id }) => !kept.includes(id));
  }

  /** Runs commands of the manual. Embedded has no API server for kubectl, and takes only one `kubectl exec`. */
  async operate(commands, variables, cwd = root) {
    const { kubeconfig, namespace } = this.provider;
    const kubectl = kubeconfig
      ? `command kubectl --kubeconfig '${kubeconfig}' -n ${namespace} "$@"`
      : `printf '%s\\0' "$@"`;
    const options = {
      cwd,
      env: { PATH: process.env.PATH, HOME: process.env.HOME, ...variables },
      timeout: 800_000,
    };
    const { stdout } = await promisify(execFile)(
      'sh',
      ['-ec', `kubectl() { ${kubectl}; }\n${commands}`],
      options,
    );
    if (kubeconfig) return stdout.trim();
    const words = stdout.split('\0').slice(0, -1);
    return this.exec(words[1], words.slice(words.indexOf('--') + 1));
  }
}
