using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.CephTool;

/// <summary><c>cluster.json</c>: what other programs need to know of a running dev cluster.</summary>
/// <param name="Socket">The admin socket's absolute path.</param>
/// <param name="ProcessId">The process that runs the cluster.</param>
/// <param name="Version">Of <c>mgrp</c>.</param>
/// <param name="Conf">The absolute path of its ceph.conf; null for a cluster that no client of Ceph can reach.</param>
public sealed record ClusterFile(string Socket, int ProcessId, string Version, string? Conf = null)
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Tells the process from a later one with its number. Null in the file of an older <c>mgrp</c>.</summary>
    private long? Started { get; init; }

    public void Write(ClusterDirectory directory)
    {
        var json = new JsonObject
        {
            ["socket"] = Socket, ["pid"] = ProcessId, ["started"] = StartOf(ProcessId), ["version"] = Version, ["conf"] = Conf,
        };
        var temporary = directory.ClusterFile + ".new";
        File.WriteAllText(temporary, json.ToJsonString(Indented) + "\n");
        File.Move(temporary, directory.ClusterFile, overwrite: true); // A reader sees the old one or the new one, whole.
    }

    /// <summary>Writes it; disposing of the result deletes it.</summary>
    public IDisposable Publish(ClusterDirectory directory)
    {
        Write(directory);
        return new Publication(directory);
    }

    public static ClusterFile? TryRead(ClusterDirectory directory)
    {
        try
        {
            using var json = JsonDocument.Parse(File.ReadAllBytes(directory.ClusterFile));
            var root = json.RootElement;
            return new ClusterFile(
                root.GetProperty("socket").GetString() ?? "",
                root.GetProperty("pid").GetInt32(),
                root.GetProperty("version").GetString() ?? "",
                root.TryGetProperty("conf", out var conf) ? conf.GetString() : null)
            {
                Started = root.TryGetProperty("started", out var started) && started.TryGetInt64(out var ticks) ? ticks : null,
            };
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null; // Not there, or being made: then nothing is known.
        }
    }

    /// <summary>Whether the process that wrote it still runs; one that was killed leaves its file behind.</summary>
    public bool IsRunning() => StartOf(ProcessId) is { } started && started == (Started ?? started);

    public static void Delete(ClusterDirectory directory) => File.Delete(directory.ClusterFile);

    /// <summary>In clock ticks since the boot, which no change of the time of day moves; null when there is no such process.</summary>
    private static long? StartOf(int processId)
    {
        try
        {
            // Field 22. The name in parentheses, field 2, may hold anything.
            var stat = File.ReadAllText($"/proc/{processId}/stat");
            return long.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[19], CultureInfo.InvariantCulture);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private sealed class Publication(ClusterDirectory directory) : IDisposable
    {
        public void Dispose() => Delete(directory);
    }
}
