/** Builds the calls of redis-cli that we run or write. Each works with every release. */

import { shellWord } from '../model/text/shell-word.ts';

/** Paths in the container where redis-cli runs. */
export interface CliTls {
  readonly cacert?: string | null;
  readonly cert?: string | null;
  readonly key?: string | null;
  /** Accepts any certificate. */
  readonly insecure?: boolean;
}

/**
 * A shell's word that limits the check of a certificate to its chain. Since 8.12, redis-cli also
 * wants the dialled address in it, and certificates seldom have a pod's address or 127.0.0.1. Other
 * releases refuse the option, and the image may change, so the program's help decides.
 */
export function chainOnly(program: string): string {
  return `$(${program} --help 2>&1 | grep -oe --no-verify-hostname)`;
}

/** The start of a call, for a shell. With plain paths, it fits between single quotes. */
export function cliCall(program: string, tls: CliTls | null): string {
  if (tls === null) return program;
  const files = (['cacert', 'cert', 'key'] as const).flatMap((option) =>
    tls[option] ? `--${option} ${shellWord(tls[option])}` : [],
  );
  return [program, '--tls', ...files, tls.insecure ? '--insecure' : chainOnly(program)].join(' ');
}

export interface CliAccess {
  /** The servers' password. It is passed through stdin and never as an argument. */
  readonly password: string | null;
  /** The ACL user that the password belongs to; null for the default user. */
  readonly user: string | null;
  readonly tls: CliTls | null;
}

/**
 * What an exec needs to run a container's redis-cli or valkey-cli. The shell reads the password
 * into its environment, so that no process list shows it. It reads line by line, because an exec may
 * not be able to close stdin, and `echo secret | base64` leaves a newline in a Secret.
 */
export function cliExec({ password, user, tls }: CliAccess, args: readonly string[]) {
  const extraLine = "IFS= read -r more; REDISCLI_AUTH=$REDISCLI_AUTH'\n'$more; ";
  const script =
    `IFS= read -r REDISCLI_AUTH; ${extraLine.repeat((password ?? '').split('\n').length - 1)}` +
    'if [ -n "$REDISCLI_AUTH" ]; then export REDISCLI_AUTH; VALKEYCLI_AUTH=$REDISCLI_AUTH; export VALKEYCLI_AUTH; else unset REDISCLI_AUTH; fi; ' +
    'cli=$(command -v redis-cli || command -v valkey-cli) || { echo "no redis-cli and no valkey-cli in this image" >&2; exit 127; }; ' +
    `exec </dev/null; exec ${cliCall('"$cli"', tls)} "$@"`;
  return {
    argv: ['sh', '-c', script, 'cli', ...(user === null ? [] : ['--user', user]), ...args],
    input: { stdin: Buffer.from(`${password ?? ''}\n`), stdinMayStayOpen: true },
  };
}

/** Asks a server for the paths of its certificate files, which are no secret. */
export const tlsFilesQuestion: readonly string[] = ['CONFIG', 'GET', 'tls-*-file'];

/**
 * TLS for redis-cli within a server's own container, where it uses that server's certificate.
 * Without a known CA file (null, a folder of them, or CONFIG renamed) it accepts any certificate.
 */
export function cliTlsOf(reply: unknown): CliTls {
  const words = Array.isArray(reply) ? reply.map(String) : [];
  const fileOf = (name: string) => {
    const at = words.indexOf(name);
    return at < 0 ? '' : (words[at + 1] ?? '');
  };
  const cacert = fileOf('tls-ca-cert-file');
  // A server may use another certificate when it connects to others.
  const client = ['tls-client-cert-file', 'tls-client-key-file'].map(fileOf);
  const [cert, key] = client.every(Boolean)
    ? client
    : ['tls-cert-file', 'tls-key-file'].map(fileOf);
  return { cacert, insecure: cacert === '', ...(cert && key && { cert, key }) };
}
