import type { Container, ContainerStatus, Pod } from '../store/pod-objects.ts';

/** A container's entry in its pod's status; reports every change. */
export class ContainerRecord {
  readonly status: ContainerStatus;
  readonly #onChange: () => void;

  constructor(container: Container, earlier: ContainerStatus | null, onChange: () => void) {
    this.status = { ...waitingStatus(container, 'ContainerCreating'), ...afterPowerLoss(earlier) };
    this.#onChange = onChange;
  }

  waiting(reason: string, message: string): void {
    this.#rememberLast();
    this.set({ state: { waiting: { reason, message } }, ready: false, started: false });
  }

  running(startedAt: string, containerID: string): void {
    this.#rememberLast();
    const imageID = `embedded://${this.status.image}`;
    this.set({ state: { running: { startedAt } }, containerID, imageID });
  }

  terminated(
    exitCode: number,
    startedAt: string,
    finishedAt: string,
    failure?: { readonly reason: string; readonly message: string },
  ): void {
    this.#rememberLast();
    const terminated = {
      exitCode,
      reason: exitCode === 0 ? 'Completed' : 'Error',
      ...failure,
      startedAt,
      finishedAt,
      containerID: this.status.containerID ?? '',
    };
    this.set({ state: { terminated }, ready: false, started: false });
  }

  set(change: Partial<ContainerStatus>): void {
    Object.assign(this.status, change);
    this.#onChange();
  }

  #rememberLast(): void {
    const { terminated } = this.status.state;
    if (terminated) this.status.lastState = { terminated };
  }
}

/** What a kubelet finds of a container whose machine had lost its power. */
function afterPowerLoss(earlier: ContainerStatus | null): Partial<ContainerStatus> {
  if (!earlier) return {};
  const { restartCount, state, lastState } = endedByPowerLoss(earlier);
  return { restartCount: restartCount + 1, lastState: state.terminated ? state : lastState };
}

/**
 * The containers that do not run again after a reboot. Under the restart policy Never that is all
 * of them once one has started, because the kubelet gives such a pod no second sandbox.
 */
export function finishedAtReboot(pod: Pod, earlier: readonly ContainerStatus[]): ContainerStatus[] {
  const { restartPolicy, containers } = pod.spec;
  if (restartPolicy === 'Never' && earlier.some(({ state }) => !state.waiting))
    return earlier.map(endedByPowerLoss);
  if (restartPolicy !== 'OnFailure') return [];
  return earlier.filter(
    ({ name, state }) =>
      state.terminated?.exitCode === 0 && containers.some((main) => main.name === name),
  );
}

/** The status of a container that has not been started since its machine lost power. */
function endedByPowerLoss(earlier: ContainerStatus): ContainerStatus {
  const { state, containerID = '' } = earlier;
  if (!state.running) return earlier;
  const { startedAt } = state.running;
  const terminated = { exitCode: 255, reason: 'Unknown', startedAt, finishedAt: '', containerID };
  return { ...earlier, state: { terminated }, ready: false, started: false };
}

export function waitingStatus(container: Container, reason: string): ContainerStatus {
  return {
    name: container.name,
    image: container.image,
    imageID: '',
    ready: false,
    started: false,
    restartCount: 0,
    state: { waiting: { reason } },
    lastState: {},
  };
}
