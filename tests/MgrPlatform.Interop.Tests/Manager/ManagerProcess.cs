using System.Reflection;
using System.Text.Json;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Our manager, started as an operator starts it, beside a real cluster.</summary>
internal sealed class ManagerProcess : IAsyncDisposable
{
    private readonly ChildProcesses _children = new(linesKept: int.MaxValue);
    private readonly RealCluster _cluster;

    private ManagerProcess(RealCluster cluster, MgrpManagerSetup setup, IEnumerable<string> more)
    {
        (_cluster, Name, Keyring) = (cluster, setup.Name, setup.Keyring);
        Plugins = Directory.CreateDirectory(Path.Combine(setup.Folder, "plugins")).FullName;
        _children.Start(Name, MgrpProgram.StartInfo(Mgrp, [.. setup.Arguments, "--plugin-path", Plugins, .. more]));
    }

    /// <summary>The built executable.</summary>
    public static string Mgrp { get; } = typeof(ManagerProcess).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(static attribute => attribute.Key == "MgrpAssembly").Value!;

    public string Name { get; }

    public string Keyring { get; }

    /// <summary>A folder of plugins that the test may change.</summary>
    public string Plugins { get; }

    public string Log => _children.Log.ToString();

    /// <summary>Makes a key for it as the documentation says, and starts it.</summary>
    public static async Task<ManagerProcess> StartAsync(
        RealCluster cluster, string name, CancellationToken cancellationToken, params string[] more) =>
        new(cluster, await cluster.PrepareMgrpManagerAsync(name).WaitAsync(cancellationToken), more);

    public Task UntilStandbyAsync(CancellationToken cancellationToken) => UntilAsync(
        map => map.GetProperty("standbys").EnumerateArray().Any(standby => standby.GetProperty("name").GetString() == Name),
        "stands by",
        cancellationToken);

    public Task UntilAvailableAsync(CancellationToken cancellationToken) => UntilAsync(
        map => map.GetProperty("active_name").GetString() == Name && map.GetProperty("available").GetBoolean(),
        "is active and available",
        cancellationToken);

    public void Kill() => _children[Name].Kill(entireProcessTree: true);

    public ValueTask DisposeAsync() => _children.DisposeAsync();

    private async Task UntilAsync(Func<JsonElement, bool> isRight, string what, CancellationToken cancellationToken)
    {
        try
        {
            await Eventually.SeeAsync(
                () => _cluster.AskAsync("mgr dump -f json", cancellationToken),
                map => isRight(JsonElement.Parse(map)),
                $"mgr.{Name} {what}",
                cancellationToken);
        }
        catch (TimeoutException error)
        {
            throw new TimeoutException($"{error.Message}\n--- mgr.{Name}\n{Log}", error);
        }
    }
}
