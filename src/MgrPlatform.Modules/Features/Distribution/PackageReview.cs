using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>The result of checking a package against the cluster, before any of its code runs.</summary>
/// <param name="GrantReason">What the operator must confirm with <c>--grant</c>, to follow the package's name; null for nothing.</param>
/// <param name="Refusal">Why it cannot be installed even with <c>--grant</c>; null when it can.</param>
internal sealed record PackageReview(PackageReport Report, AccessDifference Difference, string? GrantReason, CommandException? Refusal)
{
    /// <summary>What this host cannot enforce of the package's sandbox; null if it enforces all of it.</summary>
    public string? KernelWarning { get; init; }

    /// <exception cref="CommandException">The package is refused.</exception>
    public void Enforce(bool isGranted)
    {
        if (Refusal is not null)
        {
            throw Refusal;
        }

        if (GrantReason is not null && !isGranted)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"{Report.Manifest.Name} {Report.Manifest.Version} {GrantReason}, so nothing was changed; "
                    + $"to allow it, repeat the command with --grant\n{Difference.ToText()}");
        }
    }
}
