using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.CephTool;

/// <summary>The file <c>cluster.json</c>, which describes a running dev cluster to other programs.</summary>
/// <param name="Socket">The admin socket's absolute path.</param>
/// <param name="ProcessId">The process that runs the cluster.</param>
/// <param name="Version">The version of <c>mgrp</c> that runs the cluster.</param>
/// <param name="Conf">The absolute path of the cluster's ceph.conf; null if Ceph clients cannot connect to the cluster.</param>
public sealed record ClusterFile(string Socket, int ProcessId, string Version, string? Conf = null)
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>The process's start time, which detects a reused PID. Null in a file that an older <c>mgrp</c> wrote.</summary>
    private long? Started { get; init; }

    public void Write(ClusterDirectory directory)
    {
        var json = new JsonObject
        {
            ["socket"] = Socket, ["pid"] = ProcessId, ["started"] = StartOf(ProcessId), ["version"] = Version, ["conf"] = Conf,
        };
        var temporary = directory.ClusterFile + ".new";
        File.WriteAllText(temporary, json.ToJsonString(Indented) + "\n");
        File.Move(temporary, directory.ClusterFile, overwrite: true); // The rename is atomic, so readers never see a partial file.
    }

    /// <summary>Writes the file. Disposing the result deletes it.</summary>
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
            return null; // The file is missing, unreadable or malformed.
        }
    }

    /// <summary>Whether the process that wrote the file is still running. A killed process leaves its file behind.</summary>
    public bool IsRunning() => StartOf(ProcessId) is { } started && started == (Started ?? started);

    public static void Delete(ClusterDirectory directory) => File.Delete(directory.ClusterFile);

    /// <summary>
    /// Returns a process's start time in clock ticks since boot, which changes to the system clock do not affect. Returns null if
    /// there is no such process.
    /// </summary>
    private static long? StartOf(int processId)
    {
        try
        {
            // The start time is field 22. Count from the last ')', because the process name in field 2 may contain any character.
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
