"""The steps that use conda-forge: other versions of Python, Node.js and the system's libraries, actionlint and web frameworks."""
from pathlib import Path
from typing import Sequence, Union

from .context import Context
from .needs import conda_prefix
from .step import Step, Uses
from .suite_steps import BUILD_TYPESCRIPT
from .toolchains import MATRIX

# Without bytecode for this version of Python, each of several hundred runners would compile the SDK.
PYTHON_SUITE = '''
python3 -m compileall -q plugin-sdk/python/{*.py,mgrp_runtime}
exec .ci/suite python plugin-sdk/python/tests
'''


def rows(context: Context, unpack: Step) -> list[Step]:
    old_system = ['tests/assets/toolchains/old-system.sh', str(context.mgrp), str(conda_prefix('matrix/old-system'))]
    build = ['tests/assets/toolchains/optional-parts.sh', str(conda_prefix('matrix/build'))]
    return [
        *interpreters(context, 'matrix/oldest', unpack),
        *interpreters(context, 'matrix/newest', unpack),
        Step('matrix/old-system', old_system, 10, ['matrix/old-system', 'busybox', 'curl', 'ip'], [unpack]),
        Step('matrix/build', build, 10, ['matrix/build', 'node'], uses=Uses.BUILD),
        # Without ShellCheck, actionlint would silently leave out the workflows' scripts.
        Step('workflows', ['env', conda_prefix('workflows') / 'bin/actionlint'], 5, ['workflows', 'shellcheck']),
        Step('python-frameworks', ['.ci/suite', 'python', 'tests/assets/applications'], 10, ['python-frameworks'], [unpack]),
    ]


def interpreters(context: Context, environment: str, unpack: Step) -> list[Step]:
    prefix = conda_prefix(environment)
    path = f'PATH={prefix}/bin:{context.environment()["PATH"]}'

    def step(name: str, command: Sequence[Union[str, Path]], needs: list[str], after: list[Step]) -> Step:
        # The full tier would download TypeScript to check the declarations, which do not depend on these versions.
        env = ['env', '--unset=MGRP_CHECK_TYPES', 'MGRP_TESTS=ci', path]
        return Step(f'{environment}/{name}', [*env, *command], 10, [environment, *needs], after)

    javascript = step('javascript', ['.ci/suite', 'javascript', 'plugin-sdk/javascript/test'], [], [unpack, BUILD_TYPESCRIPT])
    return [
        step('python', ['bash', '-ec', PYTHON_SUITE], ['ci', 'node'], [unpack]),
        *([javascript] if 'nodejs' in MATRIX[environment] else []),
        step('modules', ['tests/assets/toolchains/generated-modules.sh', context.mgrp, prefix], ['jq'], [unpack]),
    ]
