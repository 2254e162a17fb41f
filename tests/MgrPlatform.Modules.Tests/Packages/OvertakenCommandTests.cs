using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A package command waits for its module without the lock, so another command can change the module meanwhile.</summary>
public sealed class OvertakenCommandTests
{
    [Fact]
    public async Task An_upgrade_that_was_rolled_back_meanwhile_does_not_report_that_it_runs()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        var monitors = host.Test.Backend.Monitors!;
        host.Test.Backend.Monitors = (command, input) =>
        {
            if ($"{command["prefix"]}" == CommandDescriptions.Prefix)
            {
                host.Test.Backend.Monitors = monitors;
                host.AskAsync("module rollback hello --from 2.0.0").GetAwaiter().GetResult();
            }

            return monitors(command, input);
        };

        var reply = await host.AskAsync("module upgrade hello", host.Package("2.0.0"));

        Assert.Equal("hello 2.0.0 has replaced 1.0.0, but another command has since changed to 1.0.0", reply);
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }
}
