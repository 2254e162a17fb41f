using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The step of mgrp's own build that writes the <see cref="RecordedDeclarations"/>.</summary>
internal static class DeclarationRecorder
{
    public const string Hidden = "__declarations";

    /// <summary>Loads the bundled modules whose files or SDK have changed since the file was written, and updates it.</summary>
    public static async Task<int> RecordAsync(string file, CancellationToken cancellationToken)
    {
        var recorded = RecordedDeclarations.Read(file);
        Dictionary<PluginLanguage, string> sdks = [];
        List<(Plugin Plugin, string Files, string Sdk)> outdated = [];
        foreach (var plugin in PluginCatalog.Scan([PluginCatalog.BundledPath]).Values)
        {
            if (!sdks.TryGetValue(plugin.Language, out var sdk))
            {
                sdks[plugin.Language] = sdk = RecordedDeclarations.FingerprintOf(SdkDirectory.Of($"{plugin.Language}".ToLowerInvariant()));
            }

            if (RecordedDeclarations.FingerprintOf(plugin.Folder) is var files && !recorded.Has(plugin.Name, files, sdk))
            {
                recorded.Remove(plugin.Name);
                outdated.Add((plugin, files, sdk));
            }
        }

        if (outdated.Count > 0)
        {
            await LoadAsync(outdated, recorded, cancellationToken);
            await File.WriteAllBytesAsync(file, recorded.ToJson(), cancellationToken);
        }

        return ExitCode.Success;
    }

    /// <summary>Checks an installation, which may be for another architecture.</summary>
    /// <exception cref="CommandLineException">A bundled module has no record for its files.</exception>
    public static int Verify(string installation)
    {
        var file = Path.Combine(installation, "sdk", RecordedDeclarations.FileName);
        var recorded = RecordedDeclarations.Read(file);
        string[] missing =
        [
            .. from folder in new DirectoryInfo(Path.Combine(installation, "plugins")).GetDirectories()
               where !recorded.Has(folder.Name, RecordedDeclarations.FingerprintOf(folder.FullName))
               select folder.Name,
        ];
        return missing.Length == 0
            ? ExitCode.Success
            : throw new CommandLineException($"{file} lacks the current declarations of {string.Join(", ", missing)}", ExitCode.Failure);
    }

    private static async Task LoadAsync(
        List<(Plugin Plugin, string Files, string Sdk)> modules, RecordedDeclarations recorded, CancellationToken cancellationToken)
    {
        var scratch = TemporaryDirectory.Create("mgrp-record-");
        try
        {
            var host = new ModuleHostOptions
            {
                PluginPaths = [.. modules.Select(static module => module.Plugin.Folder)],
                HasWorkingCopies = true,
                StateDirectory = scratch.FullName,
                SdkDirectory = SdkDirectory.FullPath,
                ScanInterval = TimeSpan.Zero,
            };
            await using var sidecar = await SidecarHost.StartAsync(
                new QuorumProbe([], IsFromMonMap: false), new SidecarOptions(host, StoreDirectory: null), NullLoggerFactory.Instance,
                cancellationToken);
            foreach (var (plugin, files, sdk) in modules)
            {
                var loaded = await sidecar.Modules.DescribeAsync(plugin.Name, cancellationToken);
                if (loaded.Declarations.AreFromRunner)
                {
                    recorded.Set(plugin.Name, files, sdk, loaded.Declarations);
                }
                else
                {
                    Console.WriteLine($"'mgrp module dev' will start more slowly, because {plugin.Name} does not load: {loaded.Problem}");
                }
            }
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }
}
