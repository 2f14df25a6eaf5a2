import { redisConf, shell } from '../../../model/verdict/fix.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { atSetting, inScript, inWorkload } from '../../fixes/advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { type Cause, type Matcher, symptomsOfKind } from '../cause.ts';

function exporterReports(up: boolean | null): Matcher {
  return (symptoms) => symptomsOfKind(symptoms, 'exporter-wrong').some((one) => one.up === up);
}

function exporterAtLocalhost() {
  return snippets.inContainer('env:', "  - { name: REDIS_ADDR, value: 'redis://localhost:6379' }");
}

/** Servers that accept clients which they should reject, and exporters that report wrongly. */
export const securityAndMetricsCauses = [
  {
    id: 'password-not-required',
    checks: ['auth-enforced'],
    shownBy: 'A server accepted a command without a password',
    explanation: 'A client without a password can run commands: requirepass is missing in that pod',
    matches: (_, { accepted }) => accepted.includes('no-password'),
    fix: {
      summary: 'Set requirepass at every start of every pod, not only at the first',
      precondition: 'shown',
      snippet: shell(
        '# PASSWORD comes from a Secret, and has no quote or backslash',
        'printf \'requirepass "%s"\\nmasterauth "%s"\\n\' "$PASSWORD" "$PASSWORD" > /tmp/auth.conf',
        'exec redis-server /conf/redis.conf --include /tmp/auth.conf',
      ),
      at: ['setting requirepass', ...inScript],
      inVictim: true,
    },
  },
  {
    id: 'tls-not-required',
    checks: ['auth-enforced'],
    shownBy: 'A server answered a connection without TLS on its TLS port',
    explanation: 'A server accepts unencrypted connections on the port that should use TLS',
    matches: (_, { accepted }) => accepted.includes('no-tls'),
    fix: {
      summary: 'Set tls-port to that port in every pod, and port to 0',
      precondition: 'shown',
      snippet: redisConf('port 0', 'tls-port 6379'),
      at: atSetting('port'),
    },
  },
  {
    id: 'exporter-cannot-connect',
    checks: ['metrics'],
    suggestedBy: 'The exporter reports redis_up 0 for a server that answers',
    toDecide: "send PING from the exporter's container, with its address and password",
    explanation: 'The exporter cannot query a running server',
    matches: (symptoms, context) =>
      exporterReports(false)(symptoms, context) &&
      (!context.hasPassword || 'The servers require a password, which the exporter needs too'),
    fix: {
      summary: 'Check the address that the exporter is given',
      precondition: 'asks-to-look',
      snippet: exporterAtLocalhost(),
      at: ['exporter', ...inWorkload],
      withPassword: {
        summary: "Give the exporter the servers' password, and check the address that it is given",
        remedy: remedies.exporterPassword,
        rest: 'Check the address and the password that the exporter is given',
        at: ['exporter', ...inWorkload],
      },
    },
  },
  {
    id: 'exporter-reports-other-server',
    checks: ['metrics'],
    shownBy: 'The exporter reports a different role than the server in its pod',
    explanation: 'The exporter reports on a server other than the one in its pod',
    matches: exporterReports(true),
    fix: {
      summary: 'Point the exporter at localhost instead of a Service',
      precondition: 'shown',
      snippet: exporterAtLocalhost(),
      at: ['exporter', ...inWorkload],
    },
  },
  {
    id: 'exporter-down',
    checks: ['metrics'],
    shownBy: 'The exporter reports no redis_up',
    explanation: 'The exporter is down, so no alert fires when this server fails',
    matches: exporterReports(null),
    fix: {
      summary:
        "Correct what the exporter's log names (logs/ in the report folder), and check that it listens on its declared port",
      at: ['exporter', ...inWorkload],
    },
  },
] as const satisfies readonly Cause[];
