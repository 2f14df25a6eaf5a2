import { type Cause, symptomsOfKind } from './cause.ts';

function exporterReports(up: boolean | null): Cause['matches'] {
  return (symptoms) => symptomsOfKind(symptoms, 'exporter-wrong').some((one) => one.up === up);
}

/** Servers that accept clients which they should reject, and exporters that report wrongly. */
export const securityAndMetricsCauses: readonly Cause[] = [
  {
    id: 'password-not-required',
    checks: ['auth-enforced'],
    evidence: 'A server accepted a command without a password',
    explanation: 'A client without a password can run commands: requirepass is missing in that pod',
    matches: (_, { accepted }) => accepted.includes('no-password'),
  },
  {
    id: 'tls-not-required',
    checks: ['auth-enforced'],
    evidence: 'A server answered a connection without TLS on its TLS port',
    explanation: 'A server accepts unencrypted connections on the port that should use TLS',
    matches: (_, { accepted }) => accepted.includes('no-tls'),
  },
  {
    id: 'exporter-cannot-connect',
    checks: ['metrics'],
    evidence: 'The exporter reports redis_up 0 for a server that answers',
    explanation: 'The exporter cannot query a running server',
    matches: (symptoms, context) =>
      exporterReports(false)(symptoms, context) &&
      (!context.hasPassword || 'The servers require a password, which the exporter needs too'),
  },
  {
    id: 'exporter-reports-other-server',
    checks: ['metrics'],
    evidence: 'The exporter reports a different role than the server in its pod',
    explanation: 'The exporter reports on a server other than the one in its pod',
    matches: exporterReports(true),
  },
  {
    id: 'exporter-down',
    checks: ['metrics'],
    evidence: 'The exporter reports no redis_up',
    explanation: 'The exporter is down, so no alert fires when this server fails',
    matches: exporterReports(null),
  },
];
