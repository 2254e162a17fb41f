"""The package build refuses an executable with a recursive tail call, and accepts other jumps."""
import shutil
import subprocess
import unittest

from qualification import ROOT
from support import CommandTests

PROGRAM = '''
.intel_syntax noprefix
.section {section}, "ax"
.globl _start
_start:
  .cfi_startproc
  ret
  .cfi_endproc
method:
  .cfi_startproc
  {body}
  .cfi_endproc
'''


@unittest.skipUnless(shutil.which('x86_64-linux-gnu-gcc'), 'needs gcc for x86-64')
class TailCallTests(CommandTests):
    def check(self, body, section='__managedcode'):
        executable = self.folder / 'program'
        subprocess.run(['x86_64-linux-gnu-gcc', '-nostdlib', '-s', '-x', 'assembler', '-o', executable, '-'], check=True, text=True,
                       input=PROGRAM.format(section=section, body=body), timeout=60)
        run = subprocess.run([ROOT / 'packaging/check_tail_calls.py', executable], capture_output=True, text=True, timeout=60)
        return run.returncode, run.stdout + run.stderr

    def test_an_epilogue_that_jumps_to_its_own_method_is_refused(self):
        far = 'push r14; .skip 300, 0x90; pop r14; jmp method'
        for body in ('push rbx; pop rbx; jmp method', 'sub rsp, 8; add rsp, 8; jmp method', far):
            with self.subTest(body):
                status, output = self.check(body)

                self.assertEqual(1, status)
                self.assertIn('has a recursive tail call in 1 of its methods', output)

    def test_a_loop_and_a_tail_call_of_another_method_are_accepted(self):
        for body in ('dec rdi; jmp method', 'push rbx; pop rbx; jmp _start', 'push rbx; call method; pop rbx; ret'):
            with self.subTest(body):
                self.assertEqual((0, '== no method has a recursive tail call\n'), self.check(body))

    def test_an_executable_without_managed_code_does_not_pass(self):
        status, output = self.check('ret', section='other')

        self.assertEqual(1, status)
        self.assertIn('check_tail_calls.py:', output)
