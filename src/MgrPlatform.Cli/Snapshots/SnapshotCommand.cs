using System.CommandLine;
using MgrPlatform.Client;
using MgrPlatform.Snapshots;

namespace MgrPlatform.Cli.Snapshots;

/// <summary><c>mgrp snapshot</c>. All messages go to standard error, because the snapshot itself may go to standard output.</summary>
internal static class SnapshotCommand
{
    private const int MaxTimeout = 3600;

    public static Command Create()
    {
        var output = new Option<string>("--output", "-o")
        {
            Description = "The file to write, or - for standard output",
            HelpName = "file",
            Required = true,
        };
        var anonymize = new Option<bool>("--anonymize") { Description = "Replace names, addresses, serial numbers and the fsid" };
        var modules = new Option<string[]>("--module-options")
        {
            Description = "Also save this module's options, except those that look like secrets; can be repeated",
            HelpName = "module",
        };
        var timeout = new Option<int>("--timeout")
        {
            Description = "How long to wait for each reply of the cluster",
            HelpName = "seconds",
            DefaultValueFactory = static _ => 60,
        };
        var connection = new ConnectionOptions();
        var command = new Command("snapshot", "Save a cluster's maps and statistics, without secrets, for a replica or a unit test")
        {
            output, anonymize, modules,
        };
        connection.AddTo(command);
        command.Add(timeout);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var seconds = parsed.GetValue(timeout);
            if (seconds is < 1 or > MaxTimeout)
            {
                throw new CommandLineException($"--timeout must be between 1 and {MaxTimeout} seconds, not {seconds}");
            }

            var request = new Request(
                parsed.GetRequiredValue(output),
                connection.ToArguments(parsed),
                TimeSpan.FromSeconds(seconds),
                parsed.GetValue(anonymize),
                parsed.GetValue(modules) ?? []);
            if (request is { Anonymize: true, Modules.Length: > 0 })
            {
                throw new CommandLineException("a module's options cannot be anonymized; omit --module-options or --anonymize");
            }

            try
            {
                var waits = WaitIndicator.Install();
                await RunAsync(request, waits, parsed.InvocationConfiguration.Error, cancellationToken);
                return ExitCode.Success;
            }
            catch (Exception error) when (error is ClientException or SnapshotException)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
        });
        return command;
    }

    private static async Task RunAsync(Request request, WaitIndicator waits, TextWriter log, CancellationToken cancellationToken)
    {
        using var output = new SnapshotOutput(request.Path);
        var captured = await CaptureAsync(request, waits, log.WriteLine, cancellationToken);
        log.WriteLine(request.Anonymize ? "Anonymizing and compressing" : "Compressing");
        var content = SnapshotContent.Of(captured, request.Anonymize, request.Modules);
        using var archive = new MemoryStream();
        SnapshotWriter.Write(archive, content.Snapshot, content.Documents);
        cancellationToken.ThrowIfCancellationRequested();
        output.Write(archive);

        var name = request.Path == SnapshotOutput.StandardOutput ? "the snapshot" : request.Path;
        PrintSummary(name, archive.Length, content.Snapshot, log);
    }

    public static void PrintSummary(string name, long bytes, ClusterSnapshot snapshot, TextWriter log)
    {
        var replies = snapshot.Replies?.Count(static reply => !reply.Withheld) is { } count ? $", {Count(count, "recorded command")}" : "";
        var documents = snapshot.RecordedDocuments.Count is > 0 and var versions ? $", {Count(versions, "recorded document")}" : "";
        log.WriteLine($"Wrote {name} ({(bytes + 1023) / 1024} KiB): {Describe(snapshot)}{replies}{documents}");
        foreach (var omission in snapshot.Omissions)
        {
            log.WriteLine($"  {omission}");
        }
    }

    private static async Task<CapturedCluster> CaptureAsync(
        Request request, WaitIndicator waits, Action<string> progress, CancellationToken cancellationToken)
    {
        await using var client = await waits.ForAsync(
            "the monitors", () => ClusterConnector.ConnectAsync(request.Connection, request.Timeout, cancellationToken));
        progress($"Connected to cluster {client.Monitors.Maps.MonMap?.Fsid} as {client.Monitors.Name}");
        using var wait = waits.Begin("the cluster's maps and statistics");
        return await new ClusterCapture(client, request.Timeout, progress).ReadAsync(cancellationToken);
    }

    private static string Describe(ClusterSnapshot snapshot)
    {
        var map = snapshot.OsdMap;
        var osds = Enumerable.Range(0, map.Client.MaxOsd).Count(map.Exists);
        var pgs = map.Client.Pools.Values.Sum(static pool => (long)pool.PgCount);
        return $"OSD map epoch {map.Epoch}, {Count(osds, "OSD")}, {Count(map.Client.Pools.Count, "pool")}, {Count(pgs, "PG")}";
    }

    private static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    /// <param name="Connection">The options as <c>mgrp ceph</c> takes them.</param>
    private sealed record Request(string Path, string[] Connection, TimeSpan Timeout, bool Anonymize, string[] Modules);
}
