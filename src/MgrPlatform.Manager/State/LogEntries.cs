using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.State;

/// <summary>Converts entries of the cluster log between Ceph's form and that of the modules.</summary>
internal static class LogEntries
{
    public static BackendEvent ToNotification(LogEntry entry) => new BackendEvent.Notified(NotifyTypes.ClusterLog, Describe(entry), 0);

    public static LogLevel LevelOf(ClusterLogEntry entry) => entry.Level switch
    {
        "debug" => LogLevel.Debug,
        "sec" => LogLevel.Security,
        "warning" or "warn" => LogLevel.Warning,
        "error" => LogLevel.Error,
        _ => LogLevel.Information,
    };

    private static JsonObject Describe(LogEntry entry) => new()
    {
        ["name"] = entry.Name.ToString(),
        ["rank"] = entry.Rank.ToString(),
        ["addrs"] = new JsonObject
        {
            ["addrvec"] = new JsonArray([.. entry.Addresses.Addresses.Select(static address => (JsonNode)new JsonObject
            {
                ["type"] = EntityAddress.ToTypeName(address.Type), ["addr"] = address.ToAddress(), ["nonce"] = address.Nonce,
            })]),
        },
        ["stamp"] = entry.Stamp.ToString(),
        ["seq"] = entry.Sequence,
        ["channel"] = entry.Channel,
        ["priority"] = entry.Level switch
        {
            LogLevel.Debug => "[DBG]",
            LogLevel.Security => "[SEC]",
            LogLevel.Warning => "[WRN]",
            LogLevel.Error => "[ERR]",
            _ => "[INF]",
        },
        ["message"] = entry.Message,
    };
}
