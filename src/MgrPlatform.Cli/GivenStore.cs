using System.CommandLine;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli;

/// <summary>The export that <c>--store FILE</c> names. It is imported into a development host, never into an existing cluster.</summary>
internal sealed class GivenStore(string path, ReadOnlyMemory<byte> bytes, StoreExport export)
{
    public static Option<string> CreateFlag() => new("--store")
    {
        Description = "Start the module on the data from 'ceph module export', and run its migration if one is due", HelpName = "file",
    };

    /// <summary>Reads the file before anything is started, so that a mistake is reported at once.</summary>
    /// <returns>Null if no path is given.</returns>
    /// <exception cref="CommandLineException">The file cannot be read, or is not an export.</exception>
    public static GivenStore? Read(string? path)
    {
        if (path is null)
        {
            return null;
        }

        if (!File.Exists(path))
        {
            throw new CommandLineException($"--store '{path}' is not a file; create one with 'ceph module export NAME -o FILE'");
        }

        try
        {
            var bytes = ReadBounded(path);
            return bytes.IsEmpty
                ? throw new CommandLineException($"--store {path}: the file is empty; export the module's data again")
                : new GivenStore(path, bytes, StoreExport.Parse(bytes));
        }
        catch (Exception error) when (error is CommandException or IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException($"--store {path}: {error.Message}");
        }
    }

    /// <summary>A module is already running while it migrates its data, so its state does not tell the result.</summary>
    /// <returns>Why the module does not work, or null.</returns>
    public static async Task<string?> WaitForMigrationAsync(ModuleHost host, string module, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "module wait", ["module"] = module, ["seconds"] = 0 };
        var result = await host.ExecuteAsync(new CommandRequest(command, default, CommandCaller.Local), cancellationToken);
        return result.IsSuccess ? null : result.Status;
    }

    /// <exception cref="CommandLineException">The host has refused the data.</exception>
    public async Task ImportAsync(ModuleHost host, string module, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "module import", ["module"] = module };
        var result = await host.ExecuteAsync(new CommandRequest(command, bytes, CommandCaller.Local), cancellationToken);
        if (!result.IsSuccess)
        {
            throw new CommandLineException($"--store {path}: {result.Status}", ExitCode.Failure);
        }
    }

    /// <summary>What has happened to the data once the plugin works.</summary>
    public string Describe(Plugin plugin)
    {
        var (from, to) = (export.MigratingFrom ?? export.StoreVersion, plugin.Manifest?.StoreVersion ?? 1);
        var keys = export.Values.Count == 1 ? "1 key" : $"{export.Values.Count} keys";
        return from < to ? $"migrated {keys} from version {from} to {to}" : $"imported {keys} of version {from}; no migration was due";
    }

    /// <summary>The file may be a pipe, whose length is unknown. Reading stops above the limit of an export.</summary>
    private static ReadOnlyMemory<byte> ReadBounded(string path)
    {
        using var file = File.OpenRead(path);
        using var content = new MemoryStream();
        var buffer = new byte[64 * 1024];
        while (content.Length <= StoreExport.MaxBytes && file.Read(buffer) is > 0 and var count)
        {
            content.Write(buffer, 0, count);
        }

        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }
}
