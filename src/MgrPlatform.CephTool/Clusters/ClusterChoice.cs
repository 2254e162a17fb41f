using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>
/// The cluster that a subcommand uses. An option such as <c>-c</c> comes first, then the dev cluster of the working directory, then
/// <c>CEPH_CONF</c> and Ceph's default paths. The working directory is ignored when the program is started as <c>ceph</c>, and in
/// the command of <c>mgrp guard</c>.
/// </summary>
/// <param name="Connection">Null unless the cluster is reached through its monitors, as a running dev cluster with a ceph.conf is.</param>
/// <param name="Directory">That of the dev cluster or sidecar, if one was chosen. It may not be running.</param>
internal sealed record ClusterChoice(ConnectionArguments? Connection, ClusterDirectory? Directory = null)
{
    private const string DefaultConf = "the default ceph.conf";

    /// <param name="notes">Receives a line that names the choice, if there was another candidate.</param>
    /// <param name="needsMonitors">A sidecar in the working directory is not a candidate.</param>
    public static ClusterChoice Make(CephArguments arguments, TextWriter notes, bool needsMonitors = false)
    {
        var connection = arguments.Connection;
        if (arguments.AdminSocket is not null)
        {
            return new ClusterChoice(Connection: null);
        }

        if (arguments.Directory is { } named)
        {
            return Of(new ClusterDirectory(Path.GetFullPath(named)), connection);
        }

        if (connection.NamesMonitors || ProgramName.IsCephs || ClusterEnvironment.IsInherited)
        {
            return new ClusterChoice(connection);
        }

        var directories = ClusterDirectory.FindAll(Environment.CurrentDirectory);
        directories.RemoveAll(directory => needsMonitors && directory.IsSidecar);
        var configured = FindConfigured(connection);
        var choice = Choose(directories.FirstOrDefault(), connection, configured is not null);
        if (configured is not null)
        {
            choice.RefuseDoubtful(arguments, configured, needsMonitors);
        }

        choice.Announce(directories.FindAll(static directory => directory.IsUsed), configured, notes);
        return choice;
    }

    /// <summary>For a command that needs a ceph.conf. Without any configuration, DNS may still have the monitors.</summary>
    /// <exception cref="CommandLineException">The choice is a socket, a sidecar or a stopped dev cluster.</exception>
    public ConnectionArguments RequireConnection(CephArguments arguments)
    {
        var named = arguments.Directory ?? arguments.AdminSocket;
        if (Connection is not null || (named is null && Directory is not { IsUsed: true }))
        {
            return Connection ?? arguments.Connection;
        }

        var path = named ?? Directory!.Shown(Environment.CurrentDirectory);
        var message = Directory is { IsSidecar: true }
            ? $"{path} belongs to a sidecar; send it commands with 'mgrp ceph --dir {ShellWords.Quote(path)}'"
            : $"{path} is not a running dev cluster; name a cluster's configuration file with -c";
        throw new CommandLineException(message, named is null ? ExitCode.Failure : ExitCode.Usage);
    }

    private static ClusterChoice Of(ClusterDirectory directory, ConnectionArguments connection) =>
        ClusterFile.TryRead(directory) is { Conf: { } conf } file && file.IsRunning()
            ? new ClusterChoice(connection.ForDevCluster(conf), directory)
            : new ClusterChoice(Connection: null, directory);

    private static ClusterChoice Choose(ClusterDirectory? directory, ConnectionArguments connection, bool isConfigured)
    {
        var dev = directory is null ? new ClusterChoice(Connection: null) : Of(directory, connection);

        // The user may not know that a dev cluster or a sidecar has stopped, so no other cluster takes its place. Options such as --id
        // are for a dev cluster too, but never for a sidecar's socket.
        if (directory is { IsUsed: true } && !(directory.IsSidecar && connection.NamesCluster))
        {
            return dev;
        }

        var hasArguments = Environment.GetEnvironmentVariable("CEPH_ARGS") is { Length: > 0 };
        return isConfigured || hasArguments || connection.NamesCluster ? new ClusterChoice(connection) : dev;
    }

