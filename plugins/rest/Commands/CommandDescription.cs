using System.Text.Json;
using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>A command as Ceph describes it.</summary>
internal sealed partial record CommandDescription(string Prefix, IReadOnlyList<CommandArgument> Arguments, string Help, string Permission)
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

    /// <summary>Ceph lets some commands that show a secret, or may, pass for reading.</summary>
    public bool MayShowSecrets => Secret().IsMatch(Prefix);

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
        };
    }

    [GeneratedRegex(@"key|pass|secret|token|cred|cert|auth|user|config|export|spec|^orch ls|^smb|^log last|^report")]
    private static partial Regex Secret();
}
