using System.Text.Json;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Reads a <c>sandbox</c> object, from a manifest or from the option <c>mgr/NAME/sandbox</c>.</summary>
/// <param name="problems">Receives everything that is wrong, each with the field's name.</param>
internal sealed partial class SandboxReader(List<string> problems)
{
    private const int MaxEntries = 64;
    private const int MaxPathLength = 1000;

    /// <summary>Why a module with this manifest cannot have a sandbox; null when it can.</summary>
    public static string? FindConflict(PluginManifest manifest, PluginSandbox sandbox)
    {
        if (manifest.IsInHost)
        {
            return "\"isolation\": \"host\" runs the module inside the manager, and the kernel confines only whole processes";
        }

        if (manifest.IsShared)
        {
            return "\"isolation\": \"shared\" runs the module in one process with others, and the kernel confines only whole processes";
        }

        var capability = manifest.Capabilities.RadosWrite ? "rados_write" : "rados";
        return manifest.Capabilities is { Rados: true, IsUnrestricted: false } && sandbox is { UnlessOption: null, Connect.IsEmpty: true }
            ? $"the capability \"{capability}\" needs the grant \"network\": {{\"connect\": \"*\"}} to reach the daemons"
            : null;
    }

    /// <summary>An absolute path without <c>.</c> or repeated slashes; null when the text is none, or contains <c>..</c>.</summary>
    public static string? NormalizePath(string text)
    {
        var parts = text.Split('/').Where(static part => part is not ("" or ".")).ToArray();
        var isValid = text.StartsWith('/') && text.Length <= MaxPathLength && !parts.Contains("..") && !text.Any(char.IsControl);
        return isValid ? "/" + string.Join('/', parts) : null;
    }

    public PluginSandbox Read(JsonElement json)
    {
        var sandbox = PluginSandbox.Strictest;
        foreach (var field in Fields(json, "sandbox", "network", "files", "programs", "unless_option"))
        {
            sandbox = field.Name switch
            {
                "network" => WithNetwork(sandbox, field.Value),
                "files" => WithFiles(sandbox, field.Value),
                "programs" => sandbox with { Programs = Programs(field.Value) },
                _ => sandbox with { UnlessOption = UnlessOption(field.Value) },
            };
        }

        return sandbox;
    }

    private static string? TextOf(JsonElement json) => json.ValueKind == JsonValueKind.String ? json.GetString() : null;

    private static string? OptionOf(JsonElement entry)
    {
        if (TextOf(entry) is not { } text || !text.StartsWith(PluginSandbox.OptionPrefix, StringComparison.Ordinal))
        {
            return null;
        }

        var name = text[PluginSandbox.OptionPrefix.Length..];
        return OptionName().IsMatch(name) ? name : null;
    }

    private static string Shorten(JsonElement json) => json.GetRawText() is { Length: > 100 } text ? text[..97] + "..." : json.GetRawText();

    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}\z")]
    private static partial Regex OptionName();

    private PluginSandbox WithNetwork(PluginSandbox sandbox, JsonElement json)
    {
        if (TextOf(json) == PluginCapabilities.Everything)
        {
            return sandbox with { Connect = SandboxPorts.Any, Listen = SandboxPorts.Any };
        }

        foreach (var field in Fields(json, "sandbox.network", "connect", "listen"))
        {
            var ports = Ports(field.Value, $"sandbox.network.{field.Name}");
            sandbox = field.Name == "connect" ? sandbox with { Connect = ports } : sandbox with { Listen = ports };
        }

        return sandbox;
    }

    private PluginSandbox WithFiles(PluginSandbox sandbox, JsonElement json)
    {
        foreach (var field in Fields(json, "sandbox.files", "read", "write"))
        {
            var paths = Paths(field.Value, $"sandbox.files.{field.Name}");
            sandbox = field.Name == "read" ? sandbox with { Read = paths } : sandbox with { Write = paths };
        }

        return sandbox;
    }

    private SandboxPorts Ports(JsonElement json, string field)
    {
        if (TextOf(json) == PluginCapabilities.Everything)
        {
            return SandboxPorts.Any;
        }

        var ports = SandboxPorts.None;
        foreach (var entry in Entries(json, field, "[443, \"option:server_port\"], or \"*\" for all ports"))
        {
            if (TextOf(entry) == PluginCapabilities.Everything)
            {
                ports = SandboxPorts.Any;
            }
            else if (OptionOf(entry) is { } option)
            {
                ports = ports.Union(new SandboxPorts(IsAny: false, [], [option]));
            }
            else if (ManifestNumber.FindWhole(entry, 0, ushort.MaxValue) is { } port)
            {
                ports = ports.Union(new SandboxPorts(IsAny: false, [port], []));
            }
            else
            {
                var advice = ManifestNumber.Advice(entry);
                problems.Add($"{field}: {Shorten(entry)} must be a port number from 0 to 65535, \"option:NAME\" or \"*\"{advice}");
            }
        }

        return ports;
    }

    private SandboxPaths Paths(JsonElement json, string field)
    {
        var paths = SandboxPaths.None;
        foreach (var entry in Entries(json, field, "[\"/etc/ssl\", \"option:crt_file\"]"))
        {
            if (OptionOf(entry) is { } option)
            {
                paths = paths.Union(new SandboxPaths([], [option]));
            }
            else if (TextOf(entry) is { } text && !text.Contains('*', StringComparison.Ordinal) && NormalizePath(text) is { } path)
            {
                paths = paths.Union(new SandboxPaths([path], []));
            }
            else
            {
                problems.Add($"{field}: {Shorten(entry)} must be an absolute path without '..' or '*', or \"option:NAME\"");
            }
        }

        return paths;
    }

    private bool Programs(JsonElement json)
    {
        if (json.ValueKind is not (JsonValueKind.True or JsonValueKind.False))
        {
            problems.Add("sandbox.programs: must be true or false");
        }

        return json.ValueKind == JsonValueKind.True;
    }

    private string? UnlessOption(JsonElement json)
    {
        if (TextOf(json) is { } name && OptionName().IsMatch(name))
        {
            return name;
        }

        problems.Add("sandbox.unless_option: must be the name of one of the module's options");
        return null;
    }

    private JsonElement[] Entries(JsonElement json, string field, string example)
    {
        if (json.ValueKind == JsonValueKind.Array && json.GetArrayLength() <= MaxEntries)
        {
            return [.. json.EnumerateArray()];
        }

        problems.Add($"{field}: must be a list of at most {MaxEntries} entries, such as {example}");
        return [];
    }

    private List<JsonProperty> Fields(JsonElement json, string path, params string[] known)
    {
        List<JsonProperty> fields = [];
        if (json.ValueKind != JsonValueKind.Object)
        {
            problems.Add($"{path}: must be an object with the fields {string.Join(", ", known)}, all of which are optional");
            return fields;
        }

        foreach (var field in json.EnumerateObject())
        {
            if (!known.Contains(field.Name))
            {
                problems.Add($"{path}.{field.Name}: unknown field; valid fields are {string.Join(", ", known)}");
            }
            else
            {
                fields.Add(field);
            }
        }

        return fields;
    }
}
