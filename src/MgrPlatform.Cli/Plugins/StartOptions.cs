using System.CommandLine;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Catalog;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The options of every subcommand that loads one plugin.</summary>
internal sealed class StartOptions
{
    private readonly Option<string[]> _given = GivenOption.CreateFlag();

    public RunOptions Run { get; } = new();

    public void AddTo(Command command)
    {
        command.Options.Add(_given);
        Run.AddInterpreters(command);
    }

    public GivenOption[] GivenIn(ParseResult parsed) => [.. (parsed.GetValue(_given) ?? []).Select(GivenOption.Parse)];

    /// <summary>Options for a dev cluster that runs only this plugin. The caller supplies the directory.</summary>
    public DevOptions ClusterFor(ParseResult parsed, Plugin plugin) =>
        new("", 1, 1, null, [plugin.Folder], Run.PythonOf(parsed), Run.NodeOf(parsed), LogLevel.Information) { HasBundledModules = false };
}
