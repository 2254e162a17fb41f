"""The generator of third-party notices in packaging/notices, on made-up packages."""
import json
import shutil
import subprocess
import unittest

from qualification import ROOT
from support import CommandTests

MIT = '<license type="expression">MIT</license>'


class NoticeTests(CommandTests):
    def setUp(self) -> None:
        super().setUp()
        self.packages = {}
        self.downloads = []
        self.write('spdx/MIT.json', json.dumps({'licenseText': 'Copyright (c) <year> <copyright holders>\n\nStandard terms'}))
        self.write('spdx/blessing.json', json.dumps({'licenseText': 'A blessing'}))

    def write(self, name: str, text: str) -> None:
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding='utf-8')

    def add(self, name: str, metadata: str, kind: str = 'runtime', asset: str = 'lib/a.dll') -> None:
        fields = f'<id>{name}</id><version>1.0</version><authors>Ada</authors>{metadata}'
        self.write(f'nuget/{name}/1.0/{name}.nuspec'.lower(), f'<package xmlns="urn:nuspec"><metadata>{fields}</metadata></package>')
        if kind == 'download':
            self.downloads.append({'name': name, 'version': '[1.0, 1.0]'})
        else:
            self.packages[f'{name}/1.0'] = {'type': 'package', kind: {asset: {}}}

    def generate(self, exit_code: int, *options: str) -> str:
        self.write('assets.json', json.dumps({
            'targets': {'net11.0': self.packages},
            'packageFolders': {'nuget': {}},
            'project': {'frameworks': {'net11.0': {'downloadDependencies': self.downloads}}},
        }))
        return self.python(exit_code, ROOT / 'packaging/notices/notice.py', 'NOTICE', '--spdx', 'spdx', '--nuget', 'assets.json', *options)

    def notice(self, *options: str) -> str:
        self.generate(0, *options)
        return (self.folder / 'NOTICE').read_text(encoding='utf-8')

    def test_an_expression_gets_the_standard_text_with_the_copyright_line_of_the_package(self) -> None:
        self.add('Line', MIT + '<copyright>© 2020 Zoë</copyright>')
        self.add('Name', MIT + '<copyright>Grace</copyright>')
        self.add('Authors', '<license type="expression">(MIT AND blessing)</license>')

        notice = self.notice()

        self.assertRegex(notice, r'Line 1.0 \(MIT\)\n=+\n\n© 2020 Zoë\n\nStandard terms')
        self.assertIn('Copyright (c) Grace\n\nStandard terms', notice)
        self.assertIn('Copyright (c) Ada\n\nStandard terms\n\nA blessing', notice)

    def test_the_files_of_a_package_are_preferred_and_equal_notices_appear_once(self) -> None:
        self.add('A', MIT)
        self.add('B', r'<license type="file">legal\terms.txt</license>')
        self.write('nuget/a/1.0/LICENSE.TXT', '\ufeffTerms of A\r\n')
        self.write('nuget/b/1.0/legal/terms.txt', 'Terms of B')
        for name in 'ab':
            self.write(f'nuget/{name}/1.0/THIRD-PARTY-NOTICES.TXT', 'Embedded code')

        notice = self.notice()

        self.assertIn('=\n\nTerms of A\n\nEmbedded code\n', notice)
        self.assertIn('=\n\nTerms of B\n\nThe notices of A above also apply.\n', notice)
        self.assertNotIn('Standard terms', notice)

    def test_only_what_is_shipped_is_listed(self) -> None:
        self.add('Analyzer', '', 'build')
        self.add('Metapackage', '', asset='lib/_._')
        self.add('Net.App.Crossgen2.x64', '', 'download')
        self.add('Net.App.Runtime.x64', MIT, 'download')
        self.add('Native', MIT, 'native')
        self.add('Replaced', MIT, 'native')
        self.write('conda.json', json.dumps({'name': 'libsqlite', 'version': '3', 'license': 'blessing'}))

        notice = self.notice('--conda', 'conda.json', '--without', 'Replaced')

        self.assertIn('\n\n  libsqlite 3 (blessing)\n  Native 1.0 (MIT)\n  Net.App.Runtime.x64 1.0 (MIT)\n\n', notice)

    def test_it_fails_and_names_each_dependency_without_a_license_text(self) -> None:
        self.add('Empty', '<license type="file">LICENSE</license>')
        self.write('nuget/empty/1.0/LICENSE', '\n')
        self.add('Good', MIT)
        self.add('Link', '<licenseUrl>https://example.com</licenseUrl>')
        self.add('Missing', '<license type="file">LICENSE</license>')
        self.add('Unknown', '<license type="expression">MIT AND Other</license>')
        self.write('licenses.md', '# Licenses\n\n## bare - 2.0 (MIT)\n\n## good - 2.0\n\nTerms\n')

        error = self.generate(1, '--bundle', 'licenses.md')

        self.assertIn('no license text for bare 2.0 (MIT), Empty 1.0, Link 1.0, Missing 1.0, Unknown 1.0 (MIT AND Other);', error)
        self.assertFalse((self.folder / 'NOTICE').exists())

    def test_a_bundle_report_in_another_format_fails(self) -> None:
        self.write('licenses.md', 'preact: MIT')
        self.assertIn('licenses.md has no heading', self.generate(1, '--bundle', 'licenses.md'))

    def test_a_package_without_dependencies_says_so_or_gets_no_file(self) -> None:
        self.generate(0, '--skip-empty')
        self.assertFalse((self.folder / 'NOTICE').exists())
        self.assertIn('no third-party software', self.notice())

    @unittest.skipUnless(shutil.which('node'), 'needs node')
    def test_an_esbuild_bundle_lists_the_packages_whose_code_it_contains(self) -> None:
        used = 'node_modules/outer/node_modules/@scope/used'
        self.write(f'{used}/package.json', json.dumps({'name': '@scope/used', 'version': '2.0', 'license': 'MIT'}))
        self.write(f'{used}/LICENSE', 'Own terms')
        sizes = {f'{used}/a.js': 1, f'{used}/lib/b.js': 1, 'node_modules/unused/a.js': 0, '<stdin>': 1}
        inputs = {file: {'bytesInOutput': size} for file, size in sizes.items()}
        self.write('meta.json', json.dumps({'outputs': {'out.js': {'inputs': inputs}}}))

        script = ROOT / 'plugin-sdk/javascript/vendor/licenses.mjs'
        self.write('report', subprocess.check_output(['node', script, 'meta.json'], cwd=self.folder, text=True, timeout=300))

        self.assertRegex(self.notice('--bundle', 'report'), r'\n\n  @scope/used 2.0 \(MIT\)\n\n=+\n.*\n=+\n\nOwn terms\n$')
