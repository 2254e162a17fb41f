"""The official tool of the release that this Python belongs to, many times and at once.

Each call is a process of its own that runs /usr/bin/ceph, forked from this one, which has the tool compiled and its imports loaded. A line
of JSON asks for one, with id, words, conf, input (base64 or null), account (a control group or null) and limit (seconds, after which the
call exits with 124); another answers when it has ended, with id, code, out and err (base64). Ends with its stdin.
"""
import base64
import copy
import functools
import gc
import json
import os
import select
import signal
import sys
import tempfile

import ceph_argparse

PATH = '/usr/bin/ceph'
# Not sys.stdout: with PYTHONUNBUFFERED it drops the rest of a long line when a signal interrupts the write.
ANSWERS = open(1, 'w', closefd=False)
with open(PATH) as file:
    TOOL = compile(file.read(), PATH, 'exec')
exec(TOOL, {'__name__': 'ceph', '__file__': PATH})  # under this name it only imports and defines
gc.freeze()


def copy_of(descriptor, _):
    """The tool copies every signature deeply to match it, which is slow. It assigns to these two objects only."""
    copied = object.__new__(type(descriptor))
    copied.__dict__.update(vars(descriptor), instance=copy.copy(descriptor.instance))
    return copied


@functools.cache
def string_with(make=ceph_argparse.CephString.__init__, **limits):
    """The tool tries a pattern on every printable character for each text argument of each command; there are few patterns."""
    string = object.__new__(ceph_argparse.CephString)
    make(string, **limits)
    return vars(string)


def count_matches(words, signature, partial=False, count=ceph_argparse.matchnum):
    """A command that begins with another word matches in none, which the tool finds out on a copy."""
    first = signature[0] if words and signature else None
    if first and first.req and type(first.instance) is ceph_argparse.CephPrefix and not first.instance.prefix.startswith(words[0]):
        return 0
    return count(words, signature, partial)


ceph_argparse.argdesc.__deepcopy__ = copy_of
ceph_argparse.CephString.__init__ = lambda string, **limits: vars(string).update(string_with(**limits))
ceph_argparse.matchnum = count_matches


def child(call, files):
    gc.disable()
    for end, source in enumerate(files):
        os.dup2(source.fileno(), end)
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    signal.signal(signal.SIGALRM, lambda *_: os._exit(124))
    signal.alarm(call['limit'])
    if call['account']:
        try:
            with open(call['account'] + '/cgroup.procs', 'w') as group:
                group.write('0')
        except OSError:
            pass  # a chroot does not show it
    os.environ['CEPH_CONF'] = call['conf']
    sys.argv = ['ceph'] + call['words']
    code = 0
    try:
        exec(TOOL, {'__name__': '__main__', '__file__': PATH})
    except SystemExit as end:
        code = end.code if isinstance(end.code, int) else 0 if end.code is None else 1
    except BaseException as error:  # the test shows it
        print(repr(error), file=sys.stderr)
        code = 125
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(code & 0xff)


def start(line, running):
    call = json.loads(line)
    files = [tempfile.TemporaryFile() for _ in range(3)]
    files[0].write(base64.b64decode(call['input'] or ''))
    files[0].seek(0)
    pid = os.fork()
    if pid == 0:
        child(call, files)
    running[pid] = (call['id'], files)


def finish(running):
    while running:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == 0:
            return
        number, files = running.pop(pid)
        out, err = [file.seek(0) or base64.b64encode(file.read()).decode() for file in files[1:]]
        for file in files:
            file.close()
        code = os.waitstatus_to_exitcode(status)
        answer = {'id': number, 'code': code if code >= 0 else 128 - code, 'out': out, 'err': err}
        print(json.dumps(answer), file=ANSWERS, flush=True)


def serve():
    running = {}
    woken, waker = os.pipe()
    os.set_blocking(waker, False)
    signal.set_wakeup_fd(waker)
    signal.signal(signal.SIGCHLD, lambda *_: None)
    rest = b''
    while True:
        ready = select.select([0, woken], [], [])[0]
        if woken in ready:
            os.read(woken, 4096)
            finish(running)
        if 0 in ready:
            more = os.read(0, 65536)
            if not more:
                break
            *lines, rest = (rest + more).split(b'\n')
            for line in lines:
                start(line, running)
    for pid in running:
        os.kill(pid, signal.SIGKILL)


serve()
