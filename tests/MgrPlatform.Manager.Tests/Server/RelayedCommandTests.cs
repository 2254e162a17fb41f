using System.Net;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Server;

public sealed class RelayedCommandTests
{
    private static readonly EntityAddress Client = new(EntityAddressType.Any, 0, IPEndPoint.Parse("192.0.2.1:0"));

    [Theory]
    [InlineData(EntityType.Monitor, "allow *", true)]
    [InlineData(EntityType.Monitor, "profile rbd pool=own", true)]
    [InlineData(EntityType.Monitor, "profile rbd pool=other", false)]
    [InlineData(EntityType.Monitor, "allow * network 192.0.2.0/24", true)]
    [InlineData(EntityType.Monitor, "allow * network 127.0.0.0/8", false)]
    [InlineData(EntityType.Monitor, "", false)]
    [InlineData(EntityType.Monitor, null, false)] // ceph-mon
    [InlineData(EntityType.Client, "allow *", false)]
    public async Task A_module_checks_the_client_that_a_monitor_names(EntityType sender, string? caps, bool allowed)
    {
        await using var scene = await ServerScene.StartAsync();
        var asked = new CommandPermission("rbd_support", "", new Dictionary<string, string> { ["pool"] = "own" }, "w");
        scene.Reply = (request, _) => Task.FromResult(CommandResult.FromStatus($"{request.Caller.IsAllowed(asked)}"));
        var peer = scene.Connect(sender, "a:").Open();

        peer.Send(new MMgrCommand(Guid.Empty, ["""{"prefix":"x"}"""]) { Caller = caps is null ? null : new RelayedCaller(caps, Client) });

        Assert.Equal($"{allowed}", (await peer.ReceiveAsync<MMgrCommandReply>()).Message.Status);
    }

    [Theory]
    [InlineData("01000000", true)]
    [InlineData("02000000", false)]
    public void Only_a_caller_of_format_1_is_read(string format, bool isRead)
    {
        const string cephFields = "00000000000000000000000000000000" + "01000000020000007B7D";
        const string caller = "07000000616C6C6F772072" + "0101011C00000003000000000000001000000002000000C00002010000000000000000";

        var message = MessageCodec.Decode(MessageType.MgrCommand, 1, 1, Convert.FromHexString($"{cephFields}6D677270{format}{caller}"));

        Assert.Equal(isRead ? new RelayedCaller("allow r", Client) : null, Assert.IsType<MMgrCommand>(message).Caller);
    }
}
