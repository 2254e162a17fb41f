using System.Text.Json.Nodes;

namespace MgrPlatform.Cli.Apply;

/// <summary>Predicts whether the monitors refuse <c>mgr module enable</c> or <c>disable</c>, because those have no dry run.</summary>
internal static class MonitorRefusals
{
    /// <exception cref="ApplyException">The module is always on.</exception>
    public static async Task CheckDisableAsync(ModuleClient client, WantedModule wanted)
    {
        var lists = await ReadAsync(client, "mgr module ls");
        bool IsIn(string list) => Items(lists, list).Any(name => $"{name}" == wanted.Name);
        if (IsIn("always_on_modules") && !IsIn("force_disabled_modules"))
        {
            throw new ApplyException(wanted.Line, $"{wanted.Name} is always on and cannot be disabled; remove 'enabled: false'");
        }
    }

    /// <param name="changesOptions">A module may report that it cannot run only because it lacks an option.</param>
    /// <exception cref="ApplyException">A manager lacks the module, or the module cannot run.</exception>
    public static async Task CheckEnableAsync(ModuleClient client, WantedModule wanted, bool changesOptions)
    {
        var map = await ReadAsync(client, "mgr dump");
        if (Items(map, "standbys").FirstOrDefault(standby => FindIn(standby) is null) is { } lacking)
        {
            throw new ApplyException(
                wanted.Line, $"{wanted.Name} cannot be enabled, because the standby mgr.{lacking["name"]} lacks it; copy it to that host");
        }

        if (!changesOptions && FindIn(map) is { } module && (bool?)module["can_run"] == false)
        {
            throw new ApplyException(wanted.Line, $"{wanted.Name} cannot be enabled, because it cannot run: {module["error_string"]}");
        }

        JsonNode? FindIn(JsonNode? manager) =>
            Items(manager, "available_modules").FirstOrDefault(known => $"{known!["name"]}" == wanted.Name);
    }

    private static JsonArray Items(JsonNode? parent, string name) => parent?[name] as JsonArray ?? [];

    /// <returns>Null from a sidecar, which has no such command. The real step then reports any refusal.</returns>
    private static Task<JsonNode?> ReadAsync(ModuleClient client, string prefix) =>
        client.QueryAsync(new JsonObject { ["prefix"] = prefix });
}
