using MgrPlatform.Contract.Replies;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What <c>--dry-run</c> prints.</summary>
/// <param name="Effect">What the real command would do.</param>
/// <param name="HasData">The module has code or stored keys. The keys may be left from a package that was removed.</param>
internal sealed record PackagePreview(PackageReview Review, string Effect, DataPlan Data, bool HasData)
{
    /// <summary>A plain rollback cannot undo it. Scripts use this to find the upgrades that migrate data.</summary>
    private bool IsIrreversible => Data.To > Data.From && HasData;

    public PackagePreviewData ToData() => new()
    {
        PackageReport = Review.Report.ToData(),
        NeedsGrant = Review.GrantReason is not null,
        GrantReason = Review.GrantReason,
        Irreversible = IsIrreversible,
        DataCopy = IsIrreversible && !Data.SkipsCopy,
        RestoresData = Data.Restored is not null,
        RevertedKeys = Data.Restored is null ? null : Data.RevertedKeys,
        StoreVersion = new StoreVersionsData { From = Data.From, To = Data.To },
    };

    public string ToText(bool isGranted)
    {
        var remarks = string.Concat(Remarks().Select(static remark => $"{remark}\n"));
        var grant = Review.GrantReason is { } reason && !isGranted ? $"; it {reason}, so the command needs --grant" : "";
        return $"{Review.Report.ToText()}\n\n{remarks}Dry run: {Effect}{grant}\n";
    }

    private IEnumerable<string> Remarks()
    {
        if (Review.KernelWarning is { } warning)
        {
            yield return $"warning: {warning}";
        }

        if (IsIrreversible)
        {
            var wayBack = Data.SkipsCopy
                ? "which cannot be undone; older code will not start on it"
                : "after making a copy; older code starts again only if a rollback with --restore-data restores that copy";
            yield return $"warning: this changes the stored data from version {Data.From} to {Data.To}, {wayBack}";
        }

        if (Data.Restored is { } copy)
        {
            yield return $"warning: this replaces the stored data with its copy ({copy.Describe()}){Data.Reversion}";
        }
        else if (Data.IsDowngrade)
        {
            yield return $"warning: {Data.Conflict}; --force does not convert the data";
        }
    }
}
