import type { Delay, DisturbanceProof } from './disturbance.ts';

/**
 * Routes a network namespace's own packets into a tun device, and leaves a relay behind that writes
 * them back later. Not every kernel has netem. The relay keeps its counts in a locked file, and
 * undoes everything when that file is removed. If it is killed, the device and its route go with it.
 * It uses only Debian's essential perl-base, whose finest clock ticks every 10 ms.
 */
const relayScript = String.raw`
use strict;
use Fcntl qw(:DEFAULT :flock);
use POSIX ();
my ($file, $ip, $address, $delay, $jitter) = @ARGV;
my ($device, $table, $conf) = ("rkc-delay", 7707, "/proc/sys/net/ipv4/conf");
my $tick = 1000 / POSIX::sysconf(POSIX::_SC_CLK_TCK());
sub now { (POSIX::times())[0] * $tick }
sub text { open(my $in, "<", $_[0]) or die "$_[0]: $!\n"; local $/; <$in> }
sub put { my $out; open($out, ">", $_[0]) && syswrite($out, $_[1]) or die "$_[0]: $!\n" }
sub ip { open(my $out, "-|", $ip, split(" ", $_[0])) or die "$ip: $!\n"; local $/; my $said = <$out>; close $out or die "ip $_[0] failed\n"; $said }
sub forwarded { (text("/proc/self/net/snmp") =~ /^Ip:(?: \d+){5} (\d+)/m)[0] }

my ($link) = ip("-o -4 addr show to $address") =~ /^\d+: (\S+)/ or die "$address is not in this network namespace\n";
my ($mtu) = ip("-o link show dev $link") =~ /mtu (\d+)/;
sysopen(my $state, $file, O_WRONLY | O_CREAT | O_EXCL, 0600) or die "$file: $!\n";
flock($state, LOCK_EX) or die "$file: $!\n";
sysopen(my $tun, "/dev/net/tun", O_RDWR | O_NONBLOCK) or die "/dev/net/tun: $!\n";
# The numbers are TUNSETIFF, and IFF_TUN with IFF_NO_PI.
ioctl($tun, 0x400454ca, my $request = pack("Z16 s x22", $device, 0x1001)) or die "cannot make a tun device: $!\n";

my ($has_rule, @queue);
my %filters = map { $_ => text("$conf/$_/rp_filter") } "all", $link, $device;
END {
  local $?;
  eval { ip("rule del iif lo lookup $table") } if $has_rule;
  syswrite($tun, $_->[2]) for @queue;
  eval { put("$conf/$_/rp_filter", $filters{$_}) } for keys %filters;
  # Perl would free a handle that this block does not name before it runs, and the lock with it.
  close $_ for grep { $_ } $tun, $state;
}
put("$conf/$_/rp_filter", 0) for keys %filters;
put("$conf/$device/$_", 1) for "accept_local", "forwarding";
ip("link set $device up mtu $mtu txqueuelen 10000");
ip("route add default dev $device src $address table $table");
ip("rule add iif lo lookup $table");
$has_rule = 1;
POSIX::_exit(0) if fork() // die "fork: $!\n";
POSIX::setsid();
open($_, "+<", "/dev/null") for *STDIN, *STDOUT, *STDERR;

my ($before, $count, $sum, $reported) = (forwarded(), 0, 0, now());
vec(my $readable = "", fileno $tun, 1) = 1;
while (-e $file) {
  select(my $ready = $readable, undef, undef, @queue ? $tick / 1000 : 0.1);
  my $now = now();
  for (1 .. 1000) {
    sysread($tun, my $packet, 65536) or last;
    push @queue, [$now, $now + $delay + $jitter * (rand(2) - 1), $packet] if ord($packet) >> 4 == 4;
  }
  while (@queue && $queue[0][1] <= $now) {
    my ($came, undef, $packet) = @{shift @queue};
    syswrite($tun, $packet);
    $count++;
    $sum += $now - $came;
  }
  next if $now - $reported < 100;
  $reported = $now;
  sysseek($state, 0, 0);
  syswrite($state, join(" ", $count, forwarded() - $before, int $sum) . "\n");
}
`;

const fileOf = (name: string): string => `/run/${name}.delay`;

/** Perl's arguments that start the delay in the pod's network namespace. */
export function delayArguments(name: string, ipProgram: string, delay: Delay): string[] {
  const { ip, delayMs, jitterMs } = delay;
  return ['-e', relayScript, fileOf(name), ipProgram, ip, String(delayMs), String(jitterMs)];
}

/** Ends the relay and waits until it has cleaned up, even if the pod is gone. */
export function endDelayScript(name: string): string {
  const file = fileOf(name);
  return `[ ! -e ${file} ] || { rm -f ${file} && flock -w 8 9; } 9<${file} || exit 1`;
}

/** Prints the relay's counts, unless it has died. */
export function delayCountsScript(name: string): string {
  const file = fileOf(name);
  return `[ ! -e ${file} ] || { flock -n 9 || cat <&9; } 9<${file}`;
}

/** What the relay's clock and its wait for a CPU may add, ms. */
const clockErrorMs = 20;

/** A delay is proven by packets that were held for about that long, and that the kernel then sent on. */
export function delayProof(counts: string, { delayMs, jitterMs }: Delay): DisturbanceProof {
  const found = /^(\d+) (\d+) (\d+)$/m.exec(counts);
  if (!found) return { hit: false, detail: 'the relay that delays its packets does not report' };
  const [held = 0, forwarded = 0, sumMs = 0] = found.slice(1).map(Number);
  if (held === 0) return { hit: false, detail: 'no packet was delayed' };
  const meanMs = Math.round(sumMs / held);
  const detail = `${held} packets delayed by ${meanMs} ms on average`;
  if (forwarded < 0.9 * held) return { hit: false, detail: `${detail}, but ${forwarded} sent on` };
  const hit = meanMs >= delayMs - jitterMs && meanMs <= 2 * delayMs + clockErrorMs;
  return { hit, detail: hit ? detail : `${detail}, not ${delayMs} ms` };
}
