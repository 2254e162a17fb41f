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
        await using var host = await FakeModuleHost.StartAsync<Acting>();

        var reply = await host.CommandAsync("unlock", new() { ["pin"] = "hunter2" });
        await host.SetOptionAsync("pin", "hunter2");
        var refusal = (await host.CommandAsync("unlock", new() { ["pin"] = "1" })).Status;

        Assert.StartsWith("pin: the secret value is not", reply.Status, StringComparison.Ordinal);
        Assert.Matches("pin has an invalid value.*module secret set", refusal);
        Assert.DoesNotContain("hunter2", refusal, StringComparison.Ordinal);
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