    /// <returns>The file or the variable from which Ceph's own tools would take the monitors, or null.</returns>
    private static string? FindConfigured(ConnectionArguments connection)
    {
        if (connection.Overrides.ContainsKey("mon_host"))
        {
            return CephCommandLine.Variable;
        }

        if ((connection.Conf ?? Environment.GetEnvironmentVariable("CEPH_CONF")) is { Length: > 0 } named)
        {
            return named;
        }

        try
        {
            return CephConfiguration.Load(ClusterConfiguration.Source(connection)).Path is { Length: > 0 } found ? found : null;
        }
        catch (ClientException)
        {
            return DefaultConf; // It exists. Its error is reported if it is chosen.
        }
    }

    private static bool IsRunning(ClusterDirectory directory) => ClusterFile.TryRead(directory)?.IsRunning() ?? directory.HasSocket;

    // CEPH_CONF often names the dev cluster itself, for Ceph's own tools.
    private static bool IsConfigured(ClusterDirectory directory, string? configured) =>
        configured is not (null or CephCommandLine.Variable or DefaultConf)
        && directory.FullPath == Path.GetDirectoryName(Path.GetFullPath(configured));

    private static string Describe(ClusterDirectory directory)
    {
        var kind = directory.IsSidecar ? "sidecar" : "dev cluster";
        return $"the {(IsRunning(directory) ? "" : "stopped ")}{kind} in {directory.Shown(Environment.CurrentDirectory)}";
    }

    /// <exception cref="CommandLineException">The user may mean another cluster, and a mistake would lead to a wrong change.</exception>
    private void RefuseDoubtful(CephArguments arguments, string configured, bool needsMonitors)
    {
        var here = Environment.CurrentDirectory;
        var option = configured switch
        {
            CephCommandLine.Variable => $"-m {ShellWords.Quote(arguments.Connection.Overrides["mon_host"])}",
            DefaultConf => "-c FILE",
            _ => $"-c {ShellWords.Quote(configured)}",
        };
        if (arguments.AsksForVerdict && Directory is { IsSidecar: false } dev && IsRunning(dev) && !IsConfigured(dev, configured))
        {
            throw new CommandLineException(
                $"the verdict could be about {Describe(dev)} or about the cluster of {configured}; "
                    + $"choose one with --dir {ShellWords.Quote(dev.Shown(here))} or {option}",
                ExitCode.Failure);
        }

        var mayLeadToChange = !needsMonitors || arguments.AsksForVerdict || arguments.ValuesOf("act").Any();
        if (Directory is null && mayLeadToChange && ModuleDevMarker.FindAll(here) is [var (folder, _), ..] markers)
        {
            throw new CommandLineException(
                $"the cluster of 'mgrp module dev' in {(folder == here ? "this directory" : folder)} has stopped; "
                    + $"to use the cluster of {configured} instead, name it with {option}, "
                    + $"or delete {string.Join(" and ", markers.Select(static found => found.Marker))}",
                ExitCode.Failure);
        }
    }

    private void Announce(List<ClusterDirectory> directories, string? configured, TextWriter notes)
    {
        var configuredDev = directories.Find(directory => IsConfigured(directory, configured));
        var ofConfiguration = configuredDev is null ? $"the cluster of {configured ?? "Ceph's defaults"}" : Describe(configuredDev);
        var chosen = Directory is null ? ofConfiguration : Describe(Directory);
        var candidates = directories.Select(Describe).Concat(configured is null ? [] : [ofConfiguration]);
        if (candidates.Except([chosen]).ToList() is { Count: > 0 } others)
        {
            notes.WriteLine($"mgrp: using {chosen}, not {string.Join(" or ", others)}; choose with -c or --dir");
        }
    }
}
