using System.CommandLine;
using MgrPlatform.Client;
using MgrPlatform.Snapshots;

namespace MgrPlatform.Cli.Snapshots;

/// <summary>The file of <c>--record</c>: a snapshot from before the module starts, and the replies that the module then gets.</summary>
internal sealed class Recording(string path, SnapshotContent content, ReplyRecorder recorder, bool mayHaveSecrets)
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(60);

    public ReplyRecorder Recorder => recorder;

    public static Option<string> CreateOption() => new("--record")
    {
        Description = "Save a snapshot with the replies that the module gets, without secrets, for tests and --from", HelpName = "file",
    };

    public static Option<string[]> CreateKeepOption() => new("--keep-reply")
    {
        Description = "With --record, keep this command's reply or this document even if it could hold a secret", HelpName = "name",
    };

    /// <param name="chosen">The values of <c>--keep-reply</c>.</param>
    /// <param name="connect">The snapshot needs its own connection, because its subscriptions would take maps from the host.</param>
    /// <param name="module">Null for all modules.</param>
    /// <returns>Null without a path.</returns>
    public static async Task<Recording?> StartAsync(
        string? path, string[] chosen, Func<Task<ClusterClient>> connect, string? module, CancellationToken cancellationToken)
    {
        if (path is null)
        {
            return chosen.Length == 0 ? null : throw new CommandLineException("--keep-reply needs --record");
        }

        if (path == SnapshotOutput.StandardOutput)
        {
            throw new CommandLineException("--record needs a file name, because the module's output goes to standard output");
        }

        new OutputFile(path).Dispose(); // A bad path fails now, and not at the end of the session.
        await using var client = await connect();
        var capture = new ClusterCapture(client, ReplyTimeout, static line => Console.Error.WriteLine($"mgrp: {line}"));
        var cluster = await capture.ReadAsync(cancellationToken);
        return new Recording(
            path, SnapshotContent.Of(cluster, anonymize: false), new ReplyRecorder(cluster, module, chosen), chosen.Length > 0);
    }

    /// <summary>Writes the file. This needs no connection to the cluster.</summary>
    public void Save()
    {
        var snapshot = recorder.AddTo(content.Snapshot);
        using var archive = new MemoryStream();
        SnapshotWriter.Write(archive, snapshot, content.Documents);
        using var output = new OutputFile(path);
        output.Write(archive.GetBuffer().AsMemory(0, (int)archive.Length), isPrivate: mayHaveSecrets);
        SnapshotCommand.PrintSummary(path, archive.Length, snapshot, Console.Error);
    }
}
