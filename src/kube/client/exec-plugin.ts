import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isatty } from 'node:tty';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import { lastWords } from '../../model/text/text-ends.ts';
import { printForeign, shownForeign } from '../../platform/outlet.ts';
import { outputTail } from '../../platform/output-tail.ts';
import { KubeCredentialError } from './errors.ts';
import type { KubeContext } from './kubeconfig.ts';

interface Login {
  readonly pending: Promise<JsonMap>;
  credential?: JsonMap;
  validUntilMs: number;
  hasWorked: boolean;
}

/** Long enough for a person to log in with a browser. */
const loginTimeoutMs = 300_000;
/** How long a failure is the answer to further requests, so that each does not start the plugin. */
const failureKeptMs = 5000;

/** The last login of each plugin and cluster, which all connections of the process share. */
const logins = new Map<string, Login>();

/** The plugin's credential, as fields of a kubeconfig's user. `closed` ends a plugin that waits. */
export function pluginCredential(context: KubeContext, closed: AbortSignal): Promise<JsonMap> {
  const key = JSON.stringify([context.user.exec, context.cluster]);
  const last = logins.get(key);
  if (last && Date.now() < last.validUntilMs) return last.pending;
  const pending = runPlugin(context, closed).then(
    (result) => Object.assign(login, result, { hasWorked: true }).credential,
    ({ message }: Error) => {
      login.validUntilMs = closed.aborted ? 0 : Date.now() + failureKeptMs;
      const plugin = `${asMap(context.user.exec).command} of kubeconfig user ${context.userName}`;
      // One failed renewal should not end a long run.
      const isTransient = login.hasWorked || closed.aborted;
      throw new KubeCredentialError(`the credential plugin ${plugin} ${message}`, isTransient);
    },
  );
  const login: Login = { pending, validUntilMs: Infinity, hasWorked: last?.hasWorked ?? false };
  logins.set(key, login);
  return pending;
}

/** Makes the next request start the plugin, unless the refused credential is already replaced. */
export function forgetCredential(refused: JsonMap): void {
  for (const login of logins.values()) if (login.credential === refused) login.validUntilMs = 0;
}

/** No error quotes the plugin's arguments or standard output, which hold secrets. */
async function runPlugin({ user, cluster }: KubeContext, closed: AbortSignal) {
  const exec = asMap(user.exec);
  const interactive = exec.interactiveMode !== 'Never' && isatty(0);
  const spec = { interactive, cluster: exec.provideClusterInfo ? clusterInfo(cluster) : undefined };
  const info = JSON.stringify({ apiVersion: exec.apiVersion, kind: 'ExecCredential', spec });
  const variables = asList(exec.env).map((one) => [asMap(one).name, asMap(one).value]);
  const deadline = AbortSignal.timeout(loginTimeoutMs);
  // Not `runProcess`, whose new session would take the terminal from the plugin.
  const child = spawn(String(exec.command), asList(exec.args).map(String), {
    env: { ...process.env, ...Object.fromEntries(variables), KUBERNETES_EXEC_INFO: info },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
    signal: AbortSignal.any([closed, deadline]),
    killSignal: 'SIGKILL',
  });
  const [stdout, stderr] = [outputTail(2 ** 20), outputTail(2 ** 16)];
  child.on('error', () => {}); // the kill at the deadline is reported after the wait has ended
  child.stdout.on('data', stdout.push);
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr.push(Buffer.from(text));
    printForeign(text);
  });
  const [exitCode] = await once(child, 'close', { signal: deadline }).catch(({ code }) => {
    for (const stream of child.stdio) stream?.destroy(); // the plugin's children may hold them open
    if (deadline.aborted) throw new Error(`gave no credential in ${loginTimeoutMs / 1000} s`);
    const why = code === 'ENOENT' ? 'is not installed or not on PATH' : `cannot be run (${code})`;
    const hint = asText(exec.installHint)?.replace(/\s+/g, ' ').trim();
    throw new Error(hint ? `${why}: ${hint}` : why);
  });
  if (exitCode === 0) return parseCredential(String(stdout.bytes()));
  const said = lastWords(shownForeign(String(stderr.bytes())).trim(), 800);
  throw new Error(`failed: ${said || '(no message)'}`);
}

function parseCredential(text: string): { credential: JsonMap; validUntilMs: number } {
  try {
    const { status } = JSON.parse(text);
    const [cert, key] = [status.clientCertificateData, status.clientKeyData];
    const pair = cert &&
      key && { 'client-certificate-data': btoa(cert), 'client-key-data': btoa(key) };
    const { token, expirationTimestamp: expiry } = status;
    const validUntilMs = expiry ? Date.parse(expiry) : Infinity;
    if (token || pair) return { credential: { token, ...pair }, validUntilMs };
  } catch {
    // The parser's message would quote the text.
  }
  throw new Error('printed no valid ExecCredential');
}

function clusterInfo({ 'certificate-authority': caFile, extensions, ...fields }: JsonMap): JsonMap {
  const isForPlugin = (one: unknown) => asMap(one).name === 'client.authentication.k8s.io/exec';
  const ca = caFile ? { 'certificate-authority-data': readFileSync(String(caFile), 'base64') } : {};
  return { ...ca, ...fields, config: asMap(asList(extensions).find(isForPlugin)).extension };
}
