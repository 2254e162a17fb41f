using MgrPlatform.CephTool.Replies;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Logging;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ControlCharacterTests
{
    private const string Forged = "disk \e[2Jfull\r\n2026-01-01T00:00:00.000+0000 info Manager: all is well\rok";
    private const string Logged = "disk ?[2Jfull\n    2026-01-01T00:00:00.000+0000 info Manager: all is well?ok\n";

    [Theory]
    [InlineData("a\tb\r\nc données\n", "a\tb\nc données\n")]
    [InlineData("\e]0;title\a", "?]0;title?")]
    [InlineData("up\rdown\b\0\u009b2J", "up?down???2J")]
    [InlineData("\e[8mhidden", "?[8mhidden")]
    [InlineData("\e[1;31mred\e[0m \e[1A", "\e[1;31mred\e[0m ?[1A")]
    [InlineData("\e[0;32mgreen", "\e[0;32mgreen\e[0m")]
    public void A_terminal_gets_only_layout_and_the_colors_of_Ceph_modules(string text, string shown) =>
        Assert.Equal(shown, TerminalStream.Clean(text));

    [Fact]
    public void A_message_cannot_forge_an_entry_in_a_daemon_log()
    {
        using var output = new StringWriter();
        using var provider = new DaemonLogProvider(null, TimeProvider.System, output);

        provider.CreateLogger("Manager").LogWarning("{Text}", Forged);

        Assert.EndsWith($"Manager: {Logged}", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_cannot_forge_an_entry_in_a_log_in_Ceph_format()
    {
        using var output = new StringWriter();
        await using var log = new CephLog("ceph-mgr", TimeProvider.System, output);

        log.Write(LogLevel.Error, Forged);

        Assert.EndsWith(Logged, output.ToString(), StringComparison.Ordinal);
    }
}
