using System.Text.Json;

namespace MgrPlatform.Plugins.Rest.Commands;

/// <summary>A command as Ceph describes it.</summary>
internal sealed record CommandDescription(string Prefix, IReadOnlyList<CommandArgument> Arguments, string Help, string Permission)
{
    public const string TagMember = "mgrp_declaration";

    /// <summary>True when it changes nothing, so that a GET may run it.</summary>
    public bool IsReadOnly => !Permission.Contains('w', StringComparison.Ordinal) && !Permission.Contains('x', StringComparison.Ordinal);

    /// <summary>Obsolete or hidden, by Ceph's flags.</summary>
    public bool IsRetired { get; private init; }

    /// <summary>The service whose caps the command requires, such as <c>osd</c> or <c>auth</c>.</summary>
    public string? Service { get; private init; }

    /// <summary>
    /// Whether the command could give an API key's holder a cephx key, which would outlive the API key. <c>osd new</c> and <c>fs
    /// authorize</c> create keys although they belong to other services.
    /// </summary>
    public bool ReachesKeys => Service is "auth" or "config-key" || Prefix is "osd new" or "fs authorize";

    /// <summary>The manager refuses it from this module, because it needs <c>allow *</c>.</summary>
    public bool IsAdminOnly { get; private init; }

    /// <summary>It belongs to a module with a manifest. Only the manager reports this, not the monitors.</summary>
    public bool HasManifest { get; private init; }

    /// <summary>The monitors list it, but only relay it.</summary>
    public bool IsForManager { get; private init; }

    /// <summary>Sent with the command, so that the manager refuses it if this description is out of date.</summary>
    public string? Tag { get; private init; }

    public static CommandDescription Read(JsonElement description)
    {
        var words = new List<string>();
        var arguments = new List<CommandArgument>();
        var secrets = description.Items("secret_args").Select(static name => $"{name}").ToList();
        var flags = description.TryGetProperty("flags", out var bits) ? bits.GetInt32() : 0;
        foreach (var part in description.GetProperty("sig").EnumerateArray())
        {
            if (part.ValueKind == JsonValueKind.String)
            {
                words.Add(part.GetString()!);
            }
            else
            {
                var argument = CommandArgument.Read(part).WithHelpFrom(description);

                // Ceph declares no secrets, but keeps them in its key-value store.
                var isStoredValue = words is ["config-key", ..] && argument.Name == "val";
                arguments.Add(argument with { IsSecret = isStoredValue || secrets.Contains(argument.Name) });
            }
        }

        return new CommandDescription(
            string.Join(' ', words), arguments,
            description.TryGetProperty("help", out var help) ? help.GetString() ?? "" : "",
            description.TryGetProperty("perm", out var permission) ? permission.GetString() ?? "rw" : "rw")
        {
            IsRetired = (flags & (2 | 32)) != 0,
            IsForManager = (flags & 8) != 0,
            Tag = description.TryGetProperty(TagMember, out var tag) ? tag.GetString() : null,
            Service = description.TryGetProperty("module", out var service) ? service.GetString() : null,
            IsAdminOnly = description.TryGetProperty("admin_only", out var admin) && admin.ValueKind == JsonValueKind.True,
            HasManifest = description.TryGetProperty("manifest", out var manifest) && manifest.ValueKind == JsonValueKind.True,
        };
    }
}
