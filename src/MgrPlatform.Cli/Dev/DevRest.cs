using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Cli.Dev;

/// <summary>The REST API of a dev cluster. Its port varies, because another cluster may run on the same machine.</summary>
/// <param name="Key"><c>NAME:KEY</c>, or null if it is no longer known.</param>
internal sealed record DevRest(string Address, string? Key)
{
    /// <summary>The module waits 10 s for the port that it had.</summary>
    private static readonly TimeSpan RestTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Prints the console's URL and a key for it.</summary>
    /// <returns>Null if the <c>rest</c> module is not listening.</returns>
    public static async Task<DevRest?> ReportAsync(LocalCluster cluster, DevTerminal terminal, CancellationToken cancellationToken)
    {
        if (!cluster.Managers.Modules.Any(static module => module is { Name: "rest", State: ModuleState.Running }))
        {
            return null;
        }

        if (await cluster.Admin.FindServiceAsync("rest", RestTimeout, cancellationToken) is not { } address)
        {
            terminal.Print("module rest: not listening yet; see 'mgrp ceph health detail'");
            return null;
        }

        // The module shows a key only once, so it is stored next to the keyring of client.admin.
        var made = await cluster.Admin.AskManagerAsync(
            """{"prefix":"auth_key_create","key_name":"console"}""", RestTimeout, cancellationToken);
        var key = cluster.Directory.KeepConsoleKey(made.IsSuccess ? $"console:{made.OutputText.Trim()}" : null);
        terminal.Print($"module rest: listening on {address}");
        terminal.Print($"console: {address}console/ (the browser shows a warning, because it does not know the certificate)");
        terminal.Print($"  log in with {key ?? "NAME:KEY, after 'mgrp ceph auth_key_create NAME'"}");
        return new DevRest(address, key);
    }
}
