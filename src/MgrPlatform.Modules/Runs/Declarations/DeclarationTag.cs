using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>
/// Identifies a command's declaration, as an ETag does in HTTP. A sender that decides from a copy of the declaration sends its tag, and
/// the command is refused if a reload has changed the declaration since.
/// </summary>
internal static class DeclarationTag
{
    /// <summary>The member of a command description, and of a command that a module sends.</summary>
    public const string Member = "mgrp_declaration";

    private const int TagBytes = 16;

    public static string Of(CommandEntry entry, bool hasManifest)
    {
        var declared = entry.Declaration;
        var secrets = string.Join(',', declared.SecretNames);
        var text = $"{entry.Owner}\n{hasManifest}\n{declared.Permission}\n{declared.Traits}\n{declared.Signature}\n{secrets}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, TagBytes);
    }

    /// <summary>The message quotes the tag, which the called module never sees, so a sender can tell that nothing was run.</summary>
    public static CommandResult? Refuse(CommandEntry entry, bool hasManifest, CommandRequest request) =>
        request.ExpectedDeclaration is { } tag && tag != Of(entry, hasManifest)
            ? CommandResult.Failure(Errno.Stale, $"'{entry.Prefix}' was not run, because its declaration {tag} was replaced; try again")
            : null;
}
