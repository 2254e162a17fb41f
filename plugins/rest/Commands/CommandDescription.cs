using System.Text.Json;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>A command as Ceph describes it.</summary>
internal sealed record CommandDescription(string Prefix, IReadOnlyList<CommandArgument> Arguments, string Help, string Permission)
{
    /// <summary>True when it changes nothing, so that a GET may run it.</summary>
    public bool IsReadOnly => !Permission.Contains('w', StringComparison.Ordinal) && !Permission.Contains('x', StringComparison.Ordinal);

    /// <summary>Obsolete or hidden, by Ceph's flags.</summary>
    public bool IsRetired { get; private init; }

    /// <summary>What capabilities are asked for: <c>osd</c>, <c>auth</c> …</summary>
    public string? Service { get; private init; }

    /// <summary>
    /// With these a key of this module would get one of the cluster's, for ever. Two make keys without declaring it.
    /// </summary>
    public bool ReachesKeys => Service is "auth" or "config-key" || Prefix is "osd new" or "fs authorize";

    /// <summary>It belongs to a module with a manifest. Only the manager reports this, not the monitors.</summary>
    public bool HasManifest { get; private init; }

    public CommandDescription WithSecrets(IEnumerable<string> names) =>
        this with { Arguments = [.. Arguments.Select(argument => argument with { IsSecret = names.Contains(argument.Name) })] };

    public static CommandDescription Read(JsonElement description)
    {
        var words = new List<string>();
        var arguments = new List<CommandArgument>();
        foreach (var part in description.GetProperty("sig").EnumerateArray())
        {
            if (part.ValueKind == JsonValueKind.String)
            {
                words.Add(part.GetString()!);
            }
            else
            {
                arguments.Add(CommandArgument.Read(part));
            }
        }

        return new CommandDescription(
            string.Join(' ', words), arguments,
            description.TryGetProperty("help", out var help) ? help.GetString() ?? "" : "",
            description.TryGetProperty("perm", out var permission) ? permission.GetString() ?? "rw" : "rw")
        {
            IsRetired = description.TryGetProperty("flags", out var flags) && (flags.GetInt32() & (2 | 32)) != 0,
            Service = description.TryGetProperty("module", out var service) ? service.GetString() : null,
            HasManifest = description.TryGetProperty("manifest", out var manifest) && manifest.ValueKind == JsonValueKind.True,
        };
    }
}
