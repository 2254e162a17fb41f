using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The options and the data that the command line gives a module before it starts.</summary>
internal sealed record StartState(GivenOption[] Options, GivenStore? Store)
{
    public static StartState None { get; } = new([], null);

    public bool IsEmpty => Options.Length == 0 && Store is null;

    /// <summary>The options come first, because a module in a resumed cluster is already enabled and migrates the data at once.</summary>
    /// <exception cref="CommandLineException">An option or the data was refused.</exception>
    public async Task ApplyAsync(ModuleHost host, string module, CancellationToken cancellationToken)
    {
        await GivenOption.ApplyAllAsync(Options, host, module, cancellationToken);
        await (Store?.ImportAsync(host, module, cancellationToken) ?? Task.CompletedTask);
    }

    /// <returns>Why the enabled module does not work on the given data. Null if it does, or if no data is given.</returns>
    public async Task<string?> WaitForMigrationAsync(ModuleHost host, string module, CancellationToken cancellationToken) =>
        Store is null ? null : await GivenStore.WaitForMigrationAsync(host, module, cancellationToken);
}
