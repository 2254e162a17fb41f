using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Actions;

/// <summary>An entry of <c>capabilities.commands</c> that is itself a reading command allows no change.</summary>
public sealed class ReadingEntryTests
{
    private const string Sender = """
        import json
        from mgr_module import CLIWriteCommand, CommandResult, MgrModule
        class Module(MgrModule):
            @CLIWriteCommand('send')
            def send(self, to: str, command: str):
                result = CommandResult()
                self.send_command(result, to, '0' if to == 'osd' else '', command, '')
                return result.wait()
        """;

    private const string Other = """
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIReadCommand('notes')
            def notes(self): return 0, '', ''
            @CLIReadCommand('notes count')
            def count(self): return 0, '', ''
            @CLIWriteCommand('notes clear')
            def clear(self): return 0, '', ''
            @CLIWriteCommand('tasks clear')
            def clear_tasks(self): return 0, '', ''
        """;

    [Fact]
    public async Task It_allows_longer_commands_only_if_they_read()
    {
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "sender", "module.py", Sender);
            TestModuleHost.WriteFile(plugins, "sender", "plugin.json", """
                {"name": "sender", "language": "python",
                 "capabilities": {"commands": ["health", "health unmute", "osd pool", "version", "notes", "tasks"]}}
                """);
            TestModuleHost.WriteFile(plugins, "other", "module.py", Other);
            TestModuleHost.WriteFile(plugins, "other", "plugin.json", """{"name": "other", "language": "python"}""");
            backend.Enable("sender", "other");
        });
        await test.UntilRunningAsync("sender");
        await test.UntilRunningAsync("other");
        (string Target, string Command, string? Denial)[] cases =
        [
            ("mon", "'health'", null),
            ("mon", "'health mute', 'code': 'OSD_DOWN'", "may not send 'health mute'; add \"health mute\""),
            ("mon", "'health unmute', 'code': 'OSD_DOWN'", null),
            ("mon", "'health unknown'", "may not send 'health unknown'"),
            ("mon", "'osd pool create', 'pool': 'a'", null),
            ("osd", "'version'", null),
            ("osd", "'version', 'output-file': '/tmp/a'", "because these arguments make it a change"),
            ("mgr", "'notes count'", null),
            ("mgr", "'notes clear'", "may not send 'notes clear'"),
            ("mgr", "'tasks clear'", null),
        ];

        foreach (var (target, command, denial) in cases)
        {
            var result = await test.CallAsync("send", ("to", target), ("command", $"{{'prefix': {command}}}".Replace('\'', '"')));

            Assert.Equal((command, denial is not null), (command, result.Code == -Errno.AccessDenied));
            Assert.Contains(denial ?? "", result.Status, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("health", "health mute", false)]
    [InlineData("notes", "notes clear", false)]
    [InlineData("osd pool", "osd pool create", true)]
    public void Module_allow_adds_a_change_unless_an_entry_is_known_to_cover_it(string entry, string denied, bool isCovered) =>
        Assert.Equal(isCovered, new PluginCapabilities { Commands = [entry] }.Allows(new CapabilityEntry("commands", denied)));
}
