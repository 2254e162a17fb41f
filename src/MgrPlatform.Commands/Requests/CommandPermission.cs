using System.Collections.Immutable;
using MgrPlatform.Commands.Caps;

namespace MgrPlatform.Commands;

/// <summary>The command and permission that are checked against a caller's caps.</summary>
/// <param name="Module">The module that owns the command, or empty for the host's own.</param>
public sealed record CommandPermission(
    string Module, string Prefix, IReadOnlyDictionary<string, string> Arguments, string Permission)
{
    /// <summary>The <see cref="Permission"/> that only <c>allow *</c> grants.</summary>
    public const string Everything = "*";

    /// <inheritdoc cref="CommandDeclaration.Service"/>
    public string Service { get; init; } = "mgr";

    /// <summary>See <see cref="CephSpelling"/>.</summary>
    public IReadOnlyDictionary<string, string>? CephSpellings { get; init; }

    /// <summary>The arguments that the audit log must not show.</summary>
    public ImmutableArray<string> SecretNames { get; init; } = [];
}
