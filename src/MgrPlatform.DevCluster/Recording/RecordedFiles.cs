using System.Text.Json.Nodes;

namespace MgrPlatform.DevCluster.Recording;

/// <summary>The files of <c>Recordings/</c>, which are embedded in the assembly.</summary>
internal static class RecordedFiles
{
    /// <summary>The directory of the files that all recorded moments share.</summary>
    public const string Cluster = "cluster";

    /// <summary>The moment that is played.</summary>
    public const string Healthy = "m1_healthy_load";

    public const string Later = "m2_osd2_down_degraded";

    public static bool Exists(string folder, string file) =>
        typeof(RecordedFiles).Assembly.GetManifestResourceInfo($"{folder}/{file}") is not null;

    public static string Text(string folder, string file)
    {
        using var reader = new StreamReader(Open(folder, file));
        return reader.ReadToEnd();
    }

    public static JsonNode Json(string folder, string name)
    {
        using var stream = Open(folder, name + ".json");
        return JsonNode.Parse(stream)!;
    }

    private static Stream Open(string folder, string file) =>
        typeof(RecordedFiles).Assembly.GetManifestResourceStream($"{folder}/{file}")
        ?? throw new FileNotFoundException($"the recording has no {folder}/{file}");
}
