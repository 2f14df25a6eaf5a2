/** The kubelet's back-off after crashes (pkg/kubelet/kubelet.go, client-go flowcontrol.Backoff). */
const firstMs = 10_000;
const maxMs = 300_000;
/** An entry that is not renewed for twice the maximum is forgotten. */
const forgottenMs = 2 * maxMs;

/**
 * When a container may be restarted: at once after its first exit, then 10 s after the exit,
 * doubling up to 5 min. After a container has run for 10 minutes, this starts again.
 */
export class RestartBackoff {
  #delayMs = 0;
  #startedAtMs = 0;
  #lastExitMs: number | null = null;
  #counts = true;

  /**
   * How many ms to wait after an exit at `exitMs`; 0 to restart at once.
   * @param isProbeKill the kubelet then restarts the container before it has listed this exit, so
   * it goes by the exit before (doBackOff in kuberuntime_manager.go)
   */
  delayAfterExitMs(exitMs: number, isProbeKill = false): number {
    if (exitMs - this.#startedAtMs > forgottenMs) this.#delayMs = 0;
    const listedMs = isProbeKill ? this.#lastExitMs : exitMs;
    this.#lastExitMs = exitMs;
    this.#counts = listedMs !== null;
    return listedMs !== null && exitMs - listedMs < this.#delayMs ? this.#delayMs : 0;
  }

  /** Call it when the container is restarted, but not for its very first start. */
  restarted(nowMs: number): void {
    if (!this.#counts) return;
    this.#delayMs = this.#delayMs === 0 ? firstMs : Math.min(maxMs, this.#delayMs * 2);
    this.#startedAtMs = nowMs;
  }
}
