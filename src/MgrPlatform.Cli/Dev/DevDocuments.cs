using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;
using MgrPlatform.Manager.Hosting;

namespace MgrPlatform.Cli.Dev;

/// <summary>The prompt's <c>document</c> command, which shows the documents that modules read and can override them.</summary>
internal static class DevDocuments
{
    private const int MaxFileSize = 64 * 1024 * 1024;

    public static string Show(LocalCluster cluster, string name) => ManagerOf(cluster).FindDocument(name) is { } document
        ? Encoding.UTF8.GetString(JsonBytes.Write(JsonElement.Parse(document.Json.Span).WriteTo, isPretty: true).Span)
        : throw new CommandLineException($"unknown document '{name}'; try osd_map, osd_stats, df, fs_map, pg_summary or health");

    public static string Pin(LocalCluster cluster, string name, string file)
    {
        try
        {
            if (new FileInfo(file).Length is 0 or > MaxFileSize)
            {
                throw new CommandLineException($"{file} is empty or larger than 64 MiB");
            }

            var json = JsonElement.Parse(
                File.ReadAllText(file), new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
            Pin(cluster, name, JsonBytes.Write(json.WriteTo));
            return $"modules read {file} as '{name}', until 'mgr fail'";
        }
        catch (Exception error) when (error is JsonException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandLineException($"{file} cannot be read as JSON: {error.Message}");
        }
    }

    public static void Pin(LocalCluster cluster, string name, ReadOnlyMemory<byte> json)
    {
        var manager = ManagerOf(cluster);
        var backend = manager.Backend ?? throw NoManager();
        cluster.Replay.MarkSupplied(name);
        backend.PinDocument(name, json, manager.FindDocument(name)?.Version ?? 0);
    }

    private static ManagerDaemon ManagerOf(LocalCluster cluster) => cluster.Managers.Active ?? throw NoManager();

    private static CommandLineException NoManager() => new("no manager in this process is active");
}
