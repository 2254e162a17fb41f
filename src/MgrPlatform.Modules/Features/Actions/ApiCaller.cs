using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>The HTTP client for which <c>rest</c> sends a command.</summary>
/// <param name="Key">The name of its API key.</param>
internal sealed record ApiCaller(string Identity, string Key)
{
    /// <summary>The member of the command that names the client. The host removes it from the commands of all modules.</summary>
    public const string Member = "mgrp_caller";

    public const string Server = "rest";

    /// <summary>The client in the action log and the audit log.</summary>
    public string Name => Key == Identity ? $"{Identity} (API key)" : $"{Identity} (API key {Key})";

    /// <summary>
    /// Whether the module is <c>rest</c> as it is shipped. The name is not enough, because a package or a plugin directory can replace it.
    /// </summary>
    public static bool IsServer(Plugin plugin) => plugin is { Name: Server, IsBundled: true };

    /// <param name="parameters">The parameters of the sender's call.</param>
    /// <returns>Null if the call names no client, or if its sender may not name one.</returns>
    public static ApiCaller? Find(Plugin sender, JsonElement parameters) =>
        IsServer(sender) && FindObject(parameters, "cmd") is { } command && FindObject(command, Member) is { } caller
        && TextOrNull(caller, "identity") is { } identity && TextOrNull(caller, "key") is { } key
            ? new ApiCaller(ModuleText.OneLine(identity), ModuleText.OneLine(key))
            : null;

    private static JsonElement? FindObject(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.Object
            ? value
            : null;
}
