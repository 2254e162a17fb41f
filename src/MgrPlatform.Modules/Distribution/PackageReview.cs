using MgrPlatform.Commands;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Distribution;

/// <summary>The result of checking a package against the cluster, before any of its code runs.</summary>
/// <param name="NeedsGrant">It widens access, and the operator must confirm that.</param>
/// <param name="Refusal">Why it cannot be installed even with <c>--grant</c>; null when it can.</param>
internal sealed record PackageReview(PackageReport Report, AccessDifference Difference, bool NeedsGrant, CommandException? Refusal)
{
    /// <exception cref="CommandException">The package is refused.</exception>
    public void Enforce(bool isGranted)
    {
        if (Refusal is not null)
        {
            throw Refusal;
        }

        if (NeedsGrant && !isGranted)
        {
            var than = Difference.From is null ? "access, and the installed version cannot be read to compare it" : "more access";
            throw new CommandException(
                Errno.PermissionDenied,
                $"{Report.Manifest.Name} {Report.Manifest.Version} requests {than}, so nothing was changed; "
                    + $"to allow it, repeat the command with --grant\n{Difference.ToText()}");
        }
    }
}
