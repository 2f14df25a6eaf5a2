import type { CertificateSource, KeyPairSource } from '../../model/plan.ts';
import type { Codec } from './codec.ts';

const secretName = '[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?';
const secretKey = '[A-Za-z0-9._-]+';
const file = '[^\\s,]+';

/** Where a certificate is: `auto` (or `true`, as a switch says it), `secret:NAME/KEY` or `file:PATH`. */
export function certificateSource(): Codec<CertificateSource> {
  const pattern = `^(?:auto|true|secret:(${secretName})/(${secretKey})|file:(${file}))$`;
  const read = (value: unknown): CertificateSource | undefined => {
    const [whole, name, key, path] = matched(pattern, value);
    if (name && key) return { kind: 'secret', name, key };
    if (path) return { kind: 'file', path };
    return whole ? { kind: 'auto' } : undefined;
  };
  return codec({
    expected: "auto, secret:NAME/KEY or file:PATH (where the CA of the servers' certificates is)",
    pattern,
    read,
    write(source) {
      if (source.kind === 'secret') return `secret:${source.name}/${source.key}`;
      return source.kind === 'file' ? `file:${source.path}` : 'auto';
    },
  });
}

/**
 * Where a certificate and its key are: `secret:NAME` (tls.crt, tls.key), `secret:NAME/KEY,KEY` or
 * `file:PATH,PATH`.
 */
export function keyPairSource(): Codec<KeyPairSource> {
  const pattern = `^(?:secret:(${secretName})(?:/(${secretKey}),(${secretKey}))?|file:(${file}),(${file}))$`;
  const read = (value: unknown): KeyPairSource | undefined => {
    const [, name, one, other, certificate, key] = matched(pattern, value);
    if (name) {
      return { kind: 'secret', name, certificate: one ?? 'tls.crt', key: other ?? 'tls.key' };
    }
    return certificate && key ? { kind: 'file', certificate, key } : undefined;
  };
  return codec({
    expected:
      'secret:NAME (with tls.crt and tls.key), secret:NAME/CERTIFICATE,KEY or file:CERTIFICATE,KEY',
    pattern,
    read,
    write: (source) =>
      source.kind === 'secret'
        ? `secret:${source.name}/${source.certificate},${source.key}`
        : `file:${source.certificate},${source.key}`,
  });
}

function matched(pattern: string, value: unknown): readonly (string | undefined)[] {
  return (typeof value === 'string' ? new RegExp(pattern).exec(value.trim()) : null) ?? [];
}

function codec<T>(of: {
  readonly expected: string;
  readonly pattern: string;
  readonly read: (value: unknown) => T | undefined;
  readonly write: (source: T) => string;
}): Codec<T> {
  return {
    expected: of.expected,
    schema: { type: 'string', pattern: of.pattern },
    fromYaml: of.read,
    fromText: of.read,
    toYaml: of.write,
    join: null,
    names: null,
    secret: true, // a user may pass the key itself by mistake
    hint: () => '',
  };
}
