#!/usr/bin/env python3
"""check_tail_calls.py EXECUTABLE...: fails if a managed method of an x86-64 NativeAOT executable has a recursive tail call.

A garbage collection that interrupts such a call corrupts memory; see tests/assets/packaging/tail-call-fault.cs.
Directory.Build.props turns these calls off, and this check notices if the compiler stops honoring that option.
"""
import os
import re
import subprocess
import sys
from collections.abc import Iterator

SECTION = '__managedcode'
# With the triplet, these programs also read x86-64 code on a machine of another architecture.
TOOLS = 'x86_64-linux-gnu-'

# The executables are stripped, but each function has an entry in the unwind table.
FUNCTION = re.compile(r' FDE .* pc=([0-9a-f]+)\.\.')
REMOVES_FRAME = re.compile(r'pop |(add|lea) +rsp,')
JUMP = re.compile(r'jmp +(?:0x)?([0-9a-f]+)\b')


def run(tool: str, *arguments: str) -> Iterator[str]:
    command = [TOOLS + tool, *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env={**os.environ, 'LC_ALL': 'C'}) as process:
        yield from process.stdout or ()
    if process.returncode != 0:
        sys.exit(f"check_tail_calls.py: '{' '.join(command)}' failed")


def find_faulty_methods(executable: str) -> list[str]:
    """Returns the address of each method in which an epilogue ends with a jump to the method's own start."""
    frames = run('readelf', '--debug-dump=frames', '--debug-dump=no-follow-links', executable)
    starts = {f'{int(match[1], 16):x}' for line in frames if (match := FUNCTION.search(line))}
    faulty: dict[str, None] = {}
    method, previous = None, ''
    for line in run('objdump', '--disassemble', f'--section={SECTION}', '--no-show-raw-insn', '-M', 'intel', executable):
        address, _, instruction = line.lstrip().partition(':\t')
        if address in starts:
            method = address
        elif instruction.startswith('jmp') and (jump := JUMP.match(instruction)) and jump[1] == method and REMOVES_FRAME.match(previous):
            faulty[f'0x{method}'] = None
        previous = instruction
    if method is None:
        sys.exit(f'check_tail_calls.py: {executable} has no functions in the section {SECTION}, so it cannot be checked')
    return list(faulty)


def main(executables: list[str]) -> None:
    problems = [f"{executable} has a recursive tail call in {len(methods)} of its methods, the first at {methods[0]}"
                for executable in executables if (methods := find_faulty_methods(executable))]
    if problems:
        sys.exit('\n'.join([*problems, 'A garbage collection can corrupt memory there. Check FastTailCalls in Directory.Build.props.']))
    print('== no method has a recursive tail call')


if __name__ == '__main__':
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    main(sys.argv[1:])
