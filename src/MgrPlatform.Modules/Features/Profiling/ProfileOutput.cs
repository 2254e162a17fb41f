using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using static System.FormattableString;

namespace MgrPlatform.Modules.Features.Profiling;

/// <summary>The output formats of <c>module profile</c>.</summary>
internal static class ProfileOutput
{
    private const int TableRows = 15;
    private const int MaxCollapsedLength = 8 << 20;

    public static CommandResult Text(ProfileReport report)
    {
        var text = report.Kind switch
        {
            ProfileKind.Stacks => StacksText(report),
            ProfileKind.Cpu => CpuText(report),
            _ => MemoryText(report),
        };
        return CommandResult.Success(text, NoteOf(report));
    }

    /// <summary>The input of flame graph tools: on each line a stack, outermost call first, and its value.</summary>
    public static CommandResult Collapsed(ProfileReport report)
    {
        var text = new StringBuilder();
        foreach (var sample in report.Profile.Samples.OrderByDescending(static sample => sample.Value))
        {
            if (text.Length > MaxCollapsedLength)
            {
                return CommandResult.Success(text.ToString(), $"The smallest samples were left out. {NoteOf(report)}".TrimEnd());
            }

            var frames = sample.Stack.Append(sample.Thread).Where(static frame => frame.Length > 0).DefaultIfEmpty("(unknown)").Reverse();
            text.AppendJoin(';', frames.Select(static frame => frame.Replace(';', ','))).Append(' ').Append(sample.Value).Append('\n');
        }

        return CommandResult.Success(text.ToString(), NoteOf(report));
    }

    public static CommandResult Json(ProfileReport report, string format)
    {
        var json = new JsonObject { ["module"] = report.Module, ["kind"] = report.Kind.ToString().ToLowerInvariant() };
        if (report.Kind == ProfileKind.Stacks)
        {
            json["calls"] = List(report.Calls, static call => new JsonObject { ["name"] = call.Name, ["seconds"] = Seconds(call.Age) });
            json["threads"] = List(report.Profile.Samples, static sample => new JsonObject
            {
                ["name"] = sample.Thread,
                ["stack"] = List(sample.Stack, static frame => frame),
            });
            return CommandOutput.Json(json, format);
        }

        json["seconds"] = Seconds(report.Elapsed);
        json["truncated"] = report.Profile.IsTruncated;
        json["note"] = NoteOf(report);
        json["cpu_seconds"] = report.ProcessCpuTime?.TotalSeconds;
        json["rss_bytes"] = report.ResidentBytes;
        json["unit"] = report.Kind == ProfileKind.Cpu ? "microseconds" : "bytes";
        json["total"] = report.Total;
        json["locations"] = List(report.RankLocations(), static location => new JsonObject
        {
            ["name"] = location.Name,
            ["self"] = location.Self,
            ["total"] = location.Total,
            ["objects"] = location.Objects,
            ["caller"] = location.Caller,
        });
        return CommandOutput.Json(json, format);
    }

    private static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonNode> convert) => new([.. items.Select(convert)]);

    private static double Seconds(TimeSpan time) => Math.Round(time.TotalSeconds, 1);

    private static string NoteOf(ProfileReport report) => report switch
    {
        { Profile.IsTruncated: true } => $"The profile ended early to limit the profiler's own memory. {report.Profile.Note}".TrimEnd(),
        { Kind: ProfileKind.Cpu, ProcessCpuTime: { } used } when used - TimeSpan.FromMicroseconds(report.Total) > report.Elapsed / 2 =>
            $"The samples miss much of the CPU time, which native code may have used. Try 'ceph module profile {report.Module} stacks'.",
        _ => "",
    };

    private static string StacksText(ProfileReport report)
    {
        var calls = string.Concat(report.Calls.Select(static call => Invariant($"In progress for {Seconds(call.Age)} s: {call.Name}\n")));
        return string.Join('\n', report.Profile.DescribeThreads().Prepend(calls).Where(static text => text.Length > 0));
    }

    private static string CpuText(ProfileReport report)
    {
        var total = report.Total;
        var process = report.ProcessCpuTime is { } used
            ? Invariant($" The process used {used.TotalSeconds:0.00} s of CPU time, including the profiler.")
            : "";
        var summary = Invariant($"Sampled {total / 1e6:0.00} s of work in {Seconds(report.Elapsed)} s.{process}");
        return WithTable(summary, report, ["SELF", "TOTAL", "LOCATION"], row => [Share(row.Self), Share(row.Total), row.Name]);

        string Share(long value) => Invariant($"{100.0 * value / total:0.0}%");
    }

    private static string MemoryText(ProfileReport report)
    {
        var process = report.ResidentBytes is { } bytes ? $" The process has {CellText.Bytes(bytes)}." : "";
        var summary = Invariant($"{CellText.Bytes(report.Total)} were allocated in {Seconds(report.Elapsed)} s and are still in use.");
        return WithTable(
            summary + process, report, ["SIZE", "OBJECTS", "LOCATION OR TYPE"],
            static row => [CellText.Bytes(row.Self), Invariant($"{row.Objects}"), row.Name]);
    }

    /// <summary>Leaves out the columns that this runtime does not fill.</summary>
    private static string WithTable(string summary, ProfileReport report, string[] titles, Func<ProfileReport.Location, string[]> cellsOf)
    {
        var rows = report.RankLocations().Take(TableRows).Select(row => (string[])[.. cellsOf(row), row.Caller ?? ""]).ToList();
        if (rows.Count == 0)
        {
            return summary + '\n';
        }

        var filled = Enumerable.Range(0, rows[0].Length).Where(column => rows.Exists(row => row[column].Length > 0)).ToArray();
        rows.Insert(0, [.. titles, "MAIN CALLER"]);
        return $"{summary}\n\n{CommandOutput.Table(rows.ConvertAll(row => Array.ConvertAll(filled, column => row[column])))}";
    }
}
