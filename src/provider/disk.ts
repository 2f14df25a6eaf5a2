import type { DisturbanceProof } from './disturbance.ts';

/** No blocks are reserved for root, so that the disk is full for every user at once. */
export const mkfsOptions: readonly string[] = [
  ...['-q', '-F', '-b', '4096', '-m', '0'],
  ...['-E', 'lazy_itable_init=1,lazy_journal_init=1,nodiscard'],
];

/** With `loop` the kernel frees the device at the last unmount. The others keep the image sparse. */
export const ext4MountOptions = 'loop,discard,noinit_itable';

/**
 * - `fill` takes all free space, `free` returns it, and `space` prints what `fillProof` reads.
 * - `mark` writes the synced canary. It belongs right after each mount, because a sync just before
 *   the power loss would also commit the server's unsynced renames.
 * - `sync` writes everything to the disk.
 * - `cut` writes the unsynced canary and shuts the file system down without a flush.
 * - `canaries` prints what `canaryProof` reads, after the next mount and before the next `mark`.
 * - `freeze` freezes the file system until its input ends, or for the seconds in a fourth argument.
 *   For each line of input it prints what `stallProof` reads. `thaw` is for a `freeze` that was killed.
 */
export type DiskAction =
  'fill' | 'free' | 'space' | 'mark' | 'sync' | 'cut' | 'canaries' | 'freeze' | 'thaw';

/**
 * Acts on a disk: `perl -e SCRIPT ACTION FOLDER SOURCE`. SOURCE is the loop device's backing file,
 * or the name that the tmpfs was mounted with. A folder whose mount is missing belongs to the
 * machine's own file system, so the script opens the folder once, checks the source of that
 * descriptor, and acts only through it. It is Perl because neither Node nor a shell has ioctl(2),
 * and it uses only what Debian's essential perl-base has.
 */
