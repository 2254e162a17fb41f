using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.TestKit.Sdk;

public sealed record SentCommand(CephTarget Target, JsonObject Command)
{
    public string Prefix => (string?)Command["prefix"] ?? "";
}
