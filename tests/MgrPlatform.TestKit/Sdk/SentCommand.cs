using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.TestKit.Sdk;

public sealed record SentCommand(CephTarget Target, JsonObject Command)
{
    /// <summary>The HTTP client that the command names, as JSON. The host removes it from the command.</summary>
    public string? Caller { get; init; }

    public string Prefix => (string?)Command["prefix"] ?? "";
}
