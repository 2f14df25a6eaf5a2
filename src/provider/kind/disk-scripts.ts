import { InfrastructureError } from '../../model/errors.ts';
import { diskScript, ext4MountOptions, mkfsOptions } from '../disk.ts';
import { kubectl } from './container-runtime.ts';

/** Where kind's storage provisioner creates a folder for each claim. */
const claimsFolder = '/var/local-path-provisioner';
/**
 * Each disk has a folder here, named like its claim's: `image` is mounted on `root`, and the pod
 * sees only `root/data`, so that our own files are hidden from it.
 */
const disksFolder = '/var/lib/rkc-disks';
/** While this folder exists, a new claim is not bound before it has a file of its name here. */
const gateFolder = `${claimsFolder}/.rkc-gate`;
const actionsFile = `${disksFolder}/disk.pl`;
const unit = 'rkc-disks.service';
/** The node lacks something that disks need. */
export const unsuitableExitCode = 69;

/**
 * `mount -o loop` releases the device with its last mount, so none outlives the node's container.
 * That container's /dev lacks the devices that the kernel has added since its start, and another
 * node may take the free one first.
 */
const functions = `set -eu
shopt -s nullglob
fail() { echo "$*" >&2; exit 1; }
act() { perl ${actionsFile} "$1" "$2/root" "$2/image"; }
attach() {
  local attempt loop
  for attempt in 1 2 3 4 5; do
    loop=$(losetup --find | grep -o 'loop[0-9][0-9]*') || return 1
    [ -e "/dev/$loop" ] || mknod "/dev/$loop" b $(tr : ' ' < "/sys/block/$loop/dev")
    mount -t ext4 -o ${ext4MountOptions} "$1/image" "$1/root" && return 0
  done
  return 1
}
format() {
  mkdir -p "$1/root" && truncate -s "$2" "$1/image" &&
    mkfs.ext4 ${mkfsOptions.join(' ')} "$1/image" && attach "$1" &&
    mkdir -m 0777 "$1/root/data" && act mark "$1"
}
publish() { mount --bind "$1/root/data" "${claimsFolder}/$(basename "$1")"; }
device_of() { losetup --noheadings --output MAJ:MIN --associated "$1/image" | tr -d ' '; }
users_of() {
  local pid
  for pid in $(grep -lsE "^[0-9]+ [0-9]+ $1 " /proc/[0-9]*/mountinfo | cut -d/ -f3); do
    if grep -qs kubepods "/proc/$pid/cgroup"; then echo "$pid"; fi
  done
}
in_use() { [ -n "$(users_of "$(device_of "$1")")" ]; }
detach() {
  local device target deadline=$((SECONDS + 12))
  while device=$(device_of "$1"); [ -n "$device" ]; do
    [ $SECONDS -lt $deadline ] || fail "the loop device of $1/image is still in use"
    kill -KILL $(users_of "$device") 2>/dev/null || true
    for target in $(grep -E "^[0-9]+ [0-9]+ $device " /proc/self/mountinfo | cut -d' ' -f5); do
      umount "$target" 2>/dev/null || true
    done
    sleep 0.05
  done
}
`;

/**
 * The script of the provisioner's helper pod: it makes the claim's folder, and waits up to a minute at
 * the gate. Without the gate it does what kind's own does, so it needs no undo. kind's helper image
 * has Bash and no `sleep`, so there a read from a silent pipe passes the time.
 */
const claimSetup = `#!/bin/sh
mkdir -p -m 0777 "$VOL_DIR" || exit
polls=0
while [ -d ${gateFolder} ] && [ ! -e "${gateFolder}/\${VOL_DIR##*/}" ] && [ $polls -lt 600 ]; do
  sleep 0.1 2>/dev/null || read -r -t 0.1 line <> ${gateFolder}/silent
  polls=$((polls + 1))
done
`;

/** Only the control plane has credentials. A provisioner without VOL_DIR keeps its script. */
const installGate = `mkdir -p ${gateFolder}
[ -p ${gateFolder}/silent ] || mkfifo ${gateFolder}/silent
config() { ${kubectl} --namespace local-path-storage "$@" configmap/local-path-config; }
if [ -e /etc/kubernetes/admin.conf ]; then
  setup=$(config get --ignore-not-found -o 'jsonpath={.data.setup}')
  [[ $setup != *VOL_DIR* ]] || config patch --patch '${JSON.stringify({ data: { setup: claimSetup } })}'
fi`;

/**
 * Tries one disk, and starts the service that gives each new claim its own before Kubernetes binds
 * it. After a node's restart, it mounts the disks again
 * before the kubelet may start, because a server on an empty folder would seem to have lost its data.
 */
