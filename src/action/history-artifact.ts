/** Fetches the nightly's history from GitHub's artifact API. */
import { unzipSync } from 'fflate';
import { EnvHttpProxyAgent } from 'undici';
import { describeError, InfrastructureError } from '../model/errors.ts';
import { fetchWhole } from '../platform/program-download.ts';

interface Artifact {
  readonly id: number;
  readonly expired: boolean;
  readonly created_at: string;
  readonly expires_at: string;
  readonly workflow_run?: {
    readonly id: number;
    readonly repository_id: number;
    readonly head_repository_id: number;
    readonly head_branch: string;
  } | null;
}

const name = 'redis-chaos-history';
const perPage = 100;
const dayMs = 86_400_000;
const [nightlyDays, weeklyDays] = [3, 45];

/**
 * The files of this branch's newest history, and for how many days to keep the next copy.
 * @throws InfrastructureError for any failure, so that one night never replaces the history
 */
export async function fetchHistory(token: string, signal: AbortSignal) {
  const { GITHUB_API_URL, GITHUB_REPOSITORY, GITHUB_REF_NAME, GITHUB_RUN_ID } = process.env;
  const api = `${GITHUB_API_URL}/repos/${GITHUB_REPOSITORY}/actions/artifacts`;
  const headers = { authorization: `Bearer ${token}`, 'user-agent': 'redis-k8s-chaos' };
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(300_000)]);
  const dispatcher = new EnvHttpProxyAgent();
  const get = (path: string) => fetchWhole(api + path, dispatcher, deadline, headers);
  try {
    const all: Artifact[] = [];
    for (let page = 1; all.length === (page - 1) * perPage; page++) {
      const listing = await get(`?name=${name}&per_page=${perPage}&page=${page}`);
      all.push(...JSON.parse(listing.toString()).artifacts);
    }
    // A fork's pull request can upload an artifact of the same name, from a branch of the same name.
    const copies = all
      .filter(({ expired, workflow_run: run }) => {
        const isOurs = run && run.head_repository_id === run.repository_id;
        return !expired && isOurs && run.head_branch === GITHUB_REF_NAME;
      })
      .sort((a, b) => Date.parse(b.created_at) - Date.parse(a.created_at));
    return {
      files: copies[0] ? unzipSync(await get(`/${copies[0].id}/zip`)) : {},
      // A job that is run again overwrites its own copy.
      days: copies.some(
        (one) => `${one.workflow_run?.id}` !== GITHUB_RUN_ID && isCurrentWeeklyCopy(one),
      )
        ? nightlyDays
        : weeklyDays,
    };
  } catch (cause) {
    signal.throwIfAborted();
    throw new InfrastructureError(
      `the history ${name} stays as it is, because it cannot be read: ${describeError(cause)}. Give this job the permission actions: read, or run it again`,
      { cause },
    );
  } finally {
    await dispatcher.destroy();
  }
}

/**
 * A weekly copy is one that outlives a nightly copy, because a repository's own limit may shorten its
 * 45 days. Its week ends half a day early, because a scheduled run may start late.
 */
function isCurrentWeeklyCopy({ created_at, expires_at }: Artifact): boolean {
  const createdMs = Date.parse(created_at);
  const isLong = Date.parse(expires_at) - createdMs > (nightlyDays + 0.5) * dayMs;
  return isLong && Date.now() - createdMs < 6.5 * dayMs;
}
