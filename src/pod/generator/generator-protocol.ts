/**
 * The interface of a load generator's pod, which runs `node pod.cjs generator`.
 * - Environment: `RKC_TOKEN`, the run's token, and `PORT`. The run sends the rest, the pod's index too.
 * - `GET /healthz` needs no token and succeeds as soon as the pod listens.
 */
export const generatorPort = 8080;
