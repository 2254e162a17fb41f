"""A session file: shell commands after `$ `, continued after `> `, each followed by its output with an indent of two spaces."""
from dataclasses import dataclass, field


@dataclass
class Step:
    command: str
    comments: list[str] = field(default_factory=list)
    output: list[str] = field(default_factory=list)


def parse(text: str) -> list[Step]:
    steps: list[Step] = []
    comments: list[str] = []
    for number, line in enumerate(map(str.rstrip, text.splitlines()), 1):
        if not line or line.startswith('#'):
            comments.append(line)
        elif line.startswith('$ '):
            steps.append(Step(line[2:], comments))
            comments = []
        elif steps and line.startswith('> '):
            steps[-1].command += '\n' + line[2:]
        elif steps and line.startswith('  '):
            steps[-1].output.append(line[2:])
        else:
            raise ValueError(f'line {number} of the session is not a command, its output or a comment: {line}')
    if not steps:
        raise ValueError('the session has no command')
    return steps


def render(step: Step) -> list[str]:
    return ['$ ' + step.command.replace('\n', '\n> '), *('  ' + line for line in step.output)]


def significant_lines(output: str) -> list[str]:
    """Leaves out empty lines and trailing spaces, which an editor could remove from a stored session."""
    return [line.rstrip() for line in output.splitlines() if line.strip()]
