using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Replies;

/// <summary>Compares a reply with its file in tests/assets/replies. With MGRP_REWRITE_REPLIES=1, it rewrites the file first.</summary>
internal static partial class GoldenReply
{
    /// <summary>Numbers that depend on the run or the machine.</summary>
    private static readonly string[] Measurements =
    [
        "pid", "cpu_percent", "cpu_seconds", "rss_bytes", "pss_bytes", "data_bytes", "latency_p50_ms", "latency_p99_ms", "runs",
        "landlock_abi", "memory_mib",
    ];

    /// <param name="folder">The host's temporary directory, which the file has as <c>/DIR</c>.</param>
    public static void Check(string file, string reply, string folder)
    {
        var text = Time().Replace(reply.Replace(folder, "/DIR", StringComparison.Ordinal), "2000-01-01T00:00:00.0000000+00:00");
        text = Checksum().Replace(text, "CHECKSUM");
        if (file.EndsWith(".json", StringComparison.Ordinal))
        {
            var json = JsonNode.Parse(text)!;
            Mask(json);
            text = Encoding.UTF8.GetString(JsonBytes.Write(writer => json.WriteTo(writer), isPretty: true).Span);
        }

        var path = RepositoryFolder.File($"tests/assets/replies/{file}");
        if (Environment.GetEnvironmentVariable("MGRP_REWRITE_REPLIES") == "1")
        {
            File.WriteAllText(path, text + "\n");
        }

        Assert.Equal(File.ReadAllText(path), text + "\n");
    }

    /// <summary>Replaces values, but keeps every member, its position and its type.</summary>
    private static void Mask(JsonNode? node)
    {
        if (node is JsonArray items)
        {
            items.ToList().ForEach(Mask);
        }

        if (node is not JsonObject members)
        {
            return;
        }

        foreach (var (name, value) in members.ToList())
        {
            if (Measurements.Contains(name) && value?.GetValue<double>() is not null)
            {
                members[name] = 1;
            }

            Mask(value);
        }

        // What a sandbox enforces depends on the kernel.
        if ((bool?)members["confined"] == true)
        {
            Assert.Matches("^(partly )?enforced ", (string?)members["summary"]);
            Assert.Contains("secret Ceph options", members["enforced"]!.AsArray().GetValues<string>());
            members["summary"] = "enforced";
            members["enforced"]!.AsArray().Clear();
            members["not_enforced"]!.AsArray().Clear();
        }
    }

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{7}\+00:00")]
    private static partial Regex Time();

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Checksum();
}
