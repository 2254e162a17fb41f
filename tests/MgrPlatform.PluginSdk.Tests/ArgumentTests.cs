using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ArgumentTests
{
    [Fact]
    public async Task A_command_with_NaN_is_not_sent()
    {
        await using var host = await FakeModuleHost.StartAsync<Acting>();

        var reply = await host.CommandAsync("nan");

        Assert.Equal((-22, "the argument 'weight' of 'osd reweight' must be a finite number"), (reply.Code, reply.Status));
        Assert.Empty(host.SentCommands);
    }

    [Fact]
    public async Task Secrets_stay_out_of_messages()
    {
        await using var host = await FakeModuleHost.StartAsync<Acting>(setup => setup.Options["pin"] = "hunter2");

        var reply = await host.CommandAsync("unlock", new() { ["pin"] = "hunter2" });
        await host.UntilAsync(static h => !h.Log.IsEmpty);

        Assert.StartsWith("pin: the secret value is not", reply.Status, StringComparison.Ordinal);
        Assert.Equal("option pin: the secret value is not a valid int; the default is used", host.Log[0].Message);
    }

    private sealed class Acting : MgrModule
    {
        [ModuleOption(Secret = true)]
        public int Pin { get; private set; }

        [ModuleCommand("unlock")]
        public bool Unlock([Argument(Secret = true)] int pin) => pin == Pin;

        [ModuleCommand("nan")]
        public async Task<CommandReply> SendNanAsync(CancellationToken cancellationToken) =>
            await Host.SendCommandAsync(CephTarget.Mon, new() { ["prefix"] = "osd reweight", ["weight"] = double.NaN }, cancellationToken);
    }
}
