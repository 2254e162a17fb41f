using MgrPlatform.Commands.AdminSocket;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Commands.Tests.AdminSocket;

public sealed class DisconnectTests
{
    [Fact]
    public async Task A_command_detects_a_client_disconnect_but_ignores_a_half_close()
    {
        using var folder = new SocketFolder();
        var received = new TaskCompletionSource<CommandRequest>(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = new TaskCompletionSource<CommandResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = new AdminSocketServer(
            new AdminSocketOptions { Path = folder.Socket }, () => CommandTable.Empty, Handle, NullLogger<AdminSocketServer>.Instance);
        server.Start();
        var token = TestContext.Current.CancellationToken;
        using (var client = RawClient.Connect(folder.Socket))
        {
            await client.SendAsync("{\"prefix\":\"slow\"}\0");
            client.EndSending();
            Assert.False((await received.Task.WaitAsync(TestKit.Eventually.Limit, token)).HasClientGone());
        }

        await TestKit.Eventually.SeeAsync((await received.Task).HasClientGone, static hasGone => hasGone, "the client has gone", token);
        result.SetResult(CommandResult.Done);

        Task<CommandResult> Handle(CommandRequest request, CancellationToken cancellationToken)
        {
            received.SetResult(request);
            return result.Task.WaitAsync(cancellationToken);
        }
    }
}
