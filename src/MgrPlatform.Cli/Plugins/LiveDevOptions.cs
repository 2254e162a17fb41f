using System.CommandLine;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The options with which <c>mgrp module dev</c> uses an existing cluster.</summary>
internal sealed class LiveDevOptions
{
    private static readonly string[] DevClusterOptions = ["--dir", "--from", "--osds", "--pgs", "--db-size", "--backfill-speed", "--hold"];

    private readonly ConnectionOptions _connection = new("Use the cluster of this ceph.conf, in observe mode, instead of a dev cluster")
    {
        HasOwnDirectory = true,
    };

    private readonly Option<bool> _act = new("--act") { Description = "With --conf, send the module's changes to the cluster" };
    private readonly Option<string> _record = Recording.CreateOption();
    private readonly Option<string[]> _keep = Recording.CreateKeepOption();

    public void AddTo(Command command)
    {
        _connection.AddTo(command);
        command.Options.Add(_act);
        command.Options.Add(_record);
        command.Options.Add(_keep);
    }

    /// <returns>Null if the command line names no cluster.</returns>
    /// <exception cref="CommandLineException">The options contradict each other.</exception>
    public LiveDevSession? CreateSession(ParseResult parsed, Plugin plugin, OtherModules others, DevOptions options)
    {
        string? FindGiven(params string[] names) =>
            Array.Find(names, name => parsed.GetResult(name) is System.CommandLine.Parsing.OptionResult { Implicit: false });
        if (FindGiven("--conf", "--cluster", "--mon-host") is not { } selector)
        {
            return FindGiven("--act", "--record", "--keep-reply", "--id", "--name", "--keyring") is { } given
                ? throw new CommandLineException($"{given} needs an existing cluster; add -c with the path of its ceph.conf")
                : null;
        }

        // An unset shell variable must not select the default cluster.
        if (parsed.GetValue<string>(selector) is "")
        {
            throw new CommandLineException($"{selector} must not be empty");
        }

        return FindGiven(DevClusterOptions) is { } other
            ? throw new CommandLineException($"{other} is for a dev cluster, so it cannot be combined with {selector}")
            : new LiveDevSession(plugin, options, _connection.ToArguments(parsed), parsed.GetValue(_act), parsed.GetValue(_record))
            {
                KeptReplies = parsed.GetValue(_keep) ?? [],
                Others = others.Plugins,
            };
    }
}
