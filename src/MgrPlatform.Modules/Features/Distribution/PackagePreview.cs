using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What <c>--dry-run</c> prints.</summary>
/// <param name="Effect">What the real command would do.</param>
/// <param name="HasData">The module has code or stored keys. The keys may be left from a package that was removed.</param>
internal sealed record PackagePreview(PackageReview Review, string Effect, DataPlan Data, bool HasData)
{
    /// <summary>A plain rollback cannot undo it. Scripts use this to find the upgrades that migrate data.</summary>
    private bool IsIrreversible => Data.To > Data.From && HasData;

    public JsonObject ToJson()
    {
        var json = Review.Report.ToJson();
        json["needs_grant"] = Review.GrantReason is not null;
        json["grant_reason"] = Review.GrantReason;
        json["irreversible"] = IsIrreversible;
        json["data_copy"] = IsIrreversible && !Data.SkipsCopy;
        json["restores_data"] = Data.Restored is not null;
        json["reverted_keys"] = Data.Restored is null ? null : Data.RevertedKeys;
        json["store_version"] = new JsonObject { ["from"] = Data.From, ["to"] = Data.To };
        return json;
    }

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
