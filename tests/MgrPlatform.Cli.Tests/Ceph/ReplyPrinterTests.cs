using MgrPlatform.CephTool.Formats;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ReplyPrinterTests
{
    [Fact]
    public async Task An_interrupted_command_does_not_get_the_exit_code_for_findings()
    {
        var printer = new ReplyPrinter(ReplyFormat.Parse(null), CephArguments.Parse(["diagnose"]), file: null);
        var reply = CommandResult.Failure(Errno.Canceled, "the client cancelled the command");

        await Assert.ThrowsAsync<OperationCanceledException>(() => printer.PrintAsync(reply, new CancellationToken(canceled: true)));
    }
}
