using MgrPlatform.Commands;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Server;

public sealed class DisconnectTests
{
    [Fact]
    public async Task A_command_detects_a_client_disconnect()
    {
        await using var scene = await ServerScene.StartAsync();
        var received = new TaskCompletionSource<CommandRequest>(TaskCreationOptions.RunContinuationsAsynchronously);
        scene.Reply = (request, cancellationToken) =>
        {
            received.SetResult(request);
            return new TaskCompletionSource<CommandResult>().Task.WaitAsync(cancellationToken);
        };
        var client = scene.Connect(EntityType.Client, "admin").Open();
        client.Send(new MMgrCommand(Guid.Empty, ["{\"prefix\":\"slow\"}"]), 1);
        var command = await received.Task.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
        Assert.False(command.HasClientGone());

        client.Leave();

        await Eventually.SeeAsync(command.HasClientGone, static gone => gone, "the client has gone", TestContext.Current.CancellationToken);
    }
}
