using MgrPlatform.Cli.Guard;

namespace MgrPlatform.Cli.Tests.Guard;

public sealed class BootIdCommandTests : IDisposable
{
    private const string A = "aaaaaaaa-0000-4000-8000-000000000000";
    private const string B = "bbbbbbbb-0000-4000-8000-000000000000";
    private const string C = "cccccccc000040008000000000000000";
    private const string D = "dddddddd000040008000000000000000";

    private readonly string _script = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_script);

    [Theory]
    [InlineData($"echo {A}", $"echo {B}", true)]
    [InlineData($"echo {A}", $"echo The system is going down; echo {A}", false)]
    [InlineData($"echo {A}", "echo Connection refused", false)]
    [InlineData($"echo {A}", $"echo {B}; exit 255", false)]
    [InlineData($"echo {A} {B}", $"echo {C} {B}", false)]
    [InlineData($"echo {A} {B}", $"echo {C}", false)]
    [InlineData($"echo {A} {B}", $"echo {C} {D}", true)]
    public async Task Only_a_new_ID_of_every_host_proves_the_reboot(string before, string after, bool isProof)
    {
        var command = new BootIdCommand($". '{_script}'");
        await File.WriteAllTextAsync(_script, before, Token);
        await command.RecordAsync(Token);

        await File.WriteAllTextAsync(_script, after, Token);

        Assert.Equal(isProof, await command.FindMissingAsync(Token) is null);
    }

    [Theory]
    [InlineData("exit 7", "exited with 7")]
    [InlineData("cat", "printed no UUID")]
    [InlineData("yes 2>/dev/null", "64 KiB")]
    [InlineData("cat /proc/sys/kernel/random/uuid", "printed another ID")]
    public async Task A_command_that_cannot_prove_a_reboot_is_refused_in_advance(string script, string message)
    {
        var command = new BootIdCommand(script);

        var error = await Assert.ThrowsAsync<CommandLineException>(async () =>
        {
            await command.RecordAsync(Token);
            await command.RecordAsync(Token);
        });

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }
}
