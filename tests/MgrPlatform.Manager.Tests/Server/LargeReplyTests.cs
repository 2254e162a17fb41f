using MgrPlatform.Commands;
using MgrPlatform.Manager.Server;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Server;

public sealed class LargeReplyTests
{
    private static readonly MMgrCommand Dump = new(Guid.Empty, ["""{"prefix":"pg dump"}"""]);

    [Fact]
    public async Task A_reply_may_be_larger_than_any_message_to_the_manager()
    {
        await using var scene = await ServerScene.StartAsync();
        var output = new byte[FrameLimits.Session.Frame + 1];
        output[^1] = 42;
        scene.Reply = (_, _) => Task.FromResult(new CommandResult(0, output, ""));
        var client = scene.Connect(EntityType.Client, "admin").Open();

        client.Send(Dump, 1);

        var (reply, _) = await client.ReceiveAsync<MMgrCommandReply>();
        Assert.True(reply.Data.Span.SequenceEqual(output));
        await Eventually.SeeAsync(
            scene.Server.TakeLargeRepliesSent, static isSent => isSent, "the reply is released", TestContext.Current.CancellationToken);
        Assert.False(scene.Server.TakeLargeRepliesSent());
    }

    [Fact]
    public async Task A_reply_that_no_frame_can_hold_becomes_an_error()
    {
        await using var scene = await ServerScene.StartAsync();
        var output = GC.AllocateUninitializedArray<byte>(FrameLimits.Replies.Frame); // Its pages are never touched.
        scene.Reply = (_, _) => Task.FromResult(new CommandResult(0, output, ""));
        var client = scene.Connect(EntityType.Client, "admin").Open();

        client.Send(Dump, 1);

        Assert.Equal(-Errno.TooLong, (await client.ReceiveAsync<MMgrCommandReply>()).Message.Result);
    }

    [Fact]
    public async Task A_large_reply_is_refused_while_unread_ones_fill_the_budget_and_small_ones_are_not()
    {
        await using var scene = await ServerScene.StartAsync(new DaemonServerOptions { LargeReplyBytes = ReplySender.Large });
        var output = new byte[ReplySender.Large + 1];
        scene.Reply = (request, _) => Task.FromResult(new CommandResult(0, request.Prefix == "pg dump" ? output : default, ""));
        var small = new MMgrCommand(Guid.Empty, ["""{"prefix":"pg stat"}"""]);
        var reading = new TaskCompletionSource();
        var stalled = scene.Connect(EntityType.Client, "stalled").Open();
        var other = scene.Connect(EntityType.Client, "other").Open();
        stalled.Handling = reading.Task;
        stalled.Send(small, 1);
        await stalled.ReceiveAsync<MMgrCommandReply>();
        stalled.Send(Dump, 2);
        await Eventually.SeeAsync(
            () => scene.Connections.Max(static connection => connection.UnsentBytes),
            static bytes => bytes > ReplySender.Large,
            "the reply waits for its client",
            TestContext.Current.CancellationToken);

        other.Send(Dump, 1);
        other.Send(small, 2);

        Assert.Equal(-Errno.TryAgain, (await other.ReceiveAsync<MMgrCommandReply>()).Message.Result);
        Assert.Equal(0, (await other.ReceiveAsync<MMgrCommandReply>()).Message.Result);
        reading.SetResult();
        Assert.Equal(output.Length, (await stalled.ReceiveAsync<MMgrCommandReply>()).Message.Data.Length);
    }

    [Fact]
    public async Task A_daemon_is_found_by_its_newest_connection_until_that_closes()
    {
        await using var scene = await ServerScene.StartAsync();
        var key = new DaemonKey("osd", "0");
        await scene.OpenOsdAsync(0);
        var older = scene.Server.FindConnection(key);

        var newer = await scene.OpenOsdAsync(0);

        Assert.NotNull(older);
        Assert.NotSame(older, scene.Server.FindConnection(key));
        newer.Leave();
        await Eventually.SeeAsync(
            () => scene.Server.FindConnection(key), static found => found is null, "it is gone", TestContext.Current.CancellationToken);
    }
}
