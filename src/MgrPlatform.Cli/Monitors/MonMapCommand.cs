using System.CommandLine;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Monitors;

/// <summary>
/// <c>mgrp mon map</c>: prints or edits the monmap of a stopped monitor, for example to recover after other monitors are lost.
/// </summary>
internal static class MonMapCommand
{
    public static Command Create()
    {
        var data = new Option<string>("--data") { Description = "Data directory of a stopped monitor", Required = true };
        var keep = new Option<string[]>("--keep")
        {
            Description = "The surviving monitors; all others are removed from the monmap, and changes that only they had are lost",
            AllowMultipleArgumentsPerToken = true,
            HelpName = "name",
        };
        var from = new Option<string?>("--from", "--inject-monmap")
        {
            Description = "Read members and addresses from a monmap file written by --keep, 'ceph mon getmap' or monmaptool",
            HelpName = "file",
        };
        var to = new Option<string?>("--extract-monmap") { Description = "Write the monmap to a file for monmaptool", HelpName = "file" };
        var command = new Command("map", "Print or edit the monmap of a stopped monitor")
        {
            data, keep, from, to,
        };
        command.SetAction(parsed => Run(
            parsed.GetRequiredValue(data), parsed.GetValue(keep) ?? [], parsed.GetValue(from), parsed.GetValue(to),
            parsed.InvocationConfiguration.Output));
        return command;
    }

    internal static int Run(string data, string[] keep, string? from, string? to, TextWriter output)
    {
        if (keep.Length > 0 && from is not null)
        {
            throw new CommandLineException("use either --keep or --from, not both");
        }

        try
        {
            using var extracted = to is null ? null : new OutputFile(to);
            using var monitor = StoppedMonitor.Open(new MonitorDirectory(data));
            var lost = monitor.Map.Ranks.Except(keep).ToList();
            var now = UTime.From(DateTimeOffset.UtcNow);
            string? old = null;
            if (keep.Length > 0)
            {
                old = monitor.Keep(keep, now);
            }
            else if (from is not null)
            {
                old = monitor.Replace(File.ReadAllBytes(from), now);
            }

            extracted?.Write(WireWriter.Encode(monitor.Map));
            Show(monitor, output);
            if (old is not null)
            {
                if (keep.Length > 0 && lost.Count > 0)
                {
                    var names = string.Join(", ", lost.Select(static name => $"mon.{name}"));
                    output.WriteLine($"Removed from the monmap: {names}. What they committed after change {monitor.LastChange} is lost.");
                    output.WriteLine(
                        "Never start them with their old stores again. Delete the stores, and add new monitors with 'mon add' and mkfs.");
                }

                var undo = ShellWords.Join(["mgrp", "mon", "map", "--data", data, "--from", old]);
                output.WriteLine($"To undo this before the monitor starts: {undo}");
                output.WriteLine($"To start the monitor: mgrp mon run --data {ShellWords.Quote(data)} --id NAME");
            }
        }
        catch (Exception error) when (error is MonitorStoreException or IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }

        return ExitCode.Success;
    }

    private static void Show(StoppedMonitor monitor, TextWriter output)
    {
        output.WriteLine($"cluster {monitor.Map.Fsid}, monmap epoch {monitor.Map.Epoch}");
        for (var rank = 0; rank < monitor.Map.Ranks.Count; rank++)
        {
            var name = monitor.Map.Ranks[rank];
            output.WriteLine($"{rank}: {monitor.Map.Monitors[name].Addresses} mon.{name}");
        }

        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"last committed change: {monitor.LastChange}, store last written {monitor.Written.UtcDateTime:yyyy-MM-ddTHH:mm:ssZ}"));
    }
}