export function provideScript(sizeBytes: number): string {
  return `${functions}refuse() { echo "$*" >&2; exit ${unsuitableExitCode}; }
for program in mkfs.ext4 losetup fallocate perl; do
  command -v $program >/dev/null || refuse "its image lacks $program; choose another with --node-image"
done
[ -w /dev/loop-control ] || refuse "it cannot use loop devices, which need a container runtime that runs as root"
mkdir -p ${disksFolder}
cat > ${actionsFile} <<'PERL'
${diskScript}
PERL
format ${disksFolder}/trial ${sizeBytes} || refuse "it cannot mount ext4 from a loop device"
detach ${disksFolder}/trial
rm -r ${disksFolder}/trial
cat > ${disksFolder}/service.sh <<'SERVICE'
${functions}if [ "$1" = restore ]; then
  for disk in ${disksFolder}/pvc-*; do
    detach "$disk"
    attach "$disk"
    act canaries "$disk" > "$disk/canaries"
    act mark "$disk"
    publish "$disk"
  done
  exit 0
fi
while sleep 0.1; do
  for claim in ${claimsFolder}/pvc-*; do
    disk=${disksFolder}/\${claim##*/}
    [ ! -e "$disk" ] && [ "$claim" -nt "$0" ] && [ -z "$(ls -A "$claim")" ] || continue
    # A mount would hide the files of a pod that was faster.
    format "$disk" ${sizeBytes} && ! grep -qsF "\${claim##*/} " /proc/[0-9]*/mountinfo &&
      [ -z "$(ls -A "$claim")" ] && publish "$disk" || echo "$claim got no disk"
    : > "${gateFolder}/\${claim##*/}"
  done
done
SERVICE
cat > /etc/systemd/system/${unit} <<'UNIT'
[Unit]
Before=kubelet.service
[Service]
ExecStartPre=/bin/bash ${disksFolder}/service.sh restore
ExecStart=/bin/bash ${disksFolder}/service.sh watch
[Install]
RequiredBy=kubelet.service
UNIT
systemctl enable --quiet --now ${unit}
${installGate}
`;
}

export const thawScript = `${functions}for disk in ${disksFolder}/pvc-*; do
  # The actions of an older release cannot freeze a disk, and have no thaw.
  if mountpoint -q "$disk/root" && grep -q thaw ${actionsFile}; then act thaw "$disk"; fi
done
`;

/** Idempotent. It kills the containers that still use a disk, because they hold its device. */
export const removeScript = `${thawScript}if [ -e /etc/systemd/system/${unit} ]; then
  # The undo before this one may just have started the node.
  until systemctl show-environment &>/dev/null || [ $SECONDS -ge 30 ]; do sleep 0.2; done
  systemctl disable --quiet ${unit}
  systemctl stop ${unit}
  rm /etc/systemd/system/${unit}
fi
rm -rf ${gateFolder}
# A stall whose input is still open would keep its disk mounted.
for root in ${disksFolder}/pvc-*/root; do
  for process in /proc/[0-9]*; do
    if [ "$process/cwd" -ef "$root" ]; then kill "\${process##*/}" 2>/dev/null || true; fi
  done
done
for disk in ${disksFolder}/*/; do detach "$disk"; done
rm -rf --one-file-system ${disksFolder}
`;

/** Sets `disk`. A deleted claim may have had the same name, but its disk is not in use. */
function findDisk(claim: string): string {
  if (!/^[a-z0-9.-]+$/.test(claim)) throw new InfrastructureError(`not a claim's name: ${claim}`);
  return `${functions}disk=
for one in ${disksFolder}/pvc-*_${claim}; do if in_use "$one"; then disk=$one; fi; done
[ -n "$disk" ] || fail "no container has claim ${claim} on a disk that this run made"`;
}

export function stallScript(claim: string, seconds: number): string {
  return `${findDisk(claim)}
exec perl ${actionsFile} freeze "$disk/root" "$disk/image" ${seconds}`;
}

/** The parts of a disturbance that find the claim's disk, free it and fill it. */
export function fillParts(name: string, claim: string): [string, string, string] {
  return [
    findDisk(claim),
    `[ ! -e $disk ] || perl ${actionsFile} free $disk/root $disk/image || exit 1`,
    `echo "$disk" > ${disksFolder}/${name}
act fill "$disk"`,
  ];
}

/** It reads which disk was filled, because a server that has exited no longer uses it. */
export function spaceScript(name: string): string {
  return `${functions}act space "$(cat ${disksFolder}/${name})"\n`;
}

export const syncScript = `${functions}for disk in ${disksFolder}/pvc-*; do
  if in_use "$disk"; then act sync "$disk"; fi
done
`;

/** Prints the disks that were in use. The pods stop first, so that none sees an I/O error. */
export const shutDownScript = `${functions}for disk in ${disksFolder}/pvc-*; do
  rm -f "$disk/canaries"
  if in_use "$disk"; then basename "$disk"; fi
done
kill -STOP $(grep -ls kubepods /proc/[0-9]*/cgroup | cut -d/ -f3) 2>/dev/null || true
for disk in ${disksFolder}/pvc-*; do act cut "$disk"; done
`;

/** Prints what the service found on the disk when the node started again. */
export function canaryScript(disk: string): string {
  return `cat ${disksFolder}/${disk}/canaries\n`;
}