export const diskScript = String.raw`
use strict;
use Fcntl;
use IO::Handle;
my ($action, $folder, $source, $seconds) = @ARGV;
sub text { open(my $file, '<', $_[0]) or return ''; local $/; return <$file> // ''; }
sub run { system(@_) == 0 or die "@_ failed\n"; }
sub create {
  unlink $_[0];
  sysopen(my $file, $_[0], O_WRONLY | O_CREAT | O_EXCL, 0600) or return;
  return $file;
}
# A canary is overwritten in place, which works on a full disk too.
sub canary {
  sysopen(my $file, $_[0], O_WRONLY | O_CREAT | O_NOFOLLOW, 0600) or die "$_[0]: $!\n";
  syswrite($file, $_[1]) == length $_[1] or die "$_[0]: $!\n";
  return $file;
}
sub usage {
  open(my $stat, '-|', 'stat', '-f', '-c', '%S %b %a', '.') or die "stat: $!\n";
  my ($unit, $all, $free) = split ' ', <$stat>;
  return (($all - $free) * $unit, $free * $unit);
}
sub resize { run('mount', '-c', '--options-mode', 'ignore', '-o', "remount,size=$_[0]", $source, '/proc/self/cwd'); }

sysopen(my $disk, $folder, O_RDONLY | O_DIRECTORY) or die "$folder: $!\n";
my ($id) = text('/proc/self/fdinfo/' . fileno $disk) =~ /^mnt_id:\s*(\d+)$/m;
my ($device, $type, $name) = text('/proc/self/mountinfo') =~ /^$id \d+ (\S+) .* - (\S+) (\S+) /m;
my $ours = $type eq 'tmpfs' ? $name eq $source
  : $type eq 'ext4' && text("/sys/dev/block/$device/loop/backing_file") eq "$source\n";
$ours && $source =~ m{^/} or die "$folder is on $name ($type) and not on the disk $source, so it is left alone\n";
chdir $disk or die "$folder: $!\n";

# This is FITHAW, which fails with EINVAL on a disk that is not frozen.
sub thaw { ioctl($disk, 0xC0045878, 0) or $!{EINVAL} or die "thaw: $!\n"; }
sub now_ms { return 1000 * (split ' ', text('/proc/uptime'))[0]; }

my $block = 'x' x 4096;
if ($action eq 'fill') {
  my $filler = create('.rkc-filler') or $!{ENOSPC} ? exit : die "filler: $!\n";
  my ($used, $free) = usage();
  # The bulk is taken without writing it. The margin is for what the server writes meanwhile.
  my $margin = 32 << 20;
  if ($free > $margin && $type eq 'tmpfs') {
    symlink($used + $free, '.rkc-size') or die "size: $!\n";
    resize($used + $margin);
  } elsif ($free > $margin) {
    run('fallocate', '-l', $free - $margin, '.rkc-filler');
  }
  sysseek($filler, 0, 2);
  # A sync makes ext4 return blocks that it had reserved.
  for (1 .. 2) {
    1 while syswrite($filler, $block);
    $!{ENOSPC} or die "filler: $!\n";
    $filler->sync;
  }
} elsif ($action eq 'free') {
  if (my $size = readlink '.rkc-size') { resize($size); }
  unlink $_ or $!{ENOENT} or die "$_: $!\n" for '.rkc-filler', '.rkc-size';
  $disk->sync;
} elsif ($action eq 'space') {
  # The server may have deleted a temporary file since the fill.
  if (sysopen(my $filler, '.rkc-filler', O_WRONLY | O_APPEND | O_NOFOLLOW)) {
    1 while syswrite($filler, $block);
  }
  my $file = create('.rkc-probe');
  print $file && syswrite($file, $block) ? 'written' : $!{ENOSPC} ? 'ENOSPC' : "$!";
  unlink '.rkc-probe';
} elsif ($action eq 'mark') {
  canary('.rkc-synced', $block)->sync && canary('.rkc-unsynced', uc $block)->sync && $disk->sync
    or die "sync: $!\n";
} elsif ($action eq 'sync') {
  run('sync', '-f', '.');
} elsif ($action eq 'cut') {
  $type eq 'ext4' or die "$source is no block device\n";
  canary('.rkc-unsynced', $block);
  # These are EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH.
  my $flags = pack 'L', 2;
  ioctl($disk, 0x8004587D, $flags) or die "shutdown: $!\n";
} elsif ($action eq 'canaries') {
  print join ' ', map { text($_) eq $block ? 'kept' : 'gone' } '.rkc-synced', '.rkc-unsynced';
} elsif ($action eq 'freeze') {
  $SIG{$_} = sub { thaw(); exit } for qw(ALRM HUP INT PIPE TERM);
  alarm $seconds;
  # This is FIFREEZE.
  ioctl($disk, 0xC0045877, 0) or die "freeze: $!\n";
  my ($since, $writer) = (now_ms(), fork);
  if (defined $writer && !$writer) {
    close $_ for *STDIN, *STDOUT, *STDERR;
    canary('.rkc-stalled', $block);
    exit;
  }
  $| = 1;
  # The flag 1 is WNOHANG.
  printf "%s %d\n", $writer && waitpid($writer, 1) == 0 ? 'waiting' : 'done', now_ms() - $since while <STDIN>;
  thaw();
  wait;
} elsif ($action eq 'thaw') {
  thaw();
} else {
  die "no action $action\n";
}
`;

/** A full disk is proven by a write that the kernel refuses for that reason. */
export function fillProof(printed: string): DisturbanceProof {
  const answer = printed.trim();
  if (answer === 'ENOSPC') return { hit: true, detail: 'a write to its disk fails with ENOSPC' };
  const outcome = answer === 'written' ? 'succeeds' : `gives "${answer}"`;
  return { hit: false, detail: `a write to its disk ${outcome}` };
}

/** Only valid after a `cut` that succeeded, because nothing else writes the unsynced canary. */
export function canaryProof(printed: string): DisturbanceProof {
  switch (printed.trim()) {
    case 'kept gone':
      return { hit: true, detail: 'its disk kept a synced write and dropped an unsynced one' };
    case 'kept kept':
      return { hit: false, detail: 'its disk kept an unsynced write' };
    default:
      return { hit: false, detail: 'a synced write could not be read back from its disk' };
  }
}
