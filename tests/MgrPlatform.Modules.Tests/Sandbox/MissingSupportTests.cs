namespace MgrPlatform.Modules.Tests.Sandbox;

public sealed class MissingSupportTests
{
    [Fact]
    public async Task A_module_whose_file_sandbox_is_not_enforced_starts_with_a_warning()
    {
        const string Warning = "the file sandbox is not enforced, because this host lacks Landlock";

        await using var probe = await ProbeHost.StartAsync("python", abi: 0);

        Assert.Contains(Warning, probe.Test.Logs(probe.Name), StringComparison.Ordinal);
        Assert.StartsWith(Warning, probe.Test.Host.FindSandboxWarning(probe.Name), StringComparison.Ordinal);
    }
}
