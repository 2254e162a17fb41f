using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>How a package's capabilities and sandbox differ from those of the version that it would replace.</summary>
/// <param name="From">That version; null when there is none, so that everything counts as added.</param>
public sealed record AccessDifference(string? From, ImmutableArray<string> Added, ImmutableArray<string> Removed)
{
    public bool IsEmpty => Added.IsEmpty && Removed.IsEmpty;

    private string FromText => From is "" ? "the module without a manifest" : ModuleText.OneLine(From ?? "");

    public static AccessDifference Between(ModuleAccess? before, ModuleAccess after) => before is null
        ? new AccessDifference(From: null, after.Beyond(ModuleAccess.Nothing), Removed: [])
        : new AccessDifference(before.Version, after.Beyond(before), before.Beyond(after));

    /// <summary>A heading and one line for each change, without a final line break.</summary>
    public string ToText()
    {
        if (IsEmpty)
        {
            return From is null ? "The module requests no access." : $"Capabilities and sandbox are the same as in {FromText}.";
        }

        // Without a plus sign among them, the minus signs look like the bullets of a list of granted access.
        var remark = Added.IsEmpty ? " (removed)" : "";
        string[] lines =
        [
            From is null ? "Access:" : $"Changes from {FromText}:",
            .. Added.Select(static line => $"  + {line}"),
            .. Removed.Select(line => $"  - {(line == ModuleAccess.NoSandbox ? "access outside a sandbox" : line)}{remark}"),
        ];
        return string.Join('\n', lines);
    }
}
