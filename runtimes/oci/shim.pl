# The parent of a container's process. Its arguments are the numbers of two system calls, a `ShimInput` of shim.ts, the
# common prefix of runc's file names, and runc's command. It renames the PID file once it is the program's parent,
# relays the streams, and exits with the program's code.
use strict;

my ($SYS_PRCTL, $SYS_RECVMSG, $input, $files, @command) = @ARGV;
my ($PIDFD_OPEN, $PR_SET_CHILD_SUBREAPER, $AF_UNIX, $SOCK_STREAM, $WNOHANG) = (434, 36, 1, 1, 1);
my ($TIOCGWINSZ, $TIOCSWINSZ, $F_SETFL, $O_NONBLOCK, $EAGAIN) = (0x5413, 0x5414, 4, 04000, 11);

sub bits {
  my $bits = "";
  vec($bits, $_, 1) = 1 for @_;
  return $bits;
}

# Returns a descriptor that becomes readable when the process exits.
sub watch_exit {
  my $fd = syscall($PIDFD_OPEN, 0 + shift, 0);
  $fd >= 0 or die "pidfd_open: $!\n";
  return $fd;
}

# Returns the exit code of a child, and reaps the helpers that runc has left. With WNOHANG, it does not wait.
my %codes;
sub reap {
  my ($wanted, $flags) = @_;
  while ((my $pid = waitpid(-1, exists $codes{$wanted} ? $WNOHANG : $flags)) > 0) {
    $codes{$pid} = $? & 127 ? 128 + ($? & 127) : $? >> 8;
  }
  return $codes{$wanted};
}

sub is_child {
  open(my $status, "<", "/proc/$_[0]/status") or die "the exit code of process $_[0] is lost\n";
  return grep { $_ eq "PPid:\t$$\n" } <$status>;
}

sub receive_terminal {
  my ($listener, $runc) = @_;
  select(my $readable = bits(fileno $listener, watch_exit($runc)), undef, undef, undef);
  vec($readable, fileno $listener, 1) && accept(my $socket, $listener) or return;
  # struct iovec, msghdr and cmsghdr, as in recvmsg(2)
  my ($name, $control) = (pack("x4096"), pack("x24"));
  my $vector = pack("P Q", $name, length $name);
  my $message = pack("x16 P Q P Q x8", $vector, 1, $control, length $control);
  syscall(0 + $SYS_RECVMSG, fileno $socket, $message, 0) > 0 or return;
  open(my $terminal, "+<&=", unpack("x16 i", $control)) or die "terminal: $!\n";
  $SIG{WINCH} = sub {
    ioctl(STDIN, $TIOCGWINSZ, my $size = pack("x8"));
    ioctl($terminal, $TIOCSWINSZ, $size);
  };
  $SIG{WINCH}->();
  return $terminal;
}

# Moves data one step. Returns false once the stream has ended.
sub advance {
  my ($stream, $readable, $writable) = @_;
  if (!length $stream->{data}) {
    vec($readable, fileno $stream->{from}, 1) or return 1;
    my $count = sysread($stream->{from}, $stream->{data}, 65536);
    return defined $count ? $count : $! == $EAGAIN;
  }
  vec($writable, fileno $stream->{to}, 1) or return 1;
  my $count = syswrite($stream->{to}, $stream->{data}) // return $! == $EAGAIN;
  substr($stream->{data}, 0, $count, "");
  return 1;
}

syscall(0 + $SYS_PRCTL, $PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0 or die "prctl: $!\n";
my ($listener, @streams, @ends);
if ($input eq "terminal") {
  socket($listener, $AF_UNIX, $SOCK_STREAM, 0) or die "socket: $!\n";
  bind($listener, pack("S Z108", $AF_UNIX, "$files.socket")) && listen($listener, 1) or die "bind: $!\n";
  system("stty", "raw", "-echo", "-iexten");
} else {
  # Node's streams are sockets, which a program could not open as /dev/stdout.
  @streams = ({ to => \*STDOUT, is_output => 1 }, { to => \*STDERR, is_output => 1 });
  pipe($streams[$_]{from}, $ends[$_ + 1]) or die "pipe: $!\n" for 0, 1;
  push @streams, { from => \*STDIN } if $input eq "pipe";
  ($input eq "pipe" ? pipe($ends[0], $streams[2]{to}) : open($ends[0], "<", "/dev/null")) or die "input: $!\n";
}

my $runc = fork // die "fork: $!\n";
if ($runc == 0) {
  # The shim ignores these signals, and the program must not inherit that setting.
  @SIG{qw(HUP TERM)} = ("DEFAULT") x 2;
  open(STDIN, "<&", $ends[0]) && open(STDOUT, ">&", $ends[1]) && open(STDERR, ">&", $ends[2]) or die "$!\n" if @ends;
  exec(@command) or die "$command[0]: $!\n";
}
@ends = ();
$SIG{PIPE} = "IGNORE";
my $terminal = $listener && receive_terminal($listener, $runc);
@streams = ({ from => $terminal, to => \*STDOUT, is_output => 1 }, { from => \*STDIN, to => $terminal }) if $terminal;
unlink "$files.socket";

my ($code, $program, @exit) = reap($runc, 0);
if ($code == 0) {
  open(my $file, "<", "$files.new") or die "PID file: $!\n";
  $program = 0 + <$file>;
  $code = $codes{$program};
  if (!defined $code) {
    @exit = watch_exit($program);
    # crun exits just before the program's first parent does.
    select(undef, undef, undef, 0.001) until is_child($program);
    reap($program, $WNOHANG);
  }
  rename("$files.new", "$files.pid");
}

fcntl($_->{to}, $F_SETFL, $O_NONBLOCK) for @streams;
while (@exit || grep { $_->{is_output} } @streams) {
  my $readable = bits(@exit, map { fileno $_->{from} } grep { !length $_->{data} } @streams);
  my $writable = bits(map { fileno $_->{to} } grep { length $_->{data} } @streams);
  # A background process may keep a terminal open, so after the program's exit the shim reads only what is left.
  my $count = select($readable, $writable, undef, $terminal && !@exit && $writable eq "" ? 0 : undef) or last;
  next if $count < 0;
  # A pipe closes when its stream is dropped.
  @streams = grep { advance($_, $readable, $writable) } @streams;
  ($code, @exit) = reap($program, 0) if @exit && vec($readable, $exit[0], 1);
  @streams = grep { $_->{is_output} } @streams if $terminal && !@exit;
}
exit $code;
