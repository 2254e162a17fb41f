using System.Text.Json.Nodes;

namespace MgrPlatform.Cli.Apply;

/// <summary>
/// The options that the active manager's own section, such as <c>mgr.x</c>, overrides. The file sets the section <c>mgr</c>, so that
/// manager never shows such a value.
/// </summary>
/// <param name="Effective">The output of <c>config get</c> for the manager.</param>
/// <param name="Shared">The same for the section <c>mgr</c>.</param>
internal sealed record OptionOverrides(string Section, JsonNode? Effective, JsonNode? Shared)
{
    public static OptionOverrides None { get; } = new("", null, null);

    /// <summary>A sidecar has no sections. If the client may not read them, an overridden value fails its step later.</summary>
    public static async Task<OptionOverrides> ReadAsync(ModuleClient client)
    {
        if ((await client.QueryAsync(new JsonObject { ["prefix"] = "mgr stat" }))?["active_name"] is not { } id)
        {
            return None;
        }

        return new OptionOverrides($"mgr.{id}", await GetAsync($"mgr.{id}"), await GetAsync("mgr"));

        Task<JsonNode?> GetAsync(string section) => client.QueryAsync(new JsonObject { ["prefix"] = "config get", ["who"] = section });
    }

    public bool Contains(string key) => (string?)Effective?[key]?["section"] == Section;

    /// <summary>The value that the other managers get; null if there is none.</summary>
    public string? FindShared(string key) => Shared?[key]?["value"]?.ToString();

    public string Describe(string key) =>
        $"the active manager does not use the file's value of {key}, because the section {Section} overrides it; "
        + $"to remove that override, run the command 'config rm {Section} {key}'";
}
