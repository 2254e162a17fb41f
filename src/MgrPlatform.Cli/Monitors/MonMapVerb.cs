using System.CommandLine;
using System.Globalization;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon map</c>: by which monmap a stopped monitor goes, and how it goes on without those that are lost.</summary>
internal static class MonMapVerb
{
    public static Command Create()
    {
        var data = new Option<string>("--data") { Description = "The folder of a monitor that does not run", Required = true };
        var keep = new Option<string[]>("--keep")
        {
            Description = "The monitors that are left; all others go out of the map, and what they alone knew is lost",
            AllowMultipleArgumentsPerToken = true,
            HelpName = "name",
        };
        var from = new Option<string?>("--from", "--inject-monmap")
        {
            Description = "Take members and addresses from this file, written by --keep, by 'ceph mon getmap' or by monmaptool",
            HelpName = "file",
        };
        var to = new Option<string?>("--extract-monmap") { Description = "Write the map to a file, for monmaptool", HelpName = "file" };
        var command = new Command("map", "Show the monitors that a stopped one knows, or go on without those that are lost")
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
            throw new CommandLineException("write --keep or --from, not both");
        }

        try
        {
            using var monitor = StoppedMonitor.Open(new MonitorDirectory(data));
            var lost = monitor.Map.Ranks.Except(keep).ToList();
            var now = UTime.From(DateTimeOffset.UtcNow);
            var old = keep.Length > 0 ? monitor.Keep(keep, now)
                : from is not null ? monitor.Replace(File.ReadAllBytes(from), now)
                : null;
            if (to is not null)
            {
                File.WriteAllBytes(to, WireWriter.Encode(monitor.Map));
            }

            Show(monitor, output);
            if (old is not null)
            {
                if (keep.Length > 0 && lost.Count > 0)
                {
                    var names = string.Join(", ", lost.Select(static name => $"mon.{name}"));
                    output.WriteLine($"Out of the map: {names}. What they agreed on after change {monitor.LastChange} is lost.");
                    output.WriteLine(
                        "Never start them again with their old stores: delete those, and add new monitors with 'mon add' and mkfs.");
                }

                output.WriteLine($"To take it back, before the monitor is started: mgrp mon map --data {data} --from {old}");
                output.WriteLine($"To go on: mgrp mon run --data {data} --id NAME");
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
            $"newest change known here: {monitor.LastChange}, store last written {monitor.Written.UtcDateTime:yyyy-MM-ddTHH:mm:ssZ}"));
    }
}
