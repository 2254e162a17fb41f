using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>
/// Whether requests need an API key. Setting an option takes fewer rights than creating a key, so the option <c>enable_auth</c> counts
/// as false only if a record next to the keys agrees. The option is still written, because older managers read nothing else.
/// </summary>
/// <param name="option">The current value of the option.</param>
#pragma warning disable CA1001 // A SemaphoreSlim whose wait handle is never used holds no resources.
internal sealed class AuthSwitch(ModuleHost host, Func<bool> option)
#pragma warning restore CA1001
{
    private const string Key = "auth";
    private const string Enabled = """{"format":1,"enabled":true}""";
    private const string Disabled = """{"format":1,"enabled":false}""";

    private readonly SemaphoreSlim _writing = new(1);

    // The command has set the option to false, and the new value has not arrived yet.
    private bool _awaitsOption;

    /// <summary>A record that is missing, damaged or of a later format means that keys are required.</summary>
    public bool IsEnabled => option() || host.Store.Get(Key) != Disabled;

    public bool IsOptionIgnored => !option() && IsEnabled;

    public Task SetAsync(bool isEnabled, CancellationToken cancellationToken) => WriteAsync(
        async () =>
        {
            await host.Options.SetAsync("enable_auth", isEnabled ? "true" : "false", cancellationToken);
            _awaitsOption = !isEnabled;
            await host.Store.SetAsync(Key, isEnabled ? Enabled : Disabled, cancellationToken);
        },
        cancellationToken);

    /// <summary>Creates the record from the option that an earlier version left. After that, the option can only enable.</summary>
    public Task FollowOptionAsync(CancellationToken cancellationToken) => WriteAsync(
        () =>
        {
            var (isEnabled, record) = (option(), host.Store.Get(Key));
            _awaitsOption &= isEnabled;
            return record is null || (record == Disabled && isEnabled && !_awaitsOption)
                ? host.Store.SetAsync(Key, isEnabled ? Enabled : Disabled, cancellationToken)
                : Task.CompletedTask;
        },
        cancellationToken);

    private async Task WriteAsync(Func<Task> write, CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            await write();
        }
        finally
        {
            _writing.Release();
        }
    }
}
